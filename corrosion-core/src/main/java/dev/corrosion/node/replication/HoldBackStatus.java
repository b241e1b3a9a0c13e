package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.NodeActivity;
import dev.corrosion.crdt.replica.IncompleteRows;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.sync.VersionSets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** What a node has received and does not show yet, as of the last commit. Thread-safe. */
public final class HoldBackStatus {

    private static final QueuedLog log = new QueuedLog(HoldBackStatus.class);

    /** Wait from which held versions are reported. */
    private static final Duration LONG_WAIT = Duration.ofSeconds(5);

    /** Time for which overdue versions are reported: those of a lost disk never arrive. */
    private static final Duration REPORTED = Duration.ofHours(1);

    /** Actors named in a warning. */
    private static final int MAX_NAMED = 3;

    private record Held(Map<ActorId, RangeSet> numbers, int size, long bytes, Duration longestWait) {
        static final Held NOTHING = new Held(Map.of(), 0, 0, Duration.ZERO);
    }

    /**
     * Rows that are not visible.
     *
     * @param count their number
     * @param tables the tables that have some
     */
    record Incomplete(long count, Set<String> tables) {
        static Incomplete read(PreparedStatements statements) throws SQLException {
            return new Incomplete(IncompleteRows.count(statements), IncompleteRows.tables(statements));
        }
    }

    private final LongSupplier nanoTime;
    private final RateLimitedLog warnings;
    private volatile Held held = Held.NOTHING;
    private volatile Map<ActorId, RangeSet> overdue = Map.of();
    private volatile long overdueAt;
    private volatile long inconsistentUntil;
    private volatile Incomplete incomplete = new Incomplete(0, Set.of());
    private volatile long incompleteAt;
    private volatile boolean joining;
    private volatile boolean awaitsSnapshot;
    private final AtomicBoolean copyAdvanced = new AtomicBoolean();

    HoldBackStatus(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.warnings = new RateLimitedLog(log, RateLimitedLog.MAX_WARNINGS, nanoTime);
        this.inconsistentUntil = nanoTime.getAsLong();
    }

    /**
     * Records how the copy of a joining node goes. On the event loop.
     *
     * @param snapshot whether it fetches or installs a snapshot, which has time limits of its own
     * @param advanced whether it has come closer to the goal of its initial sync
     */
    public void copying(boolean isJoining, boolean snapshot, boolean advanced) {
        if (advanced || awaitsSnapshot) {
            copyAdvanced.set(true);
        }
        joining = isJoining;
        awaitsSnapshot = isJoining && snapshot;
    }

    /** Tells the queue if the copy has advanced since the last call. On the writer thread. */
    void reportCopy(HoldBackQueue queue) {
        queue.joining(joining);
        if (awaitsSnapshot || copyAdvanced.getAndSet(false)) {
            queue.copyAdvanced();
        }
    }

    void update(HoldBackQueue queue) {
        long now = nanoTime.getAsLong();
        held = queue.isEmpty()
                ? Held.NOTHING
                : new Held(queue.numbers(), queue.size(), queue.bytes(), queue.longestWait());
        inconsistentUntil = now + queue.inconsistentFor();
        Map<ActorId, RangeSet> missing = queue.overdue();
        if (!missing.isEmpty() && !VersionSets.minus(missing, overdue).isEmpty()) {
            overdueAt = now;
            warnings.warn("{}", describeOverdue(missing));
        }
        overdue = missing;
    }

    void update(Incomplete rows) {
        incompleteAt = nanoTime.getAsLong();
        incomplete = rows;
    }

    /** Returns the versions that are held back, and so need not be fetched. */
    public Map<ActorId, RangeSet> versions() {
        return held.numbers();
    }

    public NodeActivity.Queue load() {
        Held now = held;
        return new NodeActivity.Queue("holdback", now.size(), 0, now.bytes(), HoldBackQueue.MAX_BYTES);
    }

    /** Returns whether applied versions depend on versions that are missing. */
    public boolean hasSkipped() {
        return inconsistentUntil - nanoTime.getAsLong() > 0;
    }

    /** Returns whether a peer that takes all versions of this node gets whole rows only. */
    public boolean isConsistent() {
        return !hasSkipped() && incompleteRows() == 0;
    }

    public long incompleteRows() {
        return incomplete.count();
    }

    /** Returns whether there are incomplete rows that will probably become visible soon. */
    public boolean expectsRows() {
        return incompleteRows() > 0 && nanoTime.getAsLong() - incompleteAt < HoldBackQueue.MAX_DELAY.toNanos();
    }

    public List<String> warnings() {
        List<String> lines = new ArrayList<>();
        Held now = held;
        if (now.longestWait().compareTo(LONG_WAIT) >= 0) {
            lines.add(now.size() + " received transactions have been held back for up to "
                    + now.longestWait().toSeconds()
                    + " s, because earlier ones have not arrived: this node lags behind");
        }
        Map<ActorId, RangeSet> missing = overdue;
        if (!missing.isEmpty() && nanoTime.getAsLong() - overdueAt < REPORTED.toNanos()) {
            lines.add(describeOverdue(missing));
        }
        Incomplete rows = incomplete;
        if (rows.count() > 0) {
            lines.add(rows.count() + " rows of " + String.join(", ", rows.tables())
                    + " are incomplete and not visible: some"
                    + " of their values have not arrived. If the node that wrote them is lost, insert the rows again");
        }
        return lines;
    }

    private static String describeOverdue(Map<ActorId, RangeSet> missing) {
        String actors = missing.keySet().stream()
                .limit(MAX_NAMED)
                .map(ActorId::toString)
                .collect(Collectors.joining(", "));
        return VersionSets.size(missing) + " versions of " + actors + (missing.size() > MAX_NAMED ? " and others" : "")
                + " did not arrive in time, so later transactions are applied out of order. They are still"
                + " requested: check that a member has them, is reachable, and is allowed by the write rules";
    }
}
