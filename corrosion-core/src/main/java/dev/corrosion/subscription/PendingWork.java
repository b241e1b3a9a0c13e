package dev.corrosion.subscription;

import dev.corrosion.query.ChangedRows;
import java.util.ArrayList;
import java.util.List;

/** What a query has to do in its next turn. Not thread-safe. */
final class PendingWork {

    /** Steps that are remembered for a query; beyond, any row of their tables may have changed. */
    private static final int MAX_STEPS = 1024;

    /** The same for the rows of several steps. */
    private static final int MAX_ROWS = 40_000;

    final List<Subscriber> joining = new ArrayList<>(0);

    /** Other work that must not overlap an update. */
    final List<Runnable> tasks = new ArrayList<>(0);

    /** Not combined before the turn, since thousands of queries may share them. */
    private final List<ChangedRows> changes = new ArrayList<>(1);

    private long rows;

    /** Time of the first commit among the changes. */
    private long since;

    void add(ChangedRows changed, long committed) {
        if (changes.isEmpty()) {
            since = committed;
        } else if (changes.size() >= MAX_STEPS || rows > MAX_ROWS) {
            ChangedRows all = ChangedRows.wholeOf(changes);
            changes.clear();
            changes.add(all);
            rows = 0;
        }
        changes.add(changed);
        rows += changed.size();
    }

    void addAll(PendingWork later) {
        later.changes.forEach(changed -> add(changed, later.since));
        joining.addAll(later.joining);
        tasks.addAll(later.tasks);
    }

    boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Returns whether there is nothing but the changes of one step. */
    boolean isOneStep() {
        return changes.size() == 1 && joining.isEmpty() && tasks.isEmpty();
    }

    long since() {
        return since;
    }

    /** @param traced number of rows beyond which running the whole query is cheaper than combining their keys */
    ChangedRows changes(int traced) {
        return changes.size() > 1 && rows > traced ? ChangedRows.wholeOf(changes) : ChangedRows.of(changes);
    }

    void clearChanges() {
        changes.clear();
        rows = 0;
    }
}
