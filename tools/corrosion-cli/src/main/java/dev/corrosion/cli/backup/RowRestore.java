package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.data.TableShape;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.cli.support.Output;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Writes rows of a backup that are missing now, or have changed, as new changes. */
final class RowRestore {

    private static final int BATCH = 500;

    /** Rows that are printed for people. */
    private static final int MAX_SHOWN = 50;

    /** First tokens of the operators that compare. */
    private static final List<String> COMPARISONS =
            List.of("=", "<", ">", "!", "IS", "IN", "NOT", "LIKE", "GLOB", "BETWEEN");

    private final CorrosionClient client;
    private final Path backup;
    private final TableShape table;
    private final boolean overwrite;
    private final List<TableShape.Column> columns;
    private final Statement query;

    /** Columns that only the backup has. */
    private final List<String> dropped;

    private long restored;

    /**
     * Prepares the restore.
     *
     * @param condition SQL that selects rows of the backup; null for all
     * @param overwrite whether to restore rows that exist with other values
     * @throws CorrosionException if the backup or the database does not have the table
     */
    RowRestore(CorrosionClient client, Path backup, String table, @Nullable String condition, boolean overwrite) {
        this.client = client;
        this.backup = backup;
        this.table = TableShape.read(client, table);
        this.overwrite = overwrite;
        if (this.table.key().isEmpty()) {
            throw BackupCheck.refusal(table + " is a view or has no primary key; 'corrosion tables' lists the tables");
        }
        List<String> present =
                DatabaseFile.query(backup, Statement.of("SELECT name FROM pragma_table_info(?)", this.table.name()))
                        .stream()
                        .map(row -> Cells.text(row.values().get(0)))
                        .toList();
        if (present.isEmpty()) {
            throw new CorrosionException("the backup " + backup + " has no table " + table);
        }
        this.columns = this.table.columns().stream()
                .filter(column -> present.stream().anyMatch(column.name()::equalsIgnoreCase))
                .toList();
        for (TableShape.Column column : this.table.columns()) {
            if (column.isKey() && !columns.contains(column)) {
                throw BackupCheck.refusal("the backup lacks the key column " + column.name() + " of " + table);
            }
        }
        this.dropped = present.stream()
                .filter(name ->
                        columns.stream().noneMatch(column -> column.name().equalsIgnoreCase(name)))
                .toList();
        this.query = Statement.of("SELECT " + TableShape.names(columns) + " FROM " + SqlNames.quote(this.table.name())
                + (condition == null ? "" : " WHERE (" + strict(condition) + "\n)"));
    }

    /**
     * SQLite takes a parameter for NULL, and a misspelt name in double quotes for a text, so that the condition may match all rows.
     * Names before a comparison get back quotes, which never mean a text.
     */
    private static String strict(String condition) {
        StringBuilder result = new StringBuilder(condition);
        List<SqlToken> tokens = SqlTokenizer.tokenize(condition);
        for (int i = tokens.size() - 1; i >= 0; i--) {
            SqlToken token = tokens.get(i);
            if (token.kind() == SqlToken.Kind.PARAMETER) {
                throw BackupCheck.refusal("--where has the parameter " + token.text() + "; write its value instead");
            }
            if (token.kind() == SqlToken.Kind.QUOTED
                    && i + 1 < tokens.size()
                    && COMPARISONS.stream().anyMatch(tokens.get(i + 1)::is)) {
                result.replace(token.start(), token.end(), SqlNames.backQuote(token.name()));
            }
        }
        return result.toString();
    }

    /** Writes the rows, or only prints them. */
    void run(Output output, boolean dryRun) {
        for (String column : dropped) {
            output.err()
                    .println("The column " + Terminal.printable(column)
                            + " of the backup is left out: the table does not have it");
        }
        if (dryRun) {
            preview(output);
        } else {
            writeAll();
        }
        output.err().println(count() + (dryRun ? " would be restored" : " restored"));
    }

    private String count() {
        return (restored == 1 ? "1 row of " : restored + " rows of ") + table.name();
    }

    private void preview(Output output) {
        long shown = output.isForPeople() ? MAX_SHOWN : Long.MAX_VALUE;
        output.printResult(printer -> DatabaseFile.read(backup, query, BATCH, rows -> {
            for (Row row : different(rows)) {
                if (++restored <= shown) {
                    printer.accept(row);
                }
            }
        }));
        if (restored == 0 && !output.isForPeople()) {
            output.print(columns.stream().map(TableShape.Column::name).toList(), List.of()); // the header
        } else if (restored > shown) {
            output.err().println("These are the first " + shown + " rows; --csv or --json prints all");
        }
    }

    private void writeAll() {
        try {
            DatabaseFile.read(backup, query, BATCH, rows -> {
                List<Row> different = different(rows);
                if (!different.isEmpty()) {
                    restored += write(different);
                }
            });
        } catch (CorrosionException e) {
            if (restored == 0) {
                throw e;
            }
            throw new CorrosionException(
                    "the restore is incomplete, and stopped after " + count() + ": " + e.getMessage()
                            + ". Remove the cause and repeat the command to write the rest",
                    e);
        }
    }

    /** Returns the rows that are missing in the database, and those with other values if they are wanted. */
    private List<Row> different(List<Row> rows) {
        if (rows.isEmpty()) {
            return List.of();
        }
        List<TableShape.Column> keys =
                columns.stream().filter(TableShape.Column::isKey).toList();
        String tuple = "(" + String.join(", ", Collections.nCopies(keys.size(), "?")) + ")";
        Object[] values = rows.stream().flatMap(row -> key(row).stream()).toArray();
        Map<List<@Nullable Object>, Row> present = new HashMap<>();
        client.query(Statement.of(
                        "SELECT " + TableShape.names(columns) + " FROM " + SqlNames.quote(table.name()) + " WHERE ("
                                + TableShape.names(keys) + ") IN (VALUES "
                                + String.join(", ", Collections.nCopies(rows.size(), tuple)) + ")",
                        values))
                .forEach(row -> present.put(comparable(key(row)), row));
        return rows.stream()
                .filter(row -> {
                    Row now = present.get(comparable(key(row)));
                    return now == null
                            || (overwrite && !comparable(now.values()).equals(comparable(row.values())));
                })
                .toList();
    }

    private List<@Nullable Object> key(Row row) {
        List<@Nullable Object> key = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).isKey()) {
                key.add(row.values().get(i));
            }
        }
        return key;
    }

    private static List<@Nullable Object> comparable(List<@Nullable Object> values) {
        List<@Nullable Object> comparable = new ArrayList<>();
        values.forEach(value -> comparable.add(value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value));
        return comparable;
    }

    private long write(List<Row> rows) {
        String sql = overwrite ? table.upsert(columns) : table.insertMissing(columns);
        return client.write(rows.stream()
                        .map(row -> Statement.of(sql, row.values().toArray()))
                        .toArray(Statement[]::new))
                .rowsAffected();
    }
}
