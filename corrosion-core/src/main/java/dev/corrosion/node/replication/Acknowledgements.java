package dev.corrosion.node.replication;

import dev.corrosion.AcknowledgedWrite;
import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteResult;
import dev.corrosion.feature.Payload;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.PeerQuota;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.AwaitVersion;
import dev.corrosion.protocol.broadcast.VersionHeld;
import dev.corrosion.store.Database;
import dev.corrosion.store.WriteTask;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Waits for versions: for remote ones to be applied here, and for local ones to be on the disks of other members.
 * Thread-safe.
 */
public final class Acknowledgements {

    private static final NodeLog log = new NodeLog(Acknowledgements.class);

    /** Members asked about one write. */
    static final int MAX_ASKED = 64;

    /** Requests of peers that may wait for a version at a time. Calls of the application are not limited. */
    static final int MAX_WAITS = 4096;

    /** Share of one peer: twice what it sends at a time. */
    public static final int MAX_WAITS_OF_A_PEER = 128;

    /** Pause before a member that did not answer is asked again. */
    private static final Duration RETRY = Duration.ofMillis(200);

    /** Longest wait that this node requests at a time. A peer would go on waiting, and counting it, after the exchange has timed out. */
    private static final Duration ONE_QUESTION = Duration.ofSeconds(5);

    /** Longest wait that a peer may request. */
    private static final Duration LONGEST = Duration.ofMinutes(5);

    private final EventLoop loop;
    private final Transport transport;
    private final Database database;
    private final Ledger ledger;
    private final MemberView members;
    private final Random random;
    private final NodeCounters counters;
    private final PeerQuota places;
    private final Runnable hurry;

    /** @param hurry called after a caller has begun to wait, to apply received versions without delay */
    public Acknowledgements(NodeContext context, MemberView members, Runnable hurry) {
        this.hurry = hurry;
        this.loop = context.loop();
        this.transport = context.transport();
        this.database = context.database();
        this.ledger = context.ledger();
        this.counters = context.counters();
        this.places = new PeerQuota(MAX_WAITS, MAX_WAITS_OF_A_PEER, "waits for versions", loop::now);
        this.members = members;
        this.random = context.host().newRandom();
    }

    /** Completes with whether the version is applied here, at the latest after the timeout. */
    @SuppressWarnings("FutureReturnValueIgnored") // the timer is cancelled whatever the outcome is
    CompletableFuture<Boolean> await(ActorId actor, long version, Duration timeout) {
        CompletableFuture<Void> held = ledger.whenHeld(actor, version);
        if (!held.isDone()) {
            hurry.run();
            if (timeout.isZero()) {
                held.cancel(false);
            }
        }
        if (!held.isDone()) {
            Runnable revoke = loop.scheduleRevocable(timeout, () -> held.cancel(false));
            held.whenComplete((done, givenUp) -> revoke.run());
        }
        return held.handle((done, givenUp) -> givenUp == null);
    }

    /** Completes when the version is applied here, or fails with {@link AwaitTimeoutException}. */
    public CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        return await(actor, version, timeout).thenAccept(held -> {
            if (!held) {
                throw new AwaitTimeoutException(
                        "version " + version + " of " + actor + " was not applied here within " + timeout);
            }
        });
    }

    /** Subscribes once a transaction is applied here, or at once if none is given. */
    public <T> Flux<T> after(SubscriptionOptions.@Nullable After first, Flux<T> then) {
        return first == null
                ? then
                : Flux.defer(() -> Mono.fromFuture(awaited(first.actor(), first.version(), first.timeout()))
                        .thenMany(then));
    }

    /** Answers a peer that waits until a version is on this disk. */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes are handled, and a peer that is gone asks again
    public void answer(Peer peer, AwaitVersion question, ExchangeResponder responder) {
        ActorId asker = peer.actorId();
        if (!places.acquire(asker)) {
            counters.messagesTurnedAway.increment();
            responder.fail();
            return;
        }
        Duration timeout = Duration.ofMillis(Math.min(question.timeoutMillis(), LONGEST.toMillis()));
        try {
            await(question.actor(), question.version(), timeout)
                    .thenCompose(held -> held ? durable() : CompletableFuture.completedFuture(false))
                    .whenComplete((durable, failure) -> {
                        places.release(asker);
                        if (failure == null && durable) {
                            responder.send(Wire.encode(new VersionHeld(question.actor(), question.version())));
                        }
                        responder.end();
                    });
        } catch (CorrosionException e) {
            log.debug("Rejected a request to wait for a version: {}", e.getMessage());
            counters.messagesTurnedAway.increment();
            places.release(asker);
            responder.fail();
        }
    }

    /** Completes when everything committed so far is on disk. */
    private CompletableFuture<Boolean> durable() {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        return database.maintain(new WriteTask<Boolean>() {
                    @Override
                    public Boolean run(Connection connection) {
                        return true;
                    }

                    @Override
                    public void committed(Boolean result) {
                        database.whenDurable(() -> durable.complete(true));
                    }
                })
                .thenCompose(committed -> durable);
    }

    /** Asks other members whether the version is on their disks, until enough confirm or the timeout ends. */
    public CompletableFuture<AcknowledgedWrite> collect(WriteResult result, Acknowledgement wanted) {
        Collection collection = new Collection(result, wanted, asked());
        if (result.version() == 0) {
            collection.end(true); // nothing was written
        } else {
            collection.begin();
        }
        return collection.outcome;
    }

    /** Returns the members to ask: first one of each region, then the others. Neighbours are preferred. */
    private List<Member> asked() {
        List<Member> present = new ArrayList<>(
                members.view().stream().filter(Member::isPresent).toList());
        Collections.shuffle(present, random);
        Set<ActorId> neighbours = members.neighbourhood().members();
        present.sort(Comparator.comparing(member -> !neighbours.contains(member.id())));
        Set<String> regions = new HashSet<>(Set.of(members.region()));
        List<Member> asked = new ArrayList<>();
        List<Member> others = new ArrayList<>();
        present.forEach(member -> (isNew(member, regions) ? asked : others).add(member));
        asked.addAll(others);
        return asked.stream().limit(MAX_ASKED).toList();
    }

    /**
     * Adds the region of a member and returns whether it is new. A member without a region may be in any, including
     * this one.
     */
    private static boolean isNew(Member member, Set<String> regions) {
        return !member.region().isEmpty() && regions.add(member.region());
    }

    private final class Collection {

        private final WriteResult result;
        private final Acknowledgement wanted;
        private final List<Member> asked;
        private final Set<ActorId> acknowledged = new HashSet<>();
        private final CompletableFuture<AcknowledgedWrite> outcome = new CompletableFuture<>();

        Collection(WriteResult result, Acknowledgement wanted, List<Member> asked) {
            this.result = result;
            this.wanted = wanted;
            this.asked = asked;
        }

        void begin() {
            Payload question = Wire.payload(new AwaitVersion(
                    result.actorId(),
                    result.version(),
                    Math.min(wanted.timeout().toMillis(), ONE_QUESTION.toMillis())));
            loop.schedule(wanted.timeout(), () -> end(false));
            // Each member that is no neighbour costs a handshake, so those that the neighbours make unnecessary are
            // asked only after a delay.
            Set<ActorId> neighbours = members.neighbourhood().members();
            Set<String> regions = new HashSet<>(Set.of(members.region()));
            List<Member> reserve = new ArrayList<>();
            for (Member member : asked) {
                if (neighbours.contains(member.id())) {
                    isNew(member, regions);
                    ask(member, question);
                } else {
                    reserve.add(member);
                }
            }
            if (!reserve.isEmpty()) {
                boolean suffice = asked.size() - reserve.size() >= wanted.nodes() && regions.size() >= wanted.regions();
                loop.schedule(suffice ? wanted.timeout().dividedBy(4) : Duration.ZERO, () -> {
                    if (!outcome.isDone()) {
                        reserve.forEach(member -> ask(member, question));
                    }
                });
            }
            endIfEnough();
        }

        private void ask(Member member, Payload question) {
            transport.exchange(member.address(), question, new ExchangeHandler() {
                /** False if another member has the address now, whose answer would count twice. */
                private boolean isAsked;

                @Override
                public void onPeer(Peer peer) {
                    isAsked = peer.actorId().equals(member.id());
                }

                @Override
                public CompletionStage<?> onFrame(byte[] frame) {
                    if (isAsked
                            && Wire.decode(frame) instanceof VersionHeld held
                            && held.version() == result.version()) {
                        acknowledged(member);
                    }
                    return CompletableFuture.completedFuture(null);
                }

                @Override
                public void onEnd() {
                    askAgain(member, question);
                }

                @Override
                public void onFailure(Throwable cause) {
                    log.debug("No acknowledgement from {}: {}", member.id().shortId(), cause.toString());
                    askAgain(member, question);
                }
            });
        }

        /** Asks a member again that was too busy, or whose link broke. */
        private void askAgain(Member member, Payload question) {
            loop.schedule(RETRY, () -> {
                boolean lacking;
                synchronized (acknowledged) {
                    lacking = !acknowledged.contains(member.id());
                }
                if (lacking && !outcome.isDone()) {
                    ask(member, question);
                }
            });
        }

        private void acknowledged(Member member) {
            synchronized (acknowledged) {
                acknowledged.add(member.id());
            }
            endIfEnough();
        }

        private void endIfEnough() {
            boolean enough;
            synchronized (acknowledged) {
                enough = acknowledged.size() >= wanted.nodes() && regions() >= wanted.regions();
            }
            if (enough) {
                end(true);
            }
        }

        private long regions() {
            Set<String> regions = new HashSet<>(Set.of(members.region()));
            asked.stream()
                    .filter(member -> acknowledged.contains(member.id()))
                    .forEach(member -> isNew(member, regions));
            return regions.size();
        }

        private void end(boolean sufficient) {
            Set<ActorId> have;
            synchronized (acknowledged) {
                have = Collections.unmodifiableSet(new LinkedHashSet<>(acknowledged));
            }
            outcome.complete(new AcknowledgedWrite(
                    result,
                    sufficient,
                    asked.stream().filter(member -> have.contains(member.id())).toList(),
                    asked.stream().filter(member -> !have.contains(member.id())).toList()));
        }
    }
}
