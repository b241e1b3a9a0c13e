package dev.corrosion.node.verify;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.crdt.RowState;
import dev.corrosion.crdt.compare.RowComparison;
import dev.corrosion.crdt.compare.RowView;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Horizon;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Rows that differ and whose cause is not known yet. Each is read twice with a pause in between: it has diverged if
 * some part of it is the same in both reads, differs on the peer, and no version explains the difference. For one
 * thread at a time.
 */
final class DifferingRows {

    /** Rows examined in one verification; the rest is left to the next one. */
    static final int MAX_ROWS = 10_000;

    /** Rows of one request. */
    static final int MAX_BATCH = 64;

    /** Number of reads while a version is known that neither node has, or while a sum differs. */
    private static final int MAX_LOOKS = 3;

    /**
     * A differing row.
     *
     * @param unexplained differences found in the first read
     * @param looks number of reads
     * @param held the versions of both nodes at the last read
     */
    record Row(
            TableProgress table,
            RowKey key,
            Set<RowComparison.Difference> unexplained,
            int looks,
            List<Map<ActorId, ActorVersions>> held) {}

    /**
     * The rows that have differed in all reads.
     *
     * @param diverged rows whose difference nothing explains
     * @param overwritten the peer's copies of rows from which a version that neither node has may have removed changes (R3)
     * @param deleted the peer's copies of rows that differ only because a tombstone was collected
     */
    record Outcome(List<Row> diverged, List<RowState> overwritten, List<RowState> deleted) {}

    private final Deque<Row> found = new ArrayDeque<>();
    private final Deque<Row> due = new ArrayDeque<>();
    private final Deque<Row> waiting = new ArrayDeque<>();
    private int all;

    /** Adds a row that has not been read yet. */
    void add(TableProgress table, RowKey key) {
        all++;
        found.add(new Row(table, key, Set.of(), 0, List.of()));
    }

    boolean isFull() {
        return all >= MAX_ROWS;
    }

    /** Returns whether rows can be read now. */
    boolean isReady() {
        return !found.isEmpty() || !due.isEmpty();
    }

    /** Returns whether rows must be read after a pause. */
    boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Ends the pause. */
    void resume() {
        due.addAll(waiting);
        waiting.clear();
    }

    /** Takes rows of one table, either all new or all after a pause. */
    List<Row> take() {
        Deque<Row> from = found.isEmpty() ? due : found;
        List<Row> batch = new ArrayList<>();
        Row next = from.peek();
        while (next != null
                && batch.size() < MAX_BATCH
                && (batch.isEmpty() || batch.get(0).table() == next.table())) {
            batch.add(from.remove());
            next = from.peek();
        }
        return batch;
    }

    /** Returns taken rows that were not read; they are next. */
    void giveBack(List<Row> rows) {
        for (int i = rows.size() - 1; i >= 0; i--) {
            Row row = rows.get(i);
            (row.looks() == 0 ? found : due).push(row);
        }
    }

    /** Compares the rows of both nodes. */
    Outcome look(
            List<Row> rows,
            Map<ActorId, ActorVersions> holds,
            List<RowState> mine,
            Map<ActorId, ActorVersions> theirHolds,
            List<RowState> theirs,
            Horizon horizon) {
        List<Row> diverged = new ArrayList<>();
        List<RowState> overwritten = new ArrayList<>();
        List<RowState> deleted = new ArrayList<>();
        boolean lackTheSame = RowComparison.lackTheSame(holds, theirHolds);
        List<Map<ActorId, ActorVersions>> held = List.of(holds, theirHolds);
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            Set<RowComparison.Difference> now = new HashSet<>(RowComparison.unexplained(
                    RowComparison.differences(row.table().name(), mine.get(i), theirs.get(i)),
                    new RowView(mine.get(i), holds),
                    new RowView(theirs.get(i), theirHolds)));
            if (row.looks() > 0) {
                now.retainAll(row.unexplained());
            }
            // A sum depends on the versions of all its shares, but its record names only one.
            Set<RowComparison.Difference> ofSums = RowComparison.ofSums(now, mine.get(i), theirs.get(i));
            if (!ofSums.isEmpty() && !(holdsAll(holds, row.held()) && holdsAll(theirHolds, row.held()))) {
                now.removeAll(ofSums);
            }
            if (now.isEmpty()) {
                continue;
            }
            // No version explains different values under the same records.
            boolean mayBeOverwritten =
                    lackTheSame && !mine.get(i).stamps().equals(theirs.get(i).stamps());
            if (row.looks() == 0 || ((mayBeOverwritten || !ofSums.isEmpty()) && row.looks() < MAX_LOOKS)) {
                waiting.add(new Row(row.table(), row.key(), now, row.looks() + 1, held));
            } else if (RowComparison.isDeletedOnBoth(row.table().name(), mine.get(i), theirs.get(i), horizon)) {
                deleted.add(theirs.get(i));
            } else if (mayBeOverwritten) {
                overwritten.add(theirs.get(i));
            } else {
                diverged.add(row);
            }
        }
        return new Outcome(diverged, overwritten, deleted);
    }

    private static boolean holdsAll(Map<ActorId, ActorVersions> holds, List<Map<ActorId, ActorVersions>> wanted) {
        return wanted.stream().flatMap(versions -> versions.entrySet().stream()).allMatch(actor -> actor.getValue()
                .missingAt(holds.getOrDefault(actor.getKey(), ActorVersions.NONE))
                .isEmpty());
    }
}
