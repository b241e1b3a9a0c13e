package dev.corrosion.subscription;

import dev.corrosion.crdt.TouchedRow;
import dev.corrosion.query.rows.ChangedRows;
import java.util.ArrayList;
import java.util.List;

/** What a query has to do in its next turn. Not thread-safe. */
final class PendingWork {

    /** Parts that are remembered for a query with a small result; beyond, any row of their tables may have changed. */
    private static final int MAX_PARTS = 1024;

    /** The same for a query that always runs as a whole. */
    private static final int MAX_UNUSED_PARTS = 8;

    /** The same for the rows of several steps. */
    private static final int MAX_ROWS = 40_000;

    final List<Subscriber> joining = new ArrayList<>(0);

    /** Other work that must not overlap an update. */
    final List<Runnable> tasks = new ArrayList<>(0);

    /** Not combined before the turn, since thousands of queries may share the parts. */
    private final List<ChangedRows> changes = new ArrayList<>(1);

    private long rows;
    private int maxParts;
    private boolean severalSteps;
    private long commits;

    /** Time of the first commit among the changes. */
    private long since;

    /**
     * Adds the changes of a step.
     *
     * @param maxKeys see {@link dev.corrosion.query.Evaluation#maxKeys}
     */
    void add(List<ChangedRows> parts, int maxKeys, Backlog step) {
        maxParts = maxKeys == 0 ? MAX_UNUSED_PARTS : Math.max(MAX_PARTS, maxKeys);
        add(parts, step);
    }

    private void add(List<ChangedRows> parts, Backlog step) {
        severalSteps = hasChanges();
        since = severalSteps ? since : step.since();
        commits += step.commits();
        if (severalSteps && (changes.size() + parts.size() > maxParts || rows > MAX_ROWS)) {
            ChangedRows all = ChangedRows.wholeOf(changes);
            changes.clear();
            changes.add(all);
            rows = 0;
        }
        changes.addAll(parts);
        parts.forEach(
                part -> rows += Math.max(part.size(), part.keyBytes() / TouchedRow.BYTES)); // large keys count as many
    }

    void addAll(PendingWork later) {
        if (later.hasChanges()) {
            add(later.changes, later.backlog());
            severalSteps |= later.severalSteps;
        }
        joining.addAll(later.joining);
        tasks.addAll(later.tasks);
    }

    boolean hasChanges() {
        return !changes.isEmpty();
    }

    /** Returns whether there is nothing but the changes of one step. */
    boolean isOneStep() {
        return hasChanges() && !severalSteps && joining.isEmpty() && tasks.isEmpty();
    }

    Backlog backlog() {
        return new Backlog(commits, since);
    }

    /** @param traced number of rows beyond which running the whole query is cheaper than combining their keys */
    ChangedRows changes(long traced) {
        return changes.size() > 1 && rows > traced ? ChangedRows.wholeOf(changes) : ChangedRows.of(changes);
    }

    void clearChanges() {
        changes.clear();
        rows = 0;
        commits = 0;
    }
}
