package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.Timing;
import dev.corrosion.crdt.replica.KeyClock;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.replication.ApplyEvent;
import dev.corrosion.node.replication.ApplyQueue;
import dev.corrosion.node.replication.HoldBackStatus;
import dev.corrosion.node.replication.ReceivedVersions;
import dev.corrosion.node.replication.Replication;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SyncFetch;
import dev.corrosion.protocol.sync.SyncHolds;
import dev.corrosion.sync.SyncEffect;
import dev.corrosion.sync.SyncEvent;
import dev.corrosion.sync.VersionSets;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fetches versions from peers, and passes them to the apply queue as fast as that accepts them. On the event loop. */
final class VersionFetcher {

    /** Time in which another member may deliver what the write rules have refused from one. */
    private static final Duration FORBIDDEN_WAIT = Duration.ofSeconds(2);

    /** Estimated size of the changes from which a fetch is large. */
    private static final long LARGE_BYTES = 32 << 10;

    private final SyncClient client;
    private final EventLoop loop;
    private final Transport transport;
    private final Ledger ledger;
    private final KeyClock keys;
    private final NodeCounters counters;
    private final ApplyQueue queue;
    private final HoldBackStatus holdBack;
    private final HorizonAlignment horizons;
    private final WriteGuard guard;
    private final LedgerDifference difference;

    VersionFetcher(
            SyncClient client,
            NodeContext context,
            Replication replication,
            HorizonAlignment horizons,
            WriteGuard guard,
            LedgerDifference difference) {
        this.client = client;
        this.loop = context.loop();
        this.transport = context.transport();
        this.ledger = context.ledger();
        this.keys = context.replica().keys();
        this.counters = context.counters();
        this.queue = replication.queue();
        this.holdBack = replication.applier().holdBack();
        this.horizons = horizons;
        this.guard = guard;
        this.difference = difference;
    }

    void fetch(SyncEffect.Fetch fetch) {
        Map<ActorId, RangeSet> wanted = difference.missing(fetch.wanted());
        if (wanted.isEmpty()) {
            client.end(fetch.task(), new SyncEvent.Fetched(fetch.task(), fetch.peer(), Map.of(), false));
            return;
        }
        Map<ActorId, RangeSet> latest = new TreeMap<>(fetch.followed());
        latest.replaceAll((actor, offered) -> offered.plus(ledger.of(actor).head() + 1, SyncFetch.LATEST));
        VersionSets.add(wanted, difference.missing(latest));
        List<SyncFetch.Wanted> list = new ArrayList<>();
        wanted.forEach((actor, versions) -> list.add(new SyncFetch.Wanted(actor, versions)));
        HorizonFingerprint horizon = horizons.known();
        SyncFetch request =
                new SyncFetch(list, horizon.fingerprint(), LedgerComparison.buckets(ledger.state(), horizon));
        transport.exchange(fetch.address(), Wire.payload(request), new Answer(fetch, horizon));
    }

    /** The answer to one fetch. Its versions wait for the peer's ledger, which has all that may have overwritten them. */
    private final class Answer implements ExchangeHandler {

        private final SyncEffect.Fetch fetch;
        private final HorizonFingerprint horizon;
        private final long begun = counters.timings.now();
        private final VersionAssembly assembly = new VersionAssembly();
        private @Nullable Peer answering;

        /** The last ledger in the answer. */
        private @Nullable SyncHolds shown;

        /** On the event loop. */
        private CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);

        private long bytes;

        Answer(SyncEffect.Fetch fetch, HorizonFingerprint horizon) {
            this.fetch = fetch;
            this.horizon = horizon;
        }

        @Override
        public void onPeer(Peer peer) {
            answering = peer;
        }

        @Override
        public CompletionStage<?> onFrame(byte[] frame) {
            Message message = Wire.decode(frame);
            if (message instanceof Changes changes) {
                return whileRunning(() -> take(changes));
            }
            if (message instanceof EmptyVersions) {
                return whileRunning(() -> submit(message));
            }
            if (message instanceof SyncHolds holds) {
                shown = holds;
                return whileRunning(() -> {
                    Map<ActorId, RangeSet> lacking = difference.lacking(fetch.peer(), holds.holds());
                    return holds.databaseBytes() == 0
                            ? CompletableFuture.completedFuture(null)
                            : client.considerSnapshot(fetch, lacking, holds.databaseBytes());
                });
            }
            throw new ProtocolException("not a reply to a fetch: " + message);
        }

        private CompletableFuture<Void> take(Changes changes) {
            keys.received(changes.keyTick());
            Changes admitted = guard.admitted(Objects.requireNonNull(answering), changes);
            List<VersionPart> left = admitted == null ? List.of() : admitted.parts();
            if (left.size() < changes.parts().size()) {
                VersionSets.minus(numbers(changes.parts()), numbers(left)).forEach(this::forbidden);
            }
            if (admitted != null && bytes < LARGE_BYTES) {
                bytes += admitted.estimatedBytes();
                if (bytes >= LARGE_BYTES) {
                    client.provedLarge(fetch.peer());
                }
            }
            List<VersionPart> ready = assembly.add(left);
            return ready.isEmpty() ? CompletableFuture.completedFuture(null) : submit(new Changes(ready));
        }

        private static Map<ActorId, RangeSet> numbers(List<VersionPart> parts) {
            Map<ActorId, RangeSet> numbers = new TreeMap<>();
            parts.forEach(part ->
                    numbers.merge(part.actor(), RangeSet.EMPTY.plus(part.version(), part.version()), RangeSet::plus));
            return numbers;
        }

        /** Shortens the wait for versions that the peer may not deliver, unless their author can be asked instead. */
        private void forbidden(ActorId author, RangeSet versions) {
            if (!author.equals(fetch.peer())) {
                client.askWritersBeyondNeighbours(author);
            }
            if (author.equals(fetch.peer()) || !client.present().contains(author)) {
                loop.schedule(FORBIDDEN_WAIT, () -> client.forbidden(author, versions));
            }
        }

        private CompletableFuture<Void> submit(Message message) {
            ApplyQueue.Receipt receipt =
                    queue.submit(new ReceivedVersions(fetch.peer(), message, horizon.horizon(), fetch.task()));
            settled = CompletableFuture.allOf(settled, receipt.settled());
            return receipt.room();
        }

        /** Continues on the event loop, unless the fetch has been cancelled. */
        private <T> CompletableFuture<T> whileRunning(Supplier<CompletableFuture<T>> step) {
            return CompletableFuture.completedFuture(fetch.task())
                    .thenComposeAsync(
                            task -> {
                                client.progressed(task, fetch.peer());
                                return step.get();
                            },
                            loop::execute);
        }

        @Override
        @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled
        public void onEnd() {
            SyncHolds holds = shown;
            if (holds == null) {
                onFailure(new ProtocolException("the answer to a fetch has no ledger"));
                return;
            }
            settle(holds.holds(), holds.consistent())
                    .whenComplete((versions, failure) -> loop.execute(() -> ended(versions, failure)));
        }

        /** Completes with the versions that the peer has, once those that it sent are applied or held back. */
        private CompletableFuture<Map<ActorId, RangeSet>> settle(
                Map<ActorId, ActorVersions> holds, boolean consistent) {
            return whileRunning(() -> {
                Map<ActorId, RangeSet> offered = difference.lacking(fetch.peer(), holds);
                ApplyEvent compared = difference.shown(fetch.task(), fetch.peer(), holds, consistent);
                return CompletableFuture.allOf(settled, queue.submit(compared).settled())
                        .thenApply(done -> offered);
            });
        }

        private void ended(Map<ActorId, RangeSet> offered, @Nullable Throwable failure) {
            if (failure == null) {
                counters.timings.since(Timing.SYNC_FETCH, begun);
                Map<ActorId, RangeSet> left = difference.missing(fetch.wanted());
                if (left.isEmpty() && !holdBack.versions().isEmpty()) {
                    client.notice(new SyncEvent.Needed(
                            fetch.peer(),
                            difference.unreceived(offered),
                            fetch.wanted().keySet()));
                }
                client.fetched(fetch, left, bytes >= LARGE_BYTES);
            } else {
                onFailure(failure);
            }
        }

        @Override
        public void onFailure(Throwable cause) {
            loop.execute(() -> queue.submit(new ApplyEvent.FetchFailed(fetch.task())));
            client.failed(fetch.task(), fetch.peer(), Timing.SYNC_FETCH_FAILED, begun, cause);
        }
    }
}
