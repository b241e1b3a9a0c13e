package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;

/** Tells a wrong index from a table that has lost rows. Rebuilding the index would hide that loss. */
public final class RowCounts {

    private RowCounts() {}

    /** Returns whether each replicated table has as many rows as its clocks record. */
    public static boolean matchClocks(Connection connection) throws SQLException {
        if (Identity.currentIfAny(connection) == null) {
            return true;
        }
        for (ReplicatedTable table : ReplicatedTables.read(connection)) {
            ClockTables clocks = new ClockTables(table);
            String rows = "SELECT count(*) FROM " + SqlNames.quote(table.name()) + " NOT INDEXED";
            String recorded = "SELECT count(*) FROM " + clocks.rows() + " r WHERE r.cl % 2 = 1 AND NOT ("
                    + clocks.isHidden() + ")";
            if (PlainSql.number(connection, rows) != PlainSql.number(connection, recorded)) {
                return false;
            }
        }
        return true;
    }
}
