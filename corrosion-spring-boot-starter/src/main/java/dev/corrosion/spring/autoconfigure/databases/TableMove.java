package dev.corrosion.spring.autoconfigure.databases;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.TableUpdate;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.internal.Sha256;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Decides once for each table of a named database what becomes of the rows that the global database has under its name, and copies
 * them. The decisions are rows of the named database, so each holder that has them also has the rows that were copied before.
 */
final class TableMove {

    static final CorrosionOptions.SchemaSource SCHEMA = new CorrosionOptions.SchemaSource("corrosion-moves", """
            CREATE TABLE named_database_moves (
                name TEXT NOT NULL,
                state TEXT NOT NULL,
                digest TEXT,
                PRIMARY KEY (name, state)
            ) WITHOUT ROWID;
            """);

    private static final Logger log = LoggerFactory.getLogger(TableMove.class);

    /** What shared listeners have handled. Their instances, in {@code corrosion_listeners}, do not move. */
    private static final Set<String> MARKS = Set.of(
            "corrosion_deliveries", DeliveryTables.FAILED, "corrosion_listener_queries", "corrosion_scheduled_runs");

    private static final Set<String> NEVER_MOVED = Set.of("named_database_moves", "corrosion_listeners");
    private static final String COPYING = "copying";
    private static final String DONE = "done";
    private static final String EMPTY = "0";
    private static final int BATCH_ROWS = 500;
    private static final long BATCH_BYTES = 1 << 20;
    private static final int NUMBER_BYTES = 8;

    private final String database;
    private final Corrosion global;
    private final Corrosion node;

    TableMove(String database, Corrosion global, Corrosion node) {
        this.database = database;
        this.global = global;
        this.node = node;
    }

    /** Returns the tables of a schema about which nothing is decided yet. */
    List<String> undecided(List<CorrosionOptions.SchemaSource> schema) {
        Set<String> tables = new TreeSet<>();
        for (CorrosionOptions.SchemaSource source : schema) {
            List<SqlToken> tokens = SqlTokenizer.tokenize(source.sql());
            for (int i = 0; i + 4 < tokens.size(); i++) {
                if (tokens.get(i).is("TABLE")) {
                    int name = tokens.get(i + 1).is("IF") ? i + 4 : i + 1;
                    boolean qualified =
                            name + 2 < tokens.size() && tokens.get(name + 1).is(".");
                    tables.add(SqlNames.lower(
                            tokens.get(qualified ? name + 2 : name).name()));
                }
            }
        }
        tables.retainAll(tables(node));
        tables.removeAll(NEVER_MOVED);
        tables.removeAll(withState(DONE));
        return List.copyOf(tables);
    }

    private static Set<String> tables(Corrosion corrosion) {
        return corrosion.status().tables().stream().map(SqlNames::lower).collect(Collectors.toSet());
    }

    private Set<String> withState(String state) {
        return Set.copyOf(texts(node, "SELECT name FROM named_database_moves WHERE state = ?", state));
    }

    private static List<String> texts(Corrosion corrosion, String sql, Object... parameters) {
        return corrosion.query(Statement.of(sql, parameters)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    private static boolean hasRows(Corrosion corrosion, String table) {
        return !texts(corrosion, "SELECT 1 FROM " + SqlNames.quote(table) + " LIMIT 1")
                .isEmpty();
    }

    /**
     * Decides about tables. It may be interrupted and repeated, and several nodes may do it at the same time.
     *
     * @param isCutOff whether the global node has seed nodes, and has not got their data
     * @param beforeCopy waits until the former writers have stopped
     * @throws NamedDatabaseException if rows would be missing
     */
    void decide(List<String> tables, DatabaseProperties.ExistingTables wanted, boolean isCutOff, Runnable beforeCopy) {
        boolean moves = wanted == DatabaseProperties.ExistingTables.MOVE;
        Set<String> existing = tables(global);
        if (moves && tables.stream().anyMatch(existing::contains)) {
            beforeCopy.run();
        } else if (moves && isCutOff) {
            throw new NamedDatabaseException(
                    database,
                    "finds nothing to move, but the global node has not reached its cluster",
                    "Check corrosion.cluster.bootstrap, or remove corrosion.database.existing-tables if there is nothing to move.");
        }
        List<String> filled = tables.stream()
                .filter(table -> existing.contains(table) && hasRows(global, table))
                .toList();
        List<String> own =
                filled.stream().filter(table -> !MARKS.contains(table)).toList();
        if (wanted == DatabaseProperties.ExistingTables.REFUSE && !own.isEmpty()) {
            throw new NamedDatabaseException(
                    database,
                    "would begin without the rows that the global database has in " + own,
                    "Set corrosion.database.existing-tables=move to copy them, or ignore if they belong to another application.");
        }
        Map<String, String> digests = new HashMap<>();
        if (moves) {
            filled.stream().filter(table -> !MARKS.contains(table)).forEach(this::requireFit);
            filled.forEach(this::copy);
            tables.stream()
                    .filter(table -> existing.contains(table) && !MARKS.contains(table))
                    .forEach(table -> digests.put(table, own.contains(table) ? verify(table) : EMPTY));
        }
        node.write(tables.stream()
                .map(table -> record(table, DONE, digests.get(table)))
                .toArray(Statement[]::new));
    }

    private static Statement record(String table, String state, @Nullable String digest) {
        return Statement.of(
                "INSERT INTO named_database_moves VALUES (?, ?, ?) ON CONFLICT DO NOTHING", table, state, digest);
    }

    private static List<String> columns(Corrosion corrosion, String table) {
        return texts(corrosion, "SELECT lower(name) FROM pragma_table_info(?) ORDER BY 1", table);
    }

    private static List<String> key(Corrosion corrosion, String table) {
        return texts(corrosion, "SELECT lower(name) FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk", table);
    }

    private static String names(List<String> columns) {
        return columns.stream().map(SqlNames::quote).collect(Collectors.joining(", "));
    }

    private void requireFit(String table) {
        List<String> declared = columns(node, table);
        List<String> lost = columns(global, table).stream()
                .filter(column -> !declared.contains(column))
                .filter(column -> !texts(
                                global,
                                "SELECT 1 FROM " + SqlNames.quote(table) + " WHERE " + SqlNames.quote(column)
                                        + " IS NOT NULL LIMIT 1")
                        .isEmpty())
                .toList();
        if (!lost.isEmpty() || !key(global, table).equals(key(node, table))) {
            throw new NamedDatabaseException(
                    database,
                    "cannot take the rows of " + table + ", which has "
                            + (lost.isEmpty() ? "the key " + key(global, table) : "values in the columns " + lost)
                            + " in the global database",
                    "Declare the table as it was, and change it in a later release.");
        }
        // In this order, since another node may begin to copy at any time.
        if (hasRows(node, table)
                && !withState(COPYING).contains(table)
                && !withState(DONE).contains(table)) {
            throw new NamedDatabaseException(
                    database,
                    "already has rows in " + table + ", which a move could overwrite",
                    "Delete them, or set corrosion.database.existing-tables=ignore and import the rows that you need.");
        }
    }

    /** Returns the columns that the table has in both databases. */
    private List<String> shared(String table) {
        List<String> declared = columns(node, table);
        return columns(global, table).stream().filter(declared::contains).toList();
    }

    private void copy(String table) {
        node.write(record(table, COPYING, null));
        List<String> columns = shared(table);
        List<String> key = key(node, table);
        String updates = columns.stream()
                .filter(column -> !key.contains(column))
                .map(column -> SqlNames.quote(column) + " = excluded." + SqlNames.quote(column))
                .collect(Collectors.joining(", "));
        // Once another node is done, its application changes and deletes rows, which must not come back. Where the
        // latest
        // write wins, the copies must not count as later than such changes.
        String insert = "INSERT INTO " + SqlNames.quote(table) + " (" + names(columns) + ") SELECT "
                + String.join(", ", Collections.nCopies(columns.size(), "?"))
                + " WHERE corrosion_backdate() AND NOT EXISTS (SELECT 1 FROM named_database_moves WHERE name = ? AND state = '"
                + DONE + "')"
                + " ON CONFLICT DO " + (updates.isEmpty() ? "NOTHING" : "UPDATE SET " + updates);
        Set<String> foreign = MARKS.contains(table) && columns.contains("listener") ? foreignListeners() : Set.of();
        List<Statement> batch = new ArrayList<>();
        long[] bytes = {0};
        long rows = scan(global, table, columns, row -> {
            if (foreign.isEmpty() || !foreign.contains(String.valueOf(row.get(columns.indexOf("listener"))))) {
                List<@Nullable Object> values = new ArrayList<>(row.values());
                values.add(table);
                batch.add(Statement.of(insert, values.toArray()));
                row.values().forEach(value -> bytes[0] += size(value));
            }
            if (batch.size() == BATCH_ROWS || bytes[0] >= BATCH_BYTES) {
                write(batch);
                bytes[0] = 0;
            }
        });
        write(batch);
        log.info("Copied table {} from the global database to {}; it has {} rows there", table, database, rows);
    }

    private void write(List<Statement> batch) {
        if (!batch.isEmpty()) {
            node.write(batch.toArray(Statement[]::new));
            batch.clear();
        }
    }

    private static long size(@Nullable Object value) {
        if (value instanceof byte[] blob) {
            return blob.length;
        }
        return value instanceof String text ? text.length() : NUMBER_BYTES;
    }

    /** Reads a table in the order of its key, in parts, so that no query runs into its timeout. Returns the number of rows. */
    private long scan(Corrosion corrosion, String table, List<String> columns, Consumer<Row> action) {
        List<String> key = key(node, table);
        String select = "SELECT " + names(columns) + " FROM " + SqlNames.quote(table);
        String after =
                " WHERE (" + names(key) + ") > (" + String.join(", ", Collections.nCopies(key.size(), "?")) + ")";
        String order = " ORDER BY " + names(key) + " LIMIT " + BATCH_ROWS;
        List<@Nullable Object> last = new ArrayList<>();
        long[] rows = {0};
        long before;
        do {
            before = rows[0];
            corrosion.forEachRow(Statement.of(select + (last.isEmpty() ? "" : after) + order, last.toArray()), row -> {
                action.accept(row);
                rows[0]++;
                last.clear();
                key.forEach(column -> last.add(row.get(columns.indexOf(column))));
            });
        } while (rows[0] - before == BATCH_ROWS);
        return rows[0];
    }

    /** Returns the listeners of other applications: each of their queries needs a table that this database lacks. */
    private Set<String> foreignListeners() {
        Set<String> foreign = new HashSet<>();
        Set<String> own = new HashSet<>();
        Set<String> here = tables(node);
        Set<String> there = tables(global);
        for (Row row :
                global.query(Statement.of("SELECT listener, sql FROM corrosion_listener_queries WHERE query > 0"))) {
            List<String> read = SqlTokenizer.tokenize(String.valueOf(row.get(1))).stream()
                    .map(token -> SqlNames.lower(token.name()))
                    .filter(there::contains)
                    .toList();
            boolean isForeign = !read.isEmpty() && read.stream().noneMatch(here::contains) && !canRun(row);
            (isForeign ? foreign : own).add(String.valueOf(row.get(0)));
        }
        foreign.removeAll(own);
        return foreign;
    }

    /** A query of a view names no table of this database, and may have a column that is called like one of the other. */
    private boolean canRun(Row stored) {
        try {
            node.explain(Statement.of(String.valueOf(stored.get(1))));
            return true;
        } catch (CorrosionException e) {
            return !String.valueOf(e.getMessage()).contains("no such table");
        }
    }

    /** Compares the copy with its source, and returns their digest. */
    private String verify(String table) {
        String source = digest(global, table);
        if (!source.equals(digest(node, table)) && !withState(DONE).contains(table)) {
            throw new NamedDatabaseException(
                    database,
                    "differs from the global one in " + table + " after its rows were copied",
                    "Stop everything that writes to the table, declare it with its former types and without triggers that change"
                            + " rows, and start again. If rows were deleted meanwhile, remove the directory databases/"
                            + database
                            + " of all holders first.");
        }
        return source;
    }

    private String digest(Corrosion corrosion, String table) {
        MessageDigest digest = Sha256.newDigest();
        List<String> columns = shared(table);
        long rows = scan(corrosion, table, columns, row -> row.values().forEach(value -> {
            byte[] bytes =
                    value instanceof byte[] blob ? blob : String.valueOf(value).getBytes(StandardCharsets.UTF_8);
            String kind = value == null ? "" : value.getClass().getSimpleName();
            digest.update((kind + bytes.length + ":").getBytes(StandardCharsets.UTF_8));
            digest.update(bytes);
        }));
        return rows + " " + HexFormat.of().formatHex(digest.digest());
    }

    /** Emits the moved tables that were or are written in the global database after their move. Deleting all rows does not count. */
    Flux<String> writtenLater() {
        Set<String> existing = tables(global);
        return Flux.fromIterable(node.query(
                        Statement.of("SELECT name, digest FROM named_database_moves WHERE digest IS NOT NULL")))
                .filter(row -> existing.contains(String.valueOf(row.get(0))))
                .flatMap(
                        row -> {
                            String table = String.valueOf(row.get(0));
                            Mono<Boolean> differs = Mono.fromCallable(() -> hasRows(global, table)
                                            && (EMPTY.equals(row.get(1))
                                                    || !digest(global, table).equals(row.get(1))))
                                    .subscribeOn(Schedulers.boundedElastic());
                            Flux<Boolean> writes = global.updates(table)
                                    .concatMap(update -> update.type() == TableUpdate.Type.ANY
                                            ? differs
                                            : Mono.just(update.type() == TableUpdate.Type.UPSERT));
                            return Flux.merge(writes, differs)
                                    .filter(written -> written)
                                    .next()
                                    .map(written -> table);
                        },
                        Integer.MAX_VALUE);
    }
}
