package dev.corrosion.cli.backup;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.cli.data.HiddenKeys;
import dev.corrosion.cli.data.TableShape;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.cli.support.Output;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.crdt.TableOptions;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.WireNames;
import dev.corrosion.store.sqlite.SqlErrors;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes rows of a backup that are missing now, or have changed, as new changes. They fire no triggers, and each is compared with
 * what the table has stored.
 */
final class RowRestore {

    private static final int BATCH = 500;

    /** Rows that are printed for people. */
    private static final int MAX_SHOWN = 50;

    private static final String TRIGGERS = "SELECT name FROM sqlite_schema WHERE type = 'trigger'"
            + " AND tbl_name = ? COLLATE NOCASE AND name NOT GLOB '__corrosion*'";

    private static final String DEFINITION =
            "SELECT sql FROM sqlite_schema WHERE type = 'table' AND name = ? COLLATE NOCASE";

    private final CorrosionClient client;
    private final Path backup;
    private final TableShape table;
    private final boolean overwrite;
    private final Output output;
    private final boolean hasTriggers;
    private boolean copiesExactly;
    private final TableOptions options;

    /** Each remark with the number of rows to which it applies. */
    private final Map<String, Long> remarks = new LinkedHashMap<>();

    private boolean mayReadSchema = true;
    private long restored;
    private long refused;
    private String firstRefusal = "";

    /**
     * A row of the backup.
     *
     * @param values by column; a column for which the backup has no value is missing
     */
    private record Saved(Map<Column, @Nullable Object> values, boolean hasExpired) {

        List<Column> columns() {
            return List.copyOf(values.keySet());
        }

        /** Returns the columns in which a row of the table has another value or type. */
        List<Column> differences(Row stored) {
            return columns().stream()
                    .filter(column -> !Objects.deepEquals(values.get(column), stored.get(column.name())))
                    .toList();
        }
    }

    /**
     * Prepares the restore.
     *
     * @param overwrite whether to restore rows that exist with other values
     * @throws CorrosionException if the database does not have the table
     */
    RowRestore(CorrosionClient client, Path backup, String table, boolean overwrite, Output output) {
        this.client = client;
        this.backup = backup;
        this.table = TableShape.read(client, table);
        this.overwrite = overwrite;
        this.output = output;
        if (this.table.key().isEmpty()) {
            throw BackupCheck.refusal(table + " is a view or has no primary key; 'corrosion tables' lists the tables");
        }
        this.hasTriggers = !querySchema(Statement.of(TRIGGERS, table)).isEmpty();
        this.options = querySchema(TableOptions.query(table)).stream()
                .map(row -> TableOptions.decode(Cells.csv(row.get(0))))
                .findFirst()
                .orElse(TableOptions.NONE);
    }

    /** A token for some tables may not read the schema. That of the backup is then the best guess. */
    private List<Row> querySchema(Statement query) {
        try {
            return mayReadSchema ? client.query(query) : DatabaseFile.query(backup, query);
        } catch (CorrosionException e) {
            if (!mayReadSchema || !isRestricted(e)) {
                throw e;
            }
            mayReadSchema = false;
            output.note(
                    "The token may not read the schema. Triggers that the table has got since the backup will fire");
            return querySchema(query);
        }
    }

    /**
     * Writes the rows, or only prints them.
     *
     * @param condition SQL that selects rows of the backup; null for all
     * @throws CorrosionException if not all were written
     */
    void run(@Nullable String condition, boolean dryRun) {
        DatabaseFile.open(backup, connection -> {
            BackupTable saved = new BackupTable(connection, table, wireNames());
            List<Column> columns = sharedColumns(saved);
            Consumer<Consumer<List<Saved>>> source = receiver -> read(connection, saved, columns, condition, receiver);
            if (dryRun) {
                Set<ByteBuffer> hidden =
                        HiddenKeys.of(client, table.name()).toStream().collect(Collectors.toSet());
                try (TrialTable trial = new TrialTable(table, hidden)) {
                    if (querySchema(Statement.of(DEFINITION, table.name())).stream()
                            .noneMatch(row -> trial.create(Cells.csv(row.get(0))))) {
                        output.note("The constraints of " + table.name()
                                + " cannot be checked here, so the node may refuse some of these rows");
                    }
                    preview(columns, source, trial);
                }
            } else {
                writeAll(source);
                output.printForPrograms(List.of("table", "restored", "refused"), table.name(), restored, refused);
            }
        });
        remarks.forEach((remark, rows) -> output.note(rows(rows) + ": " + remark));
        if (refused > 0 && dryRun) {
            output.note(count() + " would be restored, and " + refused
                    + " refused. Restore these on a node whose table takes them");
            return;
        } else if (refused > 0) {
            throw new CorrosionException("the restore is incomplete: " + count() + " restored, and " + refused
                    + " refused, the first with " + firstRefusal + ". Repeat the command on a node whose table takes"
                    + " these rows, or leave them out with --where; --dry-run lists them");
        }
        output.note(count() + (dryRun ? " would be restored" : " restored"));
    }

    /** A node that knows no renamed columns refuses the query to a token for some tables. */
    private WireNames wireNames() {
        try {
            return WireNames.of(client.query(WireNames.query(table.name())));
        } catch (CorrosionException e) {
            if (!isRestricted(e)) {
                throw e;
            }
            return WireNames.NONE;
        }
    }

    private static boolean isRestricted(CorrosionException refusal) {
        return String.valueOf(refusal.getMessage()).contains("is restricted to some tables");
    }

    /** Returns the columns that can be restored, and names the others. */
    private List<Column> sharedColumns(BackupTable saved) {
        List<Column> columns = table.columns().stream()
                .filter(column -> saved.indexOf(column.name()) >= 0)
                .toList();
        for (Column column : table.key()) {
            if (!columns.contains(column)) {
                throw BackupCheck.refusal("the backup lacks the key column " + column.name() + " of " + table.name()
                        + ". Read its rows with 'corrosion query --file', and import them with a key");
            }
        }
        for (String name : saved.storedColumns()) {
            if (columns.stream().noneMatch(column -> SqlNames.same(column.name(), name))) {
                output.note(
                        "The column " + name + " of the backup is left out: the table does not have it, or computes it."
                                + " To get its values, restore with --overwrite on a node that declares it");
            }
        }
        if (saved.withOtherKey() > 0) {
            remarks.put(
                    "left out, since another application wrote the table with other key columns", saved.withOtherKey());
        }
        return columns;
    }

    /** Passes on the rows that are to be written, in parts. */
    private void read(
            Connection connection,
            BackupTable saved,
            List<Column> columns,
            @Nullable String condition,
            Consumer<List<Saved>> receiver) {
        String select = saved.select(TableShape.names(columns) + ", " + hasExpired(saved), condition);
        int[] places = columns.stream()
                .mapToInt(column -> saved.indexOf(column.name()))
                .toArray();
        DatabaseFile.read(backup, connection, Statement.of(select), BATCH, rows -> {
            List<Saved> part = new ArrayList<>();
            for (Row row : rows) {
                String present = Cells.csv(row.get(columns.size() + 1));
                Map<Column, @Nullable Object> values = new LinkedHashMap<>();
                for (int i = 0; i < columns.size(); i++) {
                    if (present.charAt(places[i]) == '1') {
                        values.put(columns.get(i), row.get(i));
                    }
                }
                part.add(new Saved(values, Objects.equals(row.get(columns.size()), 1L)));
            }
            receiver.accept(wanted(part));
        });
    }

    /** Returns SQL for whether the node would delete a row again at once, which would fire triggers and call listeners. */
    private String hasExpired(BackupTable saved) {
        boolean hasTime = table.all().stream()
                .anyMatch(column ->
                        SqlNames.quote(column.name()).equals(options.expiresAt()) && saved.indexOf(column.name()) >= 0);
        return hasTime
                ? options.expiry() + " < "
                        + client.query(Statement.of("SELECT unixepoch()"))
                                .get(0)
                                .get(0)
                : "false";
    }

    /** Returns the rows that are missing in the database, and those with other values if they are wanted. */
    private List<Saved> wanted(List<Saved> rows) {
        Map<Integer, Row> present = present(rows);
        List<Saved> wanted = new ArrayList<>();
        for (int i = 0; i < rows.size(); i++) {
            Saved row = rows.get(i);
            Row now = present.get(i);
            if (now != null && (!overwrite || row.differences(now).stream().allMatch(Column::isKey))) {
                continue;
            }
            if (row.hasExpired()) {
                remark("expired and left out. To restore expired rows, remove the option expires-at first");
            } else {
                wanted.add(row);
            }
        }
        return wanted;
    }

    /** Returns the rows of the table by the index of the row with the same key. SQLite compares the keys, since it may convert them. */
    private Map<Integer, Row> present(List<Saved> rows) {
        if (rows.isEmpty()) {
            return Map.of();
        }
        List<Column> key = table.key();
        List<@Nullable Object> values = new ArrayList<>();
        rows.forEach(row -> key.forEach(column -> values.add(row.values().get(column))));
        String keys = IntStream.range(0, rows.size())
                .mapToObj(i -> "(" + i + ", ?".repeat(key.size()) + ")")
                .collect(Collectors.joining(", "));
        String same = IntStream.range(0, key.size())
                .mapToObj(i -> "t." + SqlNames.quote(key.get(i).name()) + " = +k.column" + (i + 2))
                .collect(Collectors.joining(" AND "));
        String select = "SELECT k.column1 AS __corrosion_index" + (overwrite ? ", t.*" : "") + " FROM (VALUES " + keys
                + ") k CROSS JOIN " + SqlNames.quote(table.name()) + " t ON " + same;
        Map<Integer, Row> present = new HashMap<>();
        client.query(Statement.of(select, values.toArray()))
                .forEach(row -> present.put((int) row.getLong("__corrosion_index"), row));
        return present;
    }

    private void preview(List<Column> columns, Consumer<Consumer<List<Saved>>> source, TrialTable trial) {
        long shown = output.isForPeople() ? MAX_SHOWN : Long.MAX_VALUE;
        List<String> names = columns.stream().map(Column::name).toList();
        output.printResult(printer -> source.accept(rows -> {
            for (Saved row : rows) {
                String refusal = trial.refusal(row.values());
                if (refusal != null) {
                    if (++refused <= shown) {
                        output.note("Would be refused: " + describe(row, refusal));
                    }
                    continue;
                }
                count(row);
                if (restored <= shown) {
                    printer.accept(Row.of(
                            names, columns.stream().map(row.values()::get).toArray()));
                }
            }
        }));
        if (restored == 0 && !output.isForPeople()) {
            output.print(names, List.of()); // the header
        } else if (restored > shown) {
            output.note("These are the first " + shown + " rows; --csv or --json prints all");
        }
    }

    private void writeAll(Consumer<Consumer<List<Saved>>> source) {
        try {
            client.write(SkipTriggers.STATEMENT);
            copiesExactly = true;
        } catch (CorrosionException e) {
            // Without triggers, a limited token may restore too. The comparison reports what the table rounds.
            if (hasTriggers) {
                throw BackupCheck.refusal("the triggers of " + table.name() + " must not fire for restored rows. Use a"
                        + " node of this version, and a token with the scopes read and write for all tables. The node"
                        + " answered: " + e.getMessage());
            }
        }
        try {
            source.accept(this::write);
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

    /** Writes rows in one transaction, or one by one if the table refuses any, so that this costs no other row. */
    private void write(List<Saved> rows) {
        if (rows.isEmpty()) {
            return;
        }
        List<Statement> statements = new ArrayList<>(copiesExactly ? List.of(SkipTriggers.STATEMENT) : List.of());
        int first = statements.size();
        rows.forEach(row -> statements.add(statement(row)));
        try {
            List<List<Row>> stored =
                    client.write(statements.toArray(Statement[]::new)).returned();
            for (int i = 0; i < rows.size(); i++) {
                compare(rows.get(i), stored.get(first + i));
            }
        } catch (WriteException e) {
            if (!(e.getCause() instanceof SQLException cause) || !SqlErrors.isCausedByRow(cause)) {
                throw e;
            } else if (rows.size() == 1) {
                refuse(rows.get(0), SqlErrors.reason(cause));
            } else {
                rows.forEach(row -> write(List.of(row)));
            }
        }
    }

    /** Where the latest write wins, old values must not beat those that this node has not received yet, unless that is wanted. */
    private Statement statement(Saved row) {
        List<Column> columns = row.columns();
        String insert = overwrite ? table.upsert(columns) : table.insertMissing(columns, options.latestWriteWins());
        return Statement.of(
                insert + " RETURNING " + TableShape.names(columns),
                row.values().values().toArray());
    }

    private void compare(Saved row, List<Row> stored) {
        if (stored.isEmpty()) {
            refuse(row, "another row has got its key, or an ON CONFLICT clause of the table ignores it");
            return;
        }
        count(row);
        for (Column column : row.differences(stored.get(0))) {
            remark("the value of " + column.name() + " differs from the backup, since the table has converted it");
        }
    }

    private void count(Saved row) {
        restored++;
        for (Column column : table.columns()) {
            if (!row.values().containsKey(column)) {
                remark("the backup has no value of " + column.name() + ". A new row gets the default, and an existing"
                        + " one keeps its value");
            }
        }
    }

    private void refuse(Saved row, String reason) {
        if (refused++ == 0) {
            firstRefusal = describe(row, reason);
        }
    }

    private String describe(Saved row, String reason) {
        return table.key().stream()
                        .map(column ->
                                column.name() + " = " + Cells.text(row.values().get(column)))
                        .collect(Collectors.joining(", "))
                + " (" + reason + ")";
    }

    private void remark(String remark) {
        remarks.merge(remark, 1L, Long::sum);
    }

    private String count() {
        return rows(restored) + " of " + table.name();
    }

    private static String rows(long number) {
        return number == 1 ? "1 row" : number + " rows";
    }
}
