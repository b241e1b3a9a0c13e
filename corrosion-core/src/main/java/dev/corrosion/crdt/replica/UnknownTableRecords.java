package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records of tables and columns that a reader does not know: tables dropped by another program, and tables and columns
 * that are newer than the reader's list.
 */
final class UnknownTableRecords {

    private final PreparedStatements statements;
    private final Set<Long> tables = new LinkedHashSet<>();
    private final List<String> probes = new ArrayList<>();

    /** Creates one that knows of no such records. */
    UnknownTableRecords(PreparedStatements statements) {
        this.statements = statements;
    }

    static UnknownTableRecords read(PreparedStatements statements, Collection<ReplicatedTable> known)
            throws SQLException {
        Map<Long, ReplicatedTable> byId = new HashMap<>();
        known.forEach(table -> byId.put(table.id(), table));
        UnknownTableRecords unexplained = new UnknownTableRecords(statements);
        String select = "SELECT t.id, c.id FROM __corrosion_table t"
                + " LEFT JOIN __corrosion_column c ON c.tbl = t.id AND c.name IS NOT NULL";
        statements.forEach(select, rows -> {
            long table = rows.getLong(1);
            int column = rows.getInt(2);
            unexplained.look(table, rows.wasNull() ? null : column, byId.get(table));
        });
        return unexplained;
    }

    private void look(long id, @Nullable Integer column, @Nullable ReplicatedTable table) {
        if (table == null) {
            if (tables.add(id)) {
                probes.add(probe(ClockTables.rows(id), ""));
                probes.add(probe(ClockTables.cells(id), ""));
            }
        } else if (column != null && !table.columnIds().contains(column)) {
            probes.add(probe(ClockTables.rows(id), " AND n > " + column));
            probes.add(probe(ClockTables.cells(id), " AND col = " + column));
        }
    }

    private static String probe(String clock, String condition) {
        return "SELECT 1 FROM " + clock + " WHERE actor = ? AND version = ?" + condition + " LIMIT 1";
    }

    /** Returns the clock tables of unknown tables. */
    List<String> clocks() {
        return ClockTables.names(tables);
    }

    /** Returns whether the version has no such records. */
    boolean isNothingOf(long actor, long version) throws SQLException {
        for (String probe : probes) {
            if (statements.exists(probe, actor, version)) {
                return false;
            }
        }
        return true;
    }
}
