package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.Share;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * A row that loses a value to a copy of the same life, which another node has raised without having seen that value (G2). Nodes
 * of earlier releases also raise rows when they install a snapshot.
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ReplacedRow(String table, byte[] pk, StoredRow row) {

    /** Returns the rows that these changes are going to replace. */
    static List<ReplacedRow> find(Connection connection, ReplicatedTables catalog, List<Change> changes)
            throws SQLException {
        if (changes.stream().noneMatch(ReplacedRow::raises)) {
            return List.of();
        }
        List<ReplacedRow> replaced = new ArrayList<>();
        try (RowLookup lookup = new RowLookup(connection, List.copyOf(catalog.current()))) {
            for (int i = 0; i < changes.size(); i++) {
                Change sentinel = changes.get(i);
                StoredRow row = raises(sentinel) ? lookup.find(sentinel.table(), sentinel.pk()) : null;
                if (row != null
                        && row.lives()
                        && row.cl() < sentinel.cl()
                        && firstLength(sentinel) <= row.history().firstLength()
                        && losesValue(row, sentinel, changes.subList(i + 1, changes.size()))) {
                    replaced.add(new ReplacedRow(sentinel.table(), sentinel.pk(), row));
                }
            }
        } catch (IllegalArgumentException e) {
            return List.of(); // the merge refuses a malformed key (M15)
        }
        return replaced;
    }

    private static boolean raises(Change change) {
        return change.isSentinel() && change.cl() % 2 == 1 && firstLength(change) < change.cl();
    }

    private static long firstLength(Change sentinel) {
        RowHistory history = RowHistory.parse(sentinel.ts());
        return history == null ? sentinel.cl() : history.firstLength();
    }

    private static boolean losesValue(StoredRow row, Change sentinel, List<Change> following) {
        Map<String, Cell> lost = new HashMap<>(row.cells());
        lost.keySet().removeIf(Share::isShare); // their sums are in the cells
        for (Change change : following) {
            if (!change.table().equals(sentinel.table()) || !Arrays.equals(change.pk(), sentinel.pk())) {
                break;
            }
            Cell cell = lost.get(change.cid());
            if (cell != null
                    && (change.colVersion() > cell.colVersion() || Objects.deepEquals(change.val(), cell.value()))) {
                lost.remove(change.cid());
            }
        }
        return !lost.isEmpty();
    }
}
