package dev.corrosion.crdt.compare;

import dev.corrosion.crdt.RowState.Cell;
import dev.corrosion.crdt.TableReader;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.sql.WireNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Replicated table as it is compared between nodes: with the columns that both nodes have with the same declaration.
 * Values of a column are only comparable if both nodes convert input in the same way and use the same default for
 * existing rows.
 */
public final class ComparedTable {

    /** Column outside the key, with its wire name, its number in the clock and the hash of its declaration. */
    private record Column(String name, int id, long declared, TableReader.Column definition) {}

    private final long id;
    private final String name;
    private final List<String> key;
    private final long declaredKey;
    private final List<Column> columns;
    private final boolean partial;

    private ComparedTable(
            long id, String name, List<String> key, long declaredKey, List<Column> columns, boolean partial) {
        this.id = id;
        this.name = name;
        this.key = key;
        this.declaredKey = declaredKey;
        this.columns = columns;
        this.partial = partial;
    }

    /** Returns the table in this snapshot with all its columns, or null if it is not replicated. */
    public static @Nullable ComparedTable read(Connection connection, String name) throws SQLException {
        Long id = PlainSql.numberOrNull(connection, "SELECT id FROM __corrosion_table WHERE name = ?", name);
        List<TableReader.Column> declared = id == null ? List.of() : TableReader.columns(connection, name);
        if (id == null || declared.isEmpty()) {
            return null;
        }
        List<TableReader.Column> key = declared.stream()
                .filter(column -> column.declared().key() > 0)
                .sorted(Comparator.comparingInt(column -> column.declared().key()))
                .toList();
        WireNames wireNames = WireNames.read(connection, id);
        StringBuilder keyText = new StringBuilder();
        key.forEach(column -> keyText.append(wireNames.wire(column.name()))
                .append('\0')
                .append(column.affinity())
                .append('\0'));
        Map<String, Integer> ids = TableReader.knownNumbers(connection, id);
        List<Column> columns = new ArrayList<>();
        for (TableReader.Column column : declared) {
            String wire = wireNames.wire(column.name());
            Integer number = ids.get(wire);
            if (column.declared().key() == 0 && number != null) {
                String text = wire
                        + '\0'
                        + column.affinity()
                        + '\0'
                        + column.declared().defaultValue();
                columns.add(new Column(wire, number, hash(text), column));
            }
        }
        columns.sort(Comparator.comparing(Column::name));
        List<String> names = key.stream().map(TableReader.Column::name).toList();
        return new ComparedTable(id, name, names, hash(keyText.toString()), columns, false);
    }

    private static long hash(String text) {
        return Fingerprint.of(ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)))
                .high();
    }

    /** Returns the table restricted to these columns, as far as it has them. */
    public ComparedTable only(Collection<String> names) {
        TreeSet<String> wanted = new TreeSet<>(names);
        List<Column> some = columns.stream()
                .filter(column -> wanted.contains(column.name()))
                .toList();
        return new ComparedTable(id, name, key, declaredKey, some, true);
    }

    /** Returns a hash of the key, the compared columns, and whether those are all. */
    public long schema() {
        StringBuilder text = new StringBuilder().append(declaredKey).append(partial);
        columns.forEach(column -> text.append(' ').append(column.declared()));
        return hash(text.toString());
    }

    /** Returns a hash of the key columns. */
    public long keySchema() {
        return declaredKey;
    }

    /** Returns the compared columns with the hashes of their declarations. */
    public Map<String, Long> declarations() {
        Map<String, Long> declarations = new LinkedHashMap<>();
        columns.forEach(column -> declarations.put(column.name(), column.declared()));
        return declarations;
    }

    public String name() {
        return name;
    }

    /**
     * Returns whether the other node has other columns. Rows are then skipped unless one of the compared columns has a
     * record: the other node may not have the row if it knows nothing else about it.
     */
    boolean isPartial() {
        return partial;
    }

    long id() {
        return id;
    }

    List<String> key() {
        return key;
    }

    /** Returns the names that the {@link #columns} have in SQL. */
    List<String> localColumns() {
        return columns.stream().map(column -> column.definition().name()).toList();
    }

    /** Returns the wire names of the compared columns. */
    public List<String> columns() {
        return columns.stream().map(Column::name).toList();
    }

    /** Returns a cell as its column would hold it, converted by its affinity; without a written one, its default. */
    Cell converted(Connection connection, int index, @Nullable Cell written) throws SQLException {
        TableReader.Column column = columns.get(index).definition();
        // In a comparison with a CAST, SQLite converts the other side only if that loses nothing.
        String converted =
                switch (column.affinity()) {
                    case "BLOB" -> "v";
                    case "TEXT" -> "iif(typeof(v) = 'blob', v, CAST(v AS TEXT))";
                    case "REAL" -> "iif(CAST(v AS NUMERIC) = +v, CAST(v AS REAL), v)";
                    default ->
                        "CASE +v WHEN CAST(CAST(v AS NUMERIC) AS INTEGER) THEN CAST(CAST(v AS NUMERIC) AS INTEGER)"
                                + " WHEN CAST(v AS NUMERIC) THEN CAST(v AS NUMERIC) ELSE v END";
                };
        String declared = column.declared().hasLocalDefault()
                ? "NULL"
                : String.valueOf(column.declared().defaultValue());
        // SQLite takes a name after DEFAULT as a text.
        boolean isName = declared.matches("(?i)(?!(null|true|false|current_\\w+)$)[a-z_]\\w*");
        String value = written != null ? "?" : isName ? SqlNames.literal(declared) : "(" + declared + ")";
        try (PreparedStatement select =
                PlainSql.prepare(connection, "SELECT " + converted + " FROM (SELECT " + value + " AS v)")) {
            if (written != null) {
                SqlValues.bind(select, 1, written.value());
            }
            try (ResultSet row = select.executeQuery()) {
                row.next();
                return new Cell(
                        columns.get(index).name(), written == null ? null : written.stamp(), SqlValues.read(row, 1));
            }
        }
    }

    int columnId(int index) {
        return columns.get(index).id();
    }
}
