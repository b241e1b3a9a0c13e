package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.Timing;
import dev.corrosion.crdt.MergeException;
import dev.corrosion.crdt.replica.ReplacedRow;
import dev.corrosion.crdt.replica.Replica;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Ledger;
import dev.corrosion.ledger.PartialVersions;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import dev.corrosion.protocol.broadcast.VersionHead;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.store.WriteTask;
import dev.corrosion.subscription.Commit;
import dev.corrosion.sync.SyncEvent;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Clock;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies remote versions: changes, ledger and incomplete versions in one SQLite transaction, so that a version is
 * applied as a whole or not at all, and is in the ledger only if it is applied. The {@link HoldBackQueue} decides
 * which versions a transaction applies.
 */
public final class Applier {

    private static final QueuedLog log = new QueuedLog(Applier.class);

    /** Notified of each commit, on the writer thread. */
    public interface Listener {
        /** These rows have been written, and their COMMIT is still to come. */
        default void committing(Commit commit) {}

        /** Versions have been applied, which have written these rows. */
        void applied(Commit commit);

        /** A peer has versions that this node lacks, or held versions wait for others. */
        void versionsMissing(SyncEvent event);

        /**
         * Another node holds versions of this actor that this database does not know, so the database is an older copy.
         */
        void databaseOutdated();
    }

    private BiConsumer<Connection, List<ReplacedRow>> saver = (connection, rows) -> {};

    private final Replica replica;
    private final Ledger ledger;
    private final NodeCounters counters;
    private final Listener listener;
    private final Predicate<ReceivedVersions> admitted;
    private final PriorityTables priority;
    private final Clock clock;
    private final RejectedVersions rejections = new RejectedVersions();
    private final RateLimitedLog warnings;
    private final HoldBackQueue holdBack;
    private final HoldBackStatus status;
    private final Conflicts conflicts;

    /** Whether a transaction has failed, with which stored parts of held versions may have been lost. */
    private volatile boolean failed;

    /** Whether another node has held a local version before this one. It stays set. */
    private final AtomicBoolean outdated = new AtomicBoolean();

    /** @param admitted whether a received message may be merged; others are requested again */
    public Applier(
            Replica replica,
            Ledger ledger,
            NodeCounters counters,
            Listener listener,
            Predicate<ReceivedVersions> admitted,
            PriorityTables priority,
            Clock clock) {
        this.replica = replica;
        this.ledger = ledger;
        this.counters = counters;
        this.listener = listener;
        this.admitted = admitted;
        this.priority = priority;
        this.clock = clock;
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, counters.timings::now);
        this.holdBack = new HoldBackQueue(counters.timings.now());
        this.status = new HoldBackStatus(counters.timings::now);
        this.conflicts = new Conflicts(counters.timings);
        replica.merges().merged().limitTo(clock.millis());
    }

    /** Names what saves the rows that raised ones replace, before the commit. Call it before the node starts. */
    public void saveReplacedRowsWith(BiConsumer<Connection, List<ReplacedRow>> saver) {
        this.saver = saver;
    }

    /** How a batch is merged. Each method is slower than the one before, and handles what makes that one fail. */
    enum Method {
        /** Large versions are merged in sets, which may end with a {@code SetMergeException}. */
        SETS,
        /** All versions are merged row by row. */
        ROWS,
        /** Rejected versions are left out, which costs a savepoint for each version. */
        SAVEPOINTS
    }

    /** Result of a batch. */
    static final class Outcome {
        private final ApplyTransaction transaction;
        private final Set<ActorId> lacking = new TreeSet<>();

        private HoldBackStatus.@Nullable Incomplete incomplete;
        private boolean unknownOwnVersion;

        private Outcome(ApplyTransaction transaction) {
            this.transaction = transaction;
        }
    }

    /** Returns the transaction that applies a batch. It fails as a whole if one version is rejected. */
    WriteTask<Outcome> task(List<? extends ApplyEvent> batch, Method method) {
        long given = counters.timings.now();
        return new WriteTask<>() {
            @Override
            public Outcome run(Connection connection) throws SQLException {
                return apply(connection, batch, method);
            }

            @Override
            public void committed(Outcome outcome) {
                counters.timings.since(Timing.APPLY, given);
                publish(outcome);
            }
        };
    }

    private Outcome apply(Connection connection, List<? extends ApplyEvent> batch, Method method) throws SQLException {
        ApplyTransaction transaction = new ApplyTransaction(
                connection, replica.merges(), replica.statements(), ledger, rejections, method == Method.SAVEPOINTS);
        replica.merges().merged().limitTo(clock.millis());
        if (method == Method.SETS) {
            transaction.useSets();
        }
        Outcome outcome = new Outcome(transaction);
        long now = holdBack.advance(counters.timings.now());
        status.reportCopy(holdBack);
        if (failed) {
            failed = false;
            holdBack.clear();
        }
        if (!holdBack.isEmpty()) {
            outcome.lacking.addAll(holdBack.retain(admitted));
        }
        for (ApplyEvent event : batch) {
            if (event instanceof ReceivedVersions received) {
                receive(connection, received, now, outcome);
            } else if (event instanceof ApplyEvent.Overtaking late) {
                receive(connection, late.versions(), now - HoldBackQueue.MAX_PRIORITY_DELAY.toNanos(), outcome);
            } else if (event instanceof ApplyEvent.Compared compared) {
                holdBack.compared(compared);
            } else if (event instanceof ApplyEvent.FetchFailed fetch) {
                holdBack.failed(fetch.task());
            } else if (event instanceof ApplyEvent.PeerGone gone) {
                holdBack.gone(gone.peer());
            } else if (event instanceof ApplyEvent.Forbidden forbidden) {
                holdBack.giveUp(forbidden.author(), forbidden.versions());
            } else if (event instanceof ApplyEvent.RowsChecked checked) {
                transaction.release(checked);
            }
        }
        holdBack.release(transaction);
        return store(connection, outcome);
    }

    private Outcome store(Connection connection, Outcome outcome) throws SQLException {
        ApplyTransaction transaction = outcome.transaction;
        transaction.finish();
        if (transaction.incomplete.hasChanged()) {
            outcome.incomplete = HoldBackStatus.Incomplete.read(replica.statements());
        }
        if (!transaction.replaced.isEmpty()) {
            saver.accept(connection, transaction.replaced);
        }
        transaction.update.store(connection);
        replica.keys().store(connection);
        listener.committing(transaction.commit);
        return outcome;
    }

    private void publish(Outcome outcome) {
        ApplyTransaction done = outcome.transaction;
        done.applied.forEach(rejections::remove);
        done.rejected.forEach(this::rejected);
        holdBack.committed(done);
        if (outcome.incomplete != null) {
            status.update(outcome.incomplete);
        }
        boolean held = !status.versions().isEmpty();
        status.update(holdBack);
        done.update.publish();
        counters.batchesApplied.increment();
        counters.versionsApplied.add(done.versions);
        counters.versionsOutOfOrder.add(Math.max(done.outOfOrder, Math.min(done.versions, done.incomplete.added())));
        counters.changesApplied.add(done.changes);
        done.conflicts.forEach(conflicts::add);
        measure(done.authored);
        listener.applied(done.commit);
        outcome.lacking.forEach(peer -> listener.versionsMissing(new SyncEvent.LackNoticed(peer)));
        if (held || !status.versions().isEmpty()) {
            listener.versionsMissing(new SyncEvent.Held(status.versions(), holdBack.awaited(done)));
        }
        if (outcome.unknownOwnVersion) {
            reportOutdated();
        }
    }

    /** Returns the held versions with priority that have waited for this time. Writer thread. */
    List<PendingVersion> heldWithPriority(Duration age) {
        return holdBack.withPriority(age, counters.timings.now());
    }

    /**
     * Returns a transaction that runs next, and releases none of the held versions.
     *
     * @param versions whole ones, with times that are relative to the present
     */
    WriteTask<Outcome> taskAhead(Collection<PendingVersion> versions) {
        return new WriteTask<>() {
            @Override
            public boolean runsNext() {
                return true;
            }

            @Override
            public Outcome run(Connection connection) throws SQLException {
                HoldBackQueue own = new HoldBackQueue(0);
                Outcome outcome = mergeAhead(connection, versions, own);
                holdBack.passedBy(own, counters.timings.now());
                return store(connection, outcome);
            }

            @Override
            public void committed(Outcome outcome) {
                publish(outcome);
            }
        };
    }

    /** Writes the rows that {@link #taskAhead} would write, and keeps nothing in memory. The caller rolls back. */
    void rehearse(Connection connection, Collection<PendingVersion> versions) throws SQLException {
        try {
            mergeAhead(connection, versions, new HoldBackQueue(0));
        } finally {
            replica.merges().mergeUndone();
        }
    }

    private Outcome mergeAhead(Connection connection, Collection<PendingVersion> versions, HoldBackQueue own)
            throws SQLException {
        replica.merges().merged().limitTo(clock.millis());
        Outcome outcome = new Outcome(
                new ApplyTransaction(connection, replica.merges(), replica.statements(), ledger, rejections, false));
        for (PendingVersion version : versions) {
            if (!admitted.test(version.received)
                    || version.actor.equals(replica.own().id())) {
                throw new CorrosionException("may not be merged: " + version.received);
            }
            own.add(version);
        }
        own.release(outcome.transaction);
        outcome.transaction.finish();
        return outcome;
    }

    /** Records an invalid version. It stays a gap and is requested again later. */
    private void rejected(VersionId id, MergeException reason) {
        counters.versionsRejected.increment();
        if (rejections.add(id.actor(), id.version(), String.valueOf(reason.getMessage()))) {
            warnings.warn(
                    "Failed to apply version {} of {}; it will be requested again: {}",
                    id.version(),
                    id.actor(),
                    reason.toString());
        }
    }

    /** Records that a batch was not applied, so that held versions are requested again. Any thread. */
    void failed() {
        failed = true;
    }

    /** Reads what depends on the content of the database, after it was replaced. Writer thread. */
    public void contentReplaced() throws SQLException {
        rejections.clear(); // the new content may have them
        replica.merges().merged().limitTo(clock.millis());
        holdBack.dropFetched();
        status.update(holdBack);
        listener.versionsMissing(new SyncEvent.Held(status.versions(), List.of()));
        status.update(HoldBackStatus.Incomplete.read(replica.statements()));
    }

    public Conflicts conflicts() {
        return conflicts;
    }

    public HoldBackStatus holdBack() {
        return status;
    }

    /** Returns the versions of an actor that were rejected as invalid. */
    public RangeSet rejected(ActorId actor) {
        return rejections.of(actor);
    }

    /** Returns a description of the rejected versions that are still missing. */
    public List<String> rejections() {
        return rejections.describe();
    }

    private void receive(Connection connection, ReceivedVersions received, long now, Outcome outcome)
            throws SQLException {
        Message message = received.message();
        if (!admitted.test(received)) {
            outcome.lacking.add(received.from());
        } else if (message instanceof Changes changes) {
            for (VersionPart part : changes.parts()) {
                if (!isOwn(part.actor(), part.version(), outcome)
                        && completes(connection, part, outcome.transaction.update)) {
                    holdBack.add(new PendingVersion(received, part, priority.areChangedBy(part), now));
                }
            }
        } else if (message instanceof EmptyVersions empty) {
            if (!isOwn(empty.actor(), 0, outcome)) {
                empty.ranges().forEach(range -> holdBack.add(new PendingVersion(received, empty.actor(), range, now)));
            }
        } else if (message instanceof VersionHead head) {
            if (!isOwn(head.actor(), head.version(), outcome)) {
                outcome.transaction.update.heard(head.actor(), head.version());
            }
        } else {
            throw new CorrosionException("not about versions: " + message);
        }
    }

    /** Returns whether a missing version is complete with this part. Stores the part if it is not the only one. */
    private boolean completes(Connection connection, VersionPart part, Ledger.Update update) throws SQLException {
        ActorId actor = part.actor();
        long version = part.version();
        if (update.of(actor).contains(version)) {
            return false;
        }
        update.heard(actor, version);
        if (part.isWhole()) {
            return true;
        }
        byte[] bytes = Wire.encode(new Changes(List.of(part)));
        PartialVersions.add(
                connection, actor, version, part.fromSeq(), part.toSeq(), part.last(), clock.millis(), bytes);
        return (part.last() || PartialVersions.hasEnd(connection, actor, version))
                && PartialVersions.isWhole(connection, actor, version);
    }

    /** Records the replication lag. Clocks of two hosts differ, so a negative lag counts as zero. */
    private void measure(List<ApplyTransaction.Authored> versions) {
        long now = clock.millis();
        for (ApplyTransaction.Authored version : versions) {
            long lag = now - version.millis();
            if (lag < 0) {
                counters.clocksAhead.increment();
            }
            counters.timings.took(version.path(), TimeUnit.MILLISECONDS.toNanos(lag));
        }
    }

    /**
     * Returns whether the version is a local one. Those are never applied; one beyond the local head shows that this
     * database is an older copy.
     */
    private boolean isOwn(ActorId actor, long version, Outcome outcome) {
        if (!actor.equals(replica.own().id())) {
            return false;
        }
        if (version > replica.own().version()) {
            outcome.unknownOwnVersion = true;
        }
        return true;
    }

    /**
     * Checks the local versions that a peer holds. Versions that were skipped when the database was opened are
     * announced only all together, so a peer that holds one of them shows that this database is an older copy (rule
     * V8). Any thread.
     */
    public void peerHolds(Map<ActorId, ActorVersions> holds) {
        long head = holds.getOrDefault(replica.own().id(), ActorVersions.NONE).head();
        if (head > replica.own().version() || replica.own().isSkipped(head)) {
            reportOutdated();
        }
    }

    private void reportOutdated() {
        if (outdated.compareAndSet(false, true)) {
            listener.databaseOutdated();
        }
    }
}
