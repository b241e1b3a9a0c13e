package dev.corrosion.crdt;

import dev.corrosion.CorrosionException;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.TableColumn;
import dev.corrosion.sql.WireNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Reads the structure of a table from SQLite, and assigns numbers to its columns. */
public final class TableReader {

    /**
     * Affinities with which equal numbers may have different types. INTEGER and NUMERIC convert an integral real to an
     * integer, but not -2^63.
     */
    private static final Set<String> MIXED = Set.of("BLOB", "INTEGER", "NUMERIC");

    private TableReader() {}

    /** A column as declared, with the properties that also depend on the options of its table. */
    public record Column(TableColumn declared, String affinity, boolean mayBeRowid) {

        public String name() {
            return declared.name();
        }
    }

    /**
     * Reads the current structure of a table. New columns get a number; the numbers of dropped columns are removed, and
     * with them their records.
     */
    public static ReplicatedTable read(Connection connection, long id, String table) throws SQLException {
        return read(connection, id, table, columns(connection, table), TableOptions.read(connection));
    }

    /** Reads a table whose columns and options are already known. */
    public static ReplicatedTable read(
            Connection connection, long id, String table, List<Column> declared, Map<String, TableOptions> options)
            throws SQLException {
        TreeMap<Integer, String> key = new TreeMap<>();
        List<String> nullable = new ArrayList<>();
        List<String> columns = new ArrayList<>();
        Set<String> untyped = new HashSet<>();
        List<String> required = new ArrayList<>();
        List<String> localDefaults = new ArrayList<>();
        boolean rowid = false;
        for (Column column : declared) {
            if (MIXED.contains(column.affinity())) {
                untyped.add(column.name());
            }
            if (column.declared().key() == 0) {
                columns.add(column.name());
                if (column.declared().isRequired()) {
                    required.add(column.name());
                } else if (column.declared().hasLocalDefault()) {
                    localDefaults.add(column.name());
                }
                continue;
            }
            key.put(column.declared().key(), column.name());
            rowid = column.mayBeRowid();
            if (!column.declared().notNull()) {
                nullable.add(column.name());
            }
        }
        if (key.isEmpty()) {
            throw new CorrosionException(
                    "the table " + table + " cannot be replicated: there is no such table, or it has no primary key");
        }
        WireNames names = WireNames.read(connection, id);
        List<Integer> ids = numbers(connection, id, names.wire(columns));
        return new ReplicatedTable(
                id,
                table,
                List.copyOf(key.values()),
                nullable,
                columns,
                ids,
                untyped,
                required,
                localDefaults,
                rowid && key.size() == 1,
                options.getOrDefault(table, TableOptions.NONE),
                names);
    }

    /** Returns the affinities of the key columns, in order. */
    public static List<String> keyAffinities(Connection connection, ReplicatedTable table) throws SQLException {
        Map<String, String> affinities = new HashMap<>();
        columns(connection, table.name()).forEach(column -> affinities.put(column.name(), column.affinity()));
        return table.key().stream().map(affinities::get).toList();
    }

    /** Returns the columns in order, without generated ones; empty if the table does not exist. */
    public static List<Column> columns(Connection connection, String table) throws SQLException {
        List<TableColumn> declared = TableColumn.read(connection, table);
        boolean strict = TableColumn.hasStrictAny(connection, table, declared);
        boolean hasRowid = !TableColumn.isWithoutRowid(connection, table);
        return declared.stream()
                .filter(column -> column.kind() == TableColumn.Kind.ORDINARY)
                .map(column -> new Column(
                        column,
                        Affinity.of(column.type(), strict).name(),
                        hasRowid && column.type().equalsIgnoreCase("INTEGER")))
                .toList();
    }

    /** Returns the numbers that the columns of a table have been given, by wire name. */
    public static Map<String, Integer> knownNumbers(Connection connection, long table) throws SQLException {
        Map<String, Integer> known = new HashMap<>();
        String select = "SELECT name, id FROM __corrosion_column WHERE tbl = ? AND name IS NOT NULL";
        PlainSql.forEach(connection, select, row -> known.put(row.getString(1), row.getInt(2)), table);
        return known;
    }

    private static List<Integer> numbers(Connection connection, long table, List<String> columns) throws SQLException {
        Map<String, Integer> known = knownNumbers(connection, table);
        int next = (int) PlainSql.number(connection, "SELECT max(id) + 1 FROM __corrosion_column WHERE tbl = ?", table);
        List<Integer> ids = new ArrayList<>();
        for (String column : columns) {
            Integer id = known.remove(column);
            if (id == null) {
                id = next++;
                String insert = "INSERT INTO __corrosion_column (name, tbl, id) VALUES (?, ?, ?)";
                PlainSql.update(connection, insert, column, table, id);
            }
            ids.add(id);
        }
        for (int gone : known.values()) {
            // The number stays reserved, because records may use it.
            PlainSql.update(
                    connection, "UPDATE __corrosion_column SET name = NULL WHERE tbl = ? AND id = ?", table, gone);
        }
        return ids;
    }
}
