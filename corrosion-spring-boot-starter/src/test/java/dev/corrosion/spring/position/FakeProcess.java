package dev.corrosion.spring.position;

import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;
import static org.mockito.Mockito.withSettings;

import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.PositionSupport;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Sinks;

/** The {@link Positions} of a process, with nodes and a time that the test moves. */
final class FakeProcess {

    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    final Node global;
    final Node named;
    final Positions positions;

    /** By how much its wall clock is ahead. */
    Duration skew = Duration.ZERO;

    /** @param number gives the IDs of its nodes. It knows the processes 1 to 3, of which 1 has run longest */
    FakeProcess(int number, boolean declaresTables, AtomicLong nanos) {
        global = new Node(actor(number));
        named = new Node(actor(100 + number));
        positions = new Positions(
                global.corrosion,
                Map.of("orders", named.corrosion),
                declaresTables ? global.corrosion : null,
                Duration.ofHours(1),
                () -> START.plusNanos(nanos.get()).plus(skew),
                nanos::get);
        List<Member> others = new ArrayList<>();
        for (int other = 1; other <= 3; other++) {
            if (other != number) {
                others.add(member(other, Member.State.ALIVE));
            }
        }
        global.sees(others);
    }

    static ActorId actor(int number) {
        return new ActorId(new UUID(0x1234_5678_9abc_def0L, number));
    }

    static Member member(int number, Member.State state) {
        return new Member(
                actor(number),
                "node" + number,
                "",
                InetSocketAddress.createUnresolved("localhost", number),
                state,
                0,
                START.minusSeconds(1000 - number),
                null);
    }

    /** Returns the position that the response to a POST gets. */
    @Nullable String response(@Nullable String cookie) {
        Map<String, String> cookies = cookie == null ? Map.of() : Map.of(Positions.COOKIE, cookie);
        Positions.Given given = positions.forResponse(positions.received(List.of(), cookies), null);
        return given == null ? null : given.all();
    }

    Positions.Received receives(@Nullable String header) {
        return positions.received(header == null ? List.of() : List.of(header), Map.of());
    }

    /** Completes when a request with this position may go on. */
    CompletableFuture<?> request(@Nullable String position) {
        var wait = positions.await(receives(position), false, "GET");
        return wait == null ? CompletableFuture.completedFuture(true) : wait.toFuture();
    }

    static final class Node {

        private record Wait(ActorId actor, long version, CompletableFuture<Void> end) {}

        final ActorId id;
        final Corrosion corrosion = mock(Corrosion.class, withSettings().extraInterfaces(NodeInternals.class));
        private final Sinks.Many<List<Member>> members = Sinks.many().replay().latest();
        private final Map<ActorId, Long> applied = new HashMap<>();
        private final List<Wait> waits = new CopyOnWriteArrayList<>();
        volatile CompletableFuture<Map<ActorId, Long>> unapplied = CompletableFuture.completedFuture(Map.of());
        PositionSupport.Observer observer = PositionSupport.Observer.NONE;

        Node(ActorId id) {
            this.id = id;
            NodeInternals support = NodeInternals.of(corrosion);
            when(support.isLocal()).thenReturn(true);
            when(corrosion.actorId()).thenReturn(id);
            when(corrosion.members()).thenReturn(members.asFlux());
            when(support.awaited(any(), anyLong(), any()))
                    .thenAnswer(call -> awaited(call.getArgument(0), call.getArgument(1), call.getArgument(2)));
            when(support.unapplied()).thenAnswer(call -> unapplied);
            doAnswer(call -> observer = call.getArgument(0)).when(support).observe(any());
        }

        private synchronized CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
            if (applied.getOrDefault(actor, 0L) >= version) {
                return CompletableFuture.completedFuture(null);
            } else if (timeout.isZero()) {
                return CompletableFuture.failedFuture(new AwaitTimeoutException("not applied"));
            }
            Wait wait = new Wait(actor, version, new CompletableFuture<>());
            waits.add(wait);
            return wait.end();
        }

        void sees(List<Member> all) {
            members.tryEmitNext(all).orThrow();
        }

        void receives(ActorId actor, long version) {
            unapplied = CompletableFuture.completedFuture(Map.of(actor, version));
        }

        void writes(long version) {
            applies(id, version);
            observer.written(id, version);
        }

        synchronized void applies(ActorId actor, long version) {
            applied.put(actor, version);
            waits.stream()
                    .filter(wait -> wait.actor().equals(actor) && wait.version() <= version)
                    .forEach(wait -> wait.end().complete(null));
        }

        void timesOut() {
            waits.forEach(wait -> wait.end().completeExceptionally(new AwaitTimeoutException("too late")));
        }

        long waiting() {
            return waits.stream().filter(wait -> !wait.end().isDone()).count();
        }
    }
}
