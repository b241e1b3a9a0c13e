package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeStatus;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.node.runtime.MemberView;
import dev.corrosion.node.runtime.NodeContext;
import dev.corrosion.node.runtime.RateLimiter;
import dev.corrosion.node.security.WriteGuard;
import dev.corrosion.node.tombstones.HorizonAlignment;
import dev.corrosion.node.tombstones.HorizonFingerprint;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.sync.VerifyMessage;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.subscription.Subscriptions;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Verifies the replicated data: compares all tables with those of a random member at intervals. Rows that differ
 * although both nodes have the same versions are repaired and reported. Thread-safe.
 */
public final class Verifier {

    private static final NodeLog log = new NodeLog(Verifier.class);

    /** Read rate of the verification. */
    static final long BYTES_PER_SECOND = 8L << 20;

    /** Pause between two reads of a row, in anti-entropy intervals: versions in transit have arrived by then. */
    private static final int SYNC_INTERVALS = 2;

    private final VerifyRound.Parts parts;
    private final VerifyServer server;
    private final Subscriptions subscriptions;
    private final MemberView members;
    private final Clock clock;
    private final RandomGenerator random;
    private final Duration interval;
    private final Duration pause;
    private final DivergenceReport divergences;
    private final AtomicBoolean running = new AtomicBoolean();
    private final Map<String, NodeStatus.Verification> last = new ConcurrentSkipListMap<>();

    /**
     * Creates a verifier that compares with random members at intervals of {@link CorrosionOptions#verifyInterval}.
     *
     * @param executor reads the database
     */
    public Verifier(
            NodeContext context,
            Executor executor,
            MemberView members,
            HorizonAlignment horizons,
            Subscriptions subscriptions,
            WriteGuard guard) {
        Supplier<HorizonFingerprint> horizon = () -> horizonUnlessCopy(horizons);
        this.parts = new VerifyRound.Parts(context, executor, horizon, new RateLimiter(BYTES_PER_SECOND), guard);
        this.server = new VerifyServer(context, executor, horizon, guard, this::told);
        this.subscriptions = subscriptions;
        this.members = members;
        this.clock = context.clock();
        this.random = context.host().newRandom();
        this.interval = context.options().verifyInterval();
        this.pause = context.options().syncInterval().multipliedBy(SYNC_INTERVALS);
        this.divergences = new DivergenceReport(clock);
    }

    /**
     * Each step of a verification asks for the horizon, on both nodes. A known copy ends the verification there: its ledger lists
     * versions whose rows it lacks, so these rows would count as diverged (V8).
     */
    private static HorizonFingerprint horizonUnlessCopy(HorizonAlignment horizons) {
        if (horizons.isCopy()) {
            throw new CancellationException("this node must first take a new identity");
        }
        return horizons.known();
    }

    public void start() {
        if (!interval.isZero()) {
            scheduleNext();
        }
    }

    /** Waits between half and one and a half intervals, so that nodes started together do not verify together. */
    private void scheduleNext() {
        Duration next = Duration.ofNanos((long) (interval.toNanos() * (0.5 + random.nextDouble())));
        parts.context().loop().schedule(next, this::begin);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes continue, and the failure was logged
    private void begin() {
        List<MemberRecord> present = members.neighbours();
        if (present.isEmpty()) {
            scheduleNext();
            return;
        }
        verify(present.get(random.nextInt(present.size()))).whenComplete((done, failure) -> scheduleNext());
    }

    /** Compares with a peer now; fails if a verification is already running, or with the cause of its interruption. */
    public CompletableFuture<List<NodeStatus.Verification>> verify(MemberRecord peer) {
        if (parts.context().database().isDamaged()) {
            return CompletableFuture.failedFuture(new CancellationException("the database of this node is damaged"));
        }
        if (!running.compareAndSet(false, true)) {
            return CompletableFuture.failedFuture(new CancellationException("a verification is running already"));
        }
        parts.context().counters().verifyRounds.increment();
        VerifyRound round = new VerifyRound(parts, peer, pause, table -> subscriptions.changed(Set.of(table)));
        return round.run()
                .whenComplete((tables, failure) -> {
                    running.set(false);
                    round.tables().forEach(table -> report(peer.id(), table));
                    if (failure != null) {
                        failed(peer, failure);
                    }
                })
                .thenApply(tables -> completed(peer, tables));
    }

    private void failed(MemberRecord peer, Throwable failure) {
        if (!(failure instanceof DatabaseClosedException || failure instanceof RejectedExecutionException)) {
            parts.context().counters().verifyFailures.increment();
            log.debug("Failed to compare the rows with those of {}: {}", peer.id(), failure.toString());
        }
    }

    private List<NodeStatus.Verification> completed(MemberRecord peer, List<TableProgress> tables) {
        Instant now = clock.instant();
        List<NodeStatus.Verification> results = tables.stream()
                .map(table -> new NodeStatus.Verification(
                        table.name(), peer.id(), now, table.rows(), table.diverged(), table.repaired(), table.note()))
                .toList();
        for (NodeStatus.Verification result : results) {
            parts.context().counters().rowsCompared.add(result.rows());
            last.put(result.table(), result);
            if (result.diverged() == 0 && result.note().isEmpty()) {
                divergences.settled(result.table(), peer.id());
            }
        }
        return results;
    }

    /** Answers a request of a peer. Does not block. */
    public void serve(Peer peer, VerifyMessage question, ExchangeResponder responder) {
        server.serve(peer, question, responder);
    }

    private void told(ActorId peer, String table, RowRepairs.Result result) {
        if (result.touched()) {
            subscriptions.changed(Set.of(table));
        }
        report(table, peer, result.diverged().size(), result.repaired(), result.diverged());
    }

    private void report(ActorId peer, TableProgress table) {
        report(table.name(), peer, table.diverged(), table.repaired(), table.keys());
    }

    private void report(String table, ActorId peer, long rows, long repaired, List<RowKey> keys) {
        if (rows > 0) {
            parts.context().counters().rowsDiverged.add(rows);
            parts.context().counters().rowsRepaired.add(repaired);
            divergences.add(table, peer, rows, repaired, keys);
        }
    }

    /** Returns a description of the recent divergences. */
    public List<String> warnings() {
        return divergences.describe();
    }

    /** Returns the last complete verification of each table. */
    public List<NodeStatus.Verification> last() {
        return List.copyOf(last.values());
    }
}
