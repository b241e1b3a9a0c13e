package dev.corrosion.cli.data;

import static dev.corrosion.sql.SqlNames.quote;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TextFile;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.UncheckedWrites;
import java.text.Normalizer;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Columns of a table.
 *
 * @param name name of the table
 * @param all its columns, including generated ones
 */
public record TableShape(String name, List<Column> all) {

    /**
     * Column of a table.
     *
     * @param keyPosition its place in the primary key, from 1; 0 if it has none
     */
    public record Column(
            String name,
            ColumnKind kind,
            Affinity affinity,
            long keyPosition,
            boolean isNullable,
            boolean isGenerated) {

        private static Column of(Row row) {
            return new Column(
                    Cells.csv(row.get("name")),
                    ColumnKind.of(Cells.csv(row.get("type"))),
                    Affinity.of(Cells.csv(row.get("type")), true),
                    row.getLong("pk"),
                    row.getLong("notnull") == 0 && row.getLong("pk") == 0,
                    row.getLong("hidden") > 1);
        }

        public boolean isKey() {
            return keyPosition > 0;
        }
    }

    /** Reads the columns; throws a {@link CorrosionException} if the table does not exist. */
    public static TableShape read(CorrosionClient client, String table) {
        List<Row> rows = client.query(Statement.of(ReadAccess.COLUMNS, table));
        if (rows.isEmpty()) {
            throw new CorrosionException("there is no table " + table + "; 'corrosion tables' lists them");
        }
        return new TableShape(
                table,
                rows.stream()
                        .filter(row -> row.getLong("hidden") != 1)
                        .map(Column::of)
                        .toList());
    }

    /** Returns the columns that can be written. */
    public List<Column> columns() {
        return all.stream().filter(column -> !column.isGenerated()).toList();
    }

    /** Returns the columns of the primary key in its order; none for a view. */
    public List<Column> key() {
        return all.stream()
                .filter(Column::isKey)
                .sorted(Comparator.comparingLong(Column::keyPosition))
                .toList();
    }

    /** Finds a column by its exact name, or the only one that differs in case, outer spaces or the form of accents. */
    Optional<Column> find(String column) {
        for (Column known : all) {
            if (known.name().equals(column)) {
                return Optional.of(known);
            }
        }
        String wanted = plain(column);
        List<Column> similar = all.stream()
                .filter(known -> plain(known.name()).equalsIgnoreCase(wanted))
                .toList();
        return similar.size() == 1 ? Optional.of(similar.get(0)) : Optional.empty();
    }

    private static String plain(String name) {
        return Normalizer.normalize(TextFile.strip(name), Normalizer.Form.NFC);
    }

    /** Lists the columns for a message. */
    String describe() {
        return columns().stream().map(Column::name).collect(Collectors.joining(", "));
    }

    /**
     * Returns a statement that inserts a row unless there is one with the same key.
     *
     * @param backdated whether the row counts as an old one in a table where the latest write wins
     */
    public String insertMissing(List<Column> given, boolean backdated) {
        String first = backdated ? "iif(corrosion_backdate(), ?, NULL)" : "?";
        return insert(given, "(" + first + ", ?".repeat(given.size() - 1) + ")") + " DO NOTHING";
    }

    /** Returns a statement that inserts a row, or updates these columns of the row with the same key. */
    public String upsert(List<Column> given) {
        return upsert(given, 1);
    }

    String upsert(List<Column> given, int rows) {
        String updates = given.stream()
                .filter(column -> !column.isKey())
                .map(column -> quote(column.name()) + " = excluded." + quote(column.name()))
                .collect(Collectors.joining(", "));
        return insert(given, String.join(", ", Collections.nCopies(rows, parameters(given)))) + " DO "
                + (updates.isEmpty() ? "NOTHING" : "UPDATE SET " + updates);
    }

    /** Tables and their rows are copied in any order, so a row may come before its parent. */
    private String insert(List<Column> given, String values) {
        return UncheckedWrites.mark("INSERT INTO " + quote(name) + " (" + names(given) + ") VALUES " + values
                + " ON CONFLICT (" + names(key()) + ")");
    }

    /** Returns a parameter for each column, in parentheses. */
    static String parameters(List<Column> columns) {
        return "(" + String.join(", ", Collections.nCopies(columns.size(), "?")) + ")";
    }

    /** Returns the names for SQL. */
    public static String names(List<Column> columns) {
        return columns.stream().map(column -> quote(column.name())).collect(Collectors.joining(", "));
    }
}
