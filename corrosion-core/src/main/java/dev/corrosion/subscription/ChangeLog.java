package dev.corrosion.subscription;

import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.subscription.journal.JournalTables.Stored;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Recent changes of a result as a linked list of steps, each leading from one state of the query to the next.
 * Subscribers follow the list at their own pace. Only a turn of the query adds and removes steps; any thread may read.
 */
final class ChangeLog {

    /** Changes from one state to the next. */
    static final class Step {

        private final List<RowChange> changes;
        private final long lastId;
        private final long at;
        private final long bytes;
        private volatile @Nullable Step next;
        private volatile boolean dropped;

        private Step(List<RowChange> changes, long lastId, long at, long bytes) {
            this.changes = changes;
            this.lastId = lastId;
            this.at = at;
            this.bytes = bytes;
        }

        List<RowChange> changes() {
            return changes;
        }

        /** Returns the id of the last change up to this step. */
        long lastId() {
            return lastId;
        }

        @Nullable Step next() {
            return next;
        }

        /** Returns whether the next step has been dropped. */
        boolean isDropped() {
            return dropped;
        }
    }

    private final KeptChanges all;

    /** The changes after this step are kept, its own are not. */
    private Step before;

    private Step latest;
    private int kept;
    private long bytes;
    private boolean ended;

    /**
     * Creates an empty log, which must be closed with {@link #end}.
     *
     * @param all accounts for the changes of all queries
     * @param lastId id of the last earlier change
     */
    ChangeLog(KeptChanges all, long lastId) {
        this.all = all;
        this.before = new Step(List.of(), lastId, 0, 0);
        this.latest = before;
    }

    /** Restores the log of a previous run. The restored changes count as new. */
    static ChangeLog restored(KeptChanges all, Stored stored, long now) {
        List<RowChange> changes = stored.changes();
        long before = changes.isEmpty() ? stored.changeId() : changes.get(0).changeId() - 1;
        ChangeLog log = new ChangeLog(all, before);
        int from = 0;
        for (int i = 0; i < changes.size(); i++) {
            if (changes.get(i).last()) {
                log.add(List.copyOf(changes.subList(from, i + 1)), now);
                from = i + 1;
            }
        }
        return log;
    }

    synchronized Step latest() {
        return latest;
    }

    synchronized long lastId() {
        return latest.lastId;
    }

    /** Adds a step and drops those beyond the limits. Returns whether any was dropped. */
    synchronized boolean add(List<RowChange> changes, long now) {
        long size = changes.stream().mapToLong(HeapSizes::of).sum();
        Step step = new Step(changes, changes.get(changes.size() - 1).changeId(), now, size);
        latest.next = step;
        latest = step;
        count(changes.size(), size);
        return drop(now);
    }

    private void count(int changes, long size) {
        kept += changes;
        bytes += size;
        if (!ended) {
            all.bytes(size);
        }
    }

    /** Removes the log from the accounting, because nobody will read it. */
    synchronized void end() {
        if (!ended) {
            ended = true;
            all.bytes(-bytes);
        }
    }

    /** Returns whether {@link #drop} would drop a step. */
    synchronized boolean hasTooMuch(long now) {
        Step first = before.next;
        // The latest step is kept whatever its size, because otherwise it could not be delivered.
        return first != null && first != latest && all.isTooMuch(kept, bytes, now - first.at);
    }

    /** Drops steps that are too old or exceed the size limit. */
    synchronized boolean drop(long now) {
        boolean any = false;
        while (hasTooMuch(now)) {
            Step first = Objects.requireNonNull(before.next);
            count(-first.changes.size(), -first.bytes);
            before.dropped = true;
            before = first;
            any = true;
        }
        return any;
    }

    /** Returns the id up to which the journal need not keep the changes: all of them, or none if there is a recent one. */
    synchronized long expired(long now) {
        return before != latest && all.isTooOldForJournal(now - latest.at) ? latest.lastId : 0;
    }

    /** Returns the step after which a subscriber continues that has seen this change; null if it is unknown. */
    synchronized @Nullable Step after(long changeId) {
        if (changeId < before.lastId || changeId > latest.lastId) {
            return null;
        }
        Step step = before;
        for (Step next = step.next; next != null && next.lastId <= changeId; next = next.next) {
            step = next;
        }
        return step;
    }

    /** Returns the id of the oldest change after which a subscriber may continue. */
    synchronized long oldest() {
        return before.lastId;
    }
}
