package dev.corrosion.crdt.replica;

import static dev.corrosion.sql.SqlNames.literal;
import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Triggers that save the cells of renamed columns from a release that knows no {@link WireNames}. Such a release opens the file after a
 * rollback, or as a snapshot or a backup. It takes the local name for a new column, and would forget the clocks of the wire name. When it
 * numbers that column, the trigger parks the cells under their wire name (A2), and the release merges them into the column that it declares.
 */
final class RenameGuards {

    static final String TABLE = InternalTables.PREFIX + "column";

    private static final String PREFIX = InternalTables.PREFIX + "renamed_";

    private RenameGuards() {}

    /** Returns the triggers on {@link #TABLE} by their names. */
    static Map<String, String> of(ReplicatedTable table) {
        Map<String, String> triggers = new LinkedHashMap<>();
        for (int i = 0; i < table.columns().size(); i++) {
            if (table.names().isRenamed(table.columns().get(i))) {
                int id = table.columnIds().get(i);
                String name = PREFIX + table.id() + "_" + id;
                triggers.put(name, trigger(name, table, table.columns().get(i), id));
            }
        }
        return triggers;
    }

    /** An incomplete row (R6) may have a later cell parked already. */
    private static String trigger(String name, ReplicatedTable table, String column, int id) {
        ClockTables clock = new ClockTables(table);
        return "CREATE TRIGGER " + name + " BEFORE INSERT ON " + TABLE + " WHEN NEW.tbl = " + table.id()
                + " AND NEW.name = " + literal(column) + " BEGIN INSERT INTO " + ParkedChanges.TABLE + " ("
                + ParkedChanges.COLUMNS + ") SELECT " + literal(table.name()) + ", " + Triggers.MOVED + "("
                + clock.keys("r.") + "), " + literal(table.names().wire(column)) + ", t." + quote(column)
                + ", coalesce(c.cv, r.cv), coalesce(c.version, r.version), coalesce(c.actor, r.actor), r.cl,"
                + " coalesce(c.seq, r.seq + " + id + "), coalesce(c.ts, r.ts) FROM " + clock.rows() + " r CROSS JOIN "
                + quote(table.name()) + " t ON " + clock.sameKey("r.", "t.") + " LEFT JOIN " + clock.cells() + " c ON "
                + clock.sameKeys("c.", "r.") + " AND c.col = " + id + " WHERE c.col IS NOT NULL OR r.n > " + id
                + " ON CONFLICT DO UPDATE SET val = excluded.val, cl = excluded.cl, cv = excluded.cv," + Triggers.STAMP
                + " WHERE (cl, cv) < (excluded.cl, excluded.cv); DELETE FROM __corrosion_meta WHERE name = "
                + literal(WireNames.entry(table.id(), column)) + "; END";
    }

    /** Removes the triggers, which name tables and columns that may change. */
    static void drop(Connection connection) throws SQLException {
        String select = "SELECT name FROM sqlite_schema WHERE type = 'trigger' AND name GLOB ?";
        for (String name : PlainSql.texts(connection, select, PREFIX + "*")) {
            PlainSql.execute(connection, "DROP TRIGGER main." + quote(name));
        }
    }
}
