package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.RowKey;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.List;

/**
 * A row that is not visible because values of its insert may still be missing.
 *
 * @param cl its causal length
 * @param missing wire names of the columns for which no value has arrived
 */
public record IncompleteRow(String table, RowKey key, long cl, List<String> missing) {

    public IncompleteRow {
        missing = List.copyOf(missing);
    }

    /**
     * Returns whether another node's database has this row, shown or hidden, and has no value in the missing columns either. Then its
     * insert did not write them, because its author did not have them. On any connection of that database.
     *
     * @param tables replicated tables of that database
     * @param consistent whether it has everything that its versions depend on. If not, it cannot speak for columns
     *     that it does not have, since it shows rows without waiting for these
     */
    public boolean isWholeIn(PreparedStatements statements, List<ReplicatedTable> tables, boolean consistent)
            throws SQLException {
        ReplicatedTable there = ReplicatedTable.find(tables, table).orElse(null);
        RowClock row = there == null ? null : IncompleteRows.clock(statements, new ClockTables(there), key.packed());
        if (there == null || row == null || row.life() != cl) {
            return false;
        }
        for (String column : missing) {
            int index = there.wireColumns().indexOf(column);
            if (index < 0 ? !consistent : row.cell(there.columnIds().get(index)) != null) {
                return false;
            }
        }
        return ParkedChanges.ofRow(statements, table, key.packed()).stream()
                .noneMatch(change -> change.cl() == cl && missing.contains(change.cid()));
    }
}
