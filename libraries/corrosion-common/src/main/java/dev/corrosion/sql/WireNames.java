package dev.corrosion.sql;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The first names of a table's renamed columns. Changes, clocks and declarations name a column by its <i>wire name</i>, and SQL by its
 * <i>local name</i>. Both are the same unless the column was renamed. Immutable.
 */
public final class WireNames {

    public static final WireNames NONE = new WireNames(Map.of());

    private static final String NAMES = "substr(m.name, length('renamed ' || t.id) + 2), substr(m.value, 2)";
    private static final String ENTRIES =
            " CROSS JOIN __corrosion_meta m WHERE m.name > 'renamed ' || t.id || ' ' AND m.name < 'renamed ' || t.id || '!'";

    /** Selects the table, the local name and the wire name of each renamed column in the database of a node. */
    public static final String OF_ALL = "SELECT t.name, " + NAMES + " FROM __corrosion_table t" + ENTRIES;

    /** Text of the {@link #query}. */
    public static final String OF_TABLE =
            "SELECT " + NAMES + " FROM __corrosion_table t" + ENTRIES + " AND t.name = ? COLLATE NOCASE";

    private final Map<String, String> byLocal = new HashMap<>();
    private final Map<String, String> byWire = new HashMap<>();

    /** Takes the wire names by local name. */
    public WireNames(Map<String, String> wireNames) {
        wireNames.forEach((local, wire) -> {
            if (!local.equals(wire)) {
                byLocal.put(local, wire);
                byWire.put(wire, local);
            }
        });
    }

    /** Returns the wire name of a column of the table. */
    public String wire(String local) {
        return byLocal.getOrDefault(local, local);
    }

    public List<String> wire(List<String> local) {
        return isEmpty() ? local : local.stream().map(this::wire).toList();
    }

    /** Returns the local name of a column of the table. */
    public String local(String wire) {
        return byWire.getOrDefault(wire, wire);
    }

    public List<String> local(List<String> wire) {
        return isEmpty() ? wire : wire.stream().map(this::local).toList();
    }

    public boolean isRenamed(String local) {
        return byLocal.containsKey(local);
    }

    public boolean isEmpty() {
        return byLocal.isEmpty();
    }

    /** Returns the wire names of the renamed columns, by their local names. */
    public Map<String, String> asMap() {
        return new TreeMap<>(byLocal);
    }

    /** Returns these names after a column has got another local name, or was added with a wire name. */
    public WireNames with(String local, String wire) {
        Map<String, String> all = asMap();
        all.values().remove(wire);
        all.put(local, wire);
        return new WireNames(all);
    }

    /** Reads the names of the replicated table with this number. */
    public static WireNames read(Connection connection, long table) throws SQLException {
        return of(PlainSql.list(
                connection, "SELECT " + NAMES + " FROM (SELECT ? AS id) t" + ENTRIES, PlainSql::row, table));
    }

    /** Reads the names of any table in any database. */
    public static WireNames read(Connection connection, String table) throws SQLException {
        return TableColumn.read(connection, "__corrosion_table").isEmpty()
                ? NONE
                : of(PlainSql.list(connection, OF_TABLE, PlainSql::row, table));
    }

    /** Returns a query of a table's names in the database of a node, for {@link #of}. */
    public static Statement query(String table) {
        return Statement.of(OF_TABLE, table);
    }

    public static WireNames of(List<Row> rows) {
        Map<String, String> names = new HashMap<>();
        rows.forEach(row -> names.put(String.valueOf(row.get(0)), String.valueOf(row.get(1))));
        return names.isEmpty() ? NONE : new WireNames(names);
    }

    /** Makes these the names of the replicated table with this number, inside the caller's transaction. */
    public void store(Connection connection, long table) throws SQLException {
        PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name GLOB ?", entry(table, "*"));
        for (Map.Entry<String, String> column : asMap().entrySet()) {
            // The prefix keeps SQLite from converting a name of digits.
            PlainSql.update(
                    connection,
                    "INSERT INTO __corrosion_meta VALUES (?, ?)",
                    entry(table, column.getKey()),
                    "=" + column.getValue());
        }
    }

    /** Returns the name of a renamed column's entry in {@code __corrosion_meta}. */
    public static String entry(long table, String local) {
        return "renamed " + table + " " + local;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof WireNames names && byLocal.equals(names.byLocal);
    }

    @Override
    public int hashCode() {
        return byLocal.hashCode();
    }

    @Override
    public String toString() {
        return asMap().toString();
    }
}
