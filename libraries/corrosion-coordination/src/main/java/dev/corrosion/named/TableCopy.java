package dev.corrosion.named;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.internal.ModuleSql;
import dev.corrosion.internal.Sha256;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.WireNames;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Copies a table from the global database to a named one, and compares the two in the columns that both have. */
final class TableCopy {

    /** Selects the values that a node keeps beside a table, without the shares of increments, whose sums are in the table. */
    private static final String PARKED =
            " FROM __corrosion_parked p WHERE tbl = ? COLLATE NOCASE AND iif(cid = '-1', cl % 2 = 1, val IS NOT NULL)"
                    + " AND cid NOT GLOB 'corrosion+*'";

    private static final String IS_INCOMPLETE =
            "EXISTS (SELECT 1 FROM __corrosion_incomplete i WHERE i.tbl = p.tbl AND i.pk = p.pk)";

    /** Digest of a table without rows. */
    static final String EMPTY = "0";

    private static final int BATCH_ROWS = 500;
    private static final long BATCH_BYTES = 1 << 20;
    private static final int NUMBER_BYTES = 8;

    /** Keys for which the tombstones of a table are read once. */
    private static final int BATCH_KEYS = 5000;

    /** Once another node is done, its application changes and deletes rows, which a slower copy must not undo. */
    private static final String NOT_DONE =
            "NOT EXISTS (SELECT 1 FROM named_database_moves WHERE name = ? AND state = '" + TableMove.DONE + "')";

    private final NamedDatabase database;
    private final Corrosion global;
    private final Corrosion node;
    private final String table;
    private final WireNames renamedInGlobal;
    private final WireNames renamedInNode;
    private final List<String> key;
    private final List<String> columns;

    TableCopy(NamedDatabase database, Corrosion node, String table) {
        this.database = database;
        this.global = database.global();
        this.node = node;
        this.table = table;
        this.renamedInGlobal = readRenamed(global);
        this.renamedInNode = readRenamed(node);
        this.key = key(node);
        this.columns = columns(global).stream().filter(columns(node)::contains).toList();
    }

    static List<String> texts(Corrosion corrosion, String sql, Object... parameters) {
        return ModuleSql.query(corrosion, Statement.of(sql, parameters)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }

    static boolean hasRows(Corrosion corrosion, String table) {
        return hasRows(corrosion, table, PARKED);
    }

    /** Leaves out the incomplete rows, which SQL can neither read nor delete. */
    static boolean hasCompleteRows(Corrosion corrosion, String table) {
        return hasRows(corrosion, table, PARKED + " AND NOT " + IS_INCOMPLETE);
    }

    private static boolean hasRows(Corrosion corrosion, String table, String parked) {
        return !texts(corrosion, "SELECT 1" + parked + " LIMIT 1", table).isEmpty()
                || (!texts(corrosion, "SELECT 1 FROM pragma_table_info(?)", table)
                                .isEmpty()
                        && !texts(corrosion, "SELECT 1 FROM " + SqlNames.quote(table) + " LIMIT 1")
                                .isEmpty());
    }

    /** Returns the columns of which a node keeps values beside the table, since it lacks the column or refuses the row. */
    static List<String> hiddenColumns(Corrosion corrosion, String table) {
        return texts(
                corrosion,
                "SELECT DISTINCT iif(cid = '-1', 'the key', cid)" + PARKED + " AND NOT " + IS_INCOMPLETE
                        + " ORDER BY 1",
                table);
    }

    /** Returns the number of rows that a node does not show, since some of their values have not arrived. */
    static int incompleteRows(Corrosion corrosion, String table) {
        return Integer.parseInt(texts(corrosion, "SELECT count(DISTINCT pk)" + PARKED + " AND " + IS_INCOMPLETE, table)
                .get(0));
    }

    /** Returns the wire names of the columns, in the order that the digests of all releases have. */
    private List<String> columns(Corrosion corrosion) {
        return wireNames(corrosion, "SELECT name FROM pragma_table_info(?)").stream()
                .sorted(Comparator.comparing(name -> name.getBytes(StandardCharsets.UTF_8), Arrays::compareUnsigned))
                .toList();
    }

    private List<String> key(Corrosion corrosion) {
        return wireNames(corrosion, "SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk");
    }

    /** SQL's lower would also change letters whose case matters in a name. */
    private List<String> wireNames(Corrosion corrosion, String select) {
        return renamed(corrosion)
                .wire(texts(corrosion, select, table).stream()
                        .map(SqlNames::lower)
                        .toList());
    }

    /** Reads the names of the renamed columns in lower case. A table that is only kept has its wire names. */
    private WireNames readRenamed(Corrosion corrosion) {
        Map<String, String> names = new HashMap<>();
        WireNames.of(ModuleSql.query(corrosion, WireNames.query(table)))
                .asMap()
                .forEach((local, wire) -> names.put(SqlNames.lower(local), SqlNames.lower(wire)));
        return new WireNames(names);
    }

    private WireNames renamed(Corrosion corrosion) {
        return corrosion.equals(global) ? renamedInGlobal : renamedInNode;
    }

    private String name(Corrosion corrosion, String column) {
        return SqlNames.quote(renamed(corrosion).local(column));
    }

    private String names(Corrosion corrosion, List<String> columns) {
        return columns.stream().map(column -> name(corrosion, column)).collect(Collectors.joining(", "));
    }

    private static String parameters(List<String> columns) {
        return String.join(", ", Collections.nCopies(columns.size(), "?"));
    }

    private String whereKey(Corrosion corrosion, String operator) {
        return " WHERE (" + names(corrosion, key) + ") " + operator + " (" + parameters(key) + ")";
    }

    private String select(Corrosion corrosion) {
        return "SELECT " + names(corrosion, columns) + " FROM " + SqlNames.quote(table);
    }

    private List<@Nullable Object> keyOf(Row row) {
        List<@Nullable Object> values = new ArrayList<>();
        key.forEach(column -> values.add(row.get(columns.indexOf(column))));
        return values;
    }

    boolean hasSameKey() {
        return key.equals(key(global));
    }

    /** Refuses a table that has no place for all values of the global one. */
    void requireFit() {
        List<String> lost = columns(global).stream()
                .filter(column -> !columns.contains(column))
                .filter(column -> !texts(
                                global,
                                "SELECT 1 FROM " + SqlNames.quote(table) + " WHERE " + name(global, column)
                                        + " IS NOT NULL LIMIT 1")
                        .isEmpty())
                .toList();
        if (!lost.isEmpty() || !hasSameKey()) {
            throw misfit("has " + (lost.isEmpty() ? "the key " + key(global) : "values in the columns " + lost));
        }
    }

    private NamedDatabaseException misfit(String difference) {
        return database.refusal(
                "cannot take the rows of " + table + ", which in the global database " + difference,
                "Declare the table as it was, and change it in a later release. If the database " + database.name()
                        + " refuses that declaration, choose another name for it.");
    }

    /**
     * Copies rows without firing triggers.
     *
     * @param overwrites whether rows that the named database has are replaced
     * @param until the copying has no effect once the decision about this table is recorded
     */
    Mono<Void> copy(Predicate<Row> isWanted, boolean overwrites, String until) {
        String updates = columns.stream()
                .filter(column -> overwrites && !key.contains(column))
                .map(column -> name(node, column) + " = excluded." + name(node, column))
                .collect(Collectors.joining(", "));
        // Where the latest write wins, the copies must not count as later than what an application has written since.
        String insert = "INSERT INTO " + SqlNames.quote(table) + " (" + names(node, columns) + ") SELECT "
                + parameters(columns) + " WHERE corrosion_backdate() AND " + NOT_DONE + " ON CONFLICT DO "
                + (updates.isEmpty() ? "NOTHING" : "UPDATE SET " + updates);
        Cursor source = new Cursor(global);
        return Mono.defer(() ->
                        insert(insert, source.next().stream().filter(isWanted).toList(), until))
                .repeat(source::hasNext)
                .then();
    }

    private Mono<Void> insert(String sql, List<Row> rows, String until) {
        return Mono.defer(() -> write(sql, rows.stream().map(Row::values).toList(), until))
                .onErrorMap(
                        WriteException.class,
                        e -> String.valueOf(e.getMessage()).matches("(?is).*(constraint|mismatch|cannot store).*")
                                ? refused(rows, e)
                                : e);
    }

    /** A row may also break a CHECK that both tables have, since concurrent increments add up. */
    private NamedDatabaseException refused(List<Row> rows, WriteException failure) {
        int index = failure.statementIndex() - 1; // the first statement skips the triggers
        String row = index >= 0 && index < rows.size()
                ? " with the key " + Arrays.deepToString(keyOf(rows.get(index)).toArray())
                : "";
        return database.refusal(
                "cannot take the rows of " + table + ", which in the global database has a row" + row
                        + " that is refused here: " + failure.getMessage(),
                "Declare the table as it was, and change it in a later release. Correct the row if it breaks that declaration too. If the database "
                        + database.name() + " refuses that declaration, choose another name for it.");
    }

    private Mono<Void> write(String sql, List<List<@Nullable Object>> rows, String until) {
        List<Statement> statements = new ArrayList<>(List.of(SkipTriggers.STATEMENT));
        for (List<@Nullable Object> row : rows) {
            List<@Nullable Object> values = new ArrayList<>(row);
            values.add(until);
            statements.add(Statement.of(sql, values.toArray()));
        }
        return rows.isEmpty() ? Mono.empty() : database.write(node, statements);
    }

    /**
     * Compares the copy with its source, and emits the digest of the source. Rows may have been deleted on either side since they were
     * copied, as by expiry or after an interrupted move. Those that the source has deleted are deleted in the copy.
     */
    Mono<String> verify() {
        return Mono.defer(() -> {
            if (!hasRows(global, table) && !hasRows(node, table)) {
                return Mono.just(EMPTY); // even if their keys differ
            }
            requireFit();
            String digest = digest(global);
            if (digest.equals(digest(node))) {
                return Mono.just(digest);
            }
            for (Cursor source = new Cursor(global); source.hasNext(); ) {
                deletedIn(node, source);
            }
            Cursor copy = new Cursor(node);
            String delete = "DELETE FROM " + SqlNames.quote(table) + whereKey(node, "=") + " AND " + NOT_DONE;
            return Mono.defer(() -> write(delete, deletedIn(global, copy), table))
                    .repeat(copy::hasNext)
                    .then(Mono.just(digest));
        });
    }

    /** Returns the keys of the next rows that the other database has deleted. Fails if it differs in any other way. */
    private List<List<@Nullable Object>> deletedIn(Corrosion other, Cursor rows) {
        List<List<@Nullable Object>> absent = new ArrayList<>();
        while (rows.hasNext() && absent.size() < BATCH_KEYS) {
            for (Row row : rows.next()) {
                List<Row> found = find(other, row);
                if (found.isEmpty()) {
                    absent.add(keyOf(row));
                } else if (!isAmong(row, found)) {
                    throw differs();
                }
            }
        }
        Set<String> unexplained = new HashSet<>();
        for (List<@Nullable Object> values : absent) {
            Object[] asInView = values.stream()
                    .map(value -> value instanceof byte[] blob
                            ? HexFormat.of().withUpperCase().formatHex(blob)
                            : value)
                    .toArray();
            unexplained.addAll(texts(other, "SELECT json_array(" + parameters(key) + ")", asInView));
        }
        if (!unexplained.isEmpty()) {
            ModuleSql.forEachRow(
                    other,
                    Statement.of(
                            "SELECT pk FROM corrosion_changes WHERE \"table\" = ? COLLATE NOCASE AND cl % 2 = 0",
                            table),
                    tombstone -> unexplained.remove(String.valueOf(tombstone.get(0))));
        }
        if (!unexplained.isEmpty()) {
            throw differs();
        }
        return absent;
    }

    private List<Row> find(Corrosion other, Row row) {
        return ModuleSql.query(
                other,
                Statement.of(select(other) + whereKey(other, "="), keyOf(row).toArray()));
    }

    private static boolean isAmong(Row row, List<Row> rows) {
        return rows.stream()
                .anyMatch(other ->
                        Arrays.deepEquals(row.values().toArray(), other.values().toArray()));
    }

    NamedDatabaseException differs() {
        return database.refusal(
                "differs from the global one in " + table + " after its rows were copied",
                "Stop everything that writes to the table, declare it with its former types, and start again. If that fails,"
                        + " choose another name for the database.");
    }

    /** Returns whether the source has a row that the copy lacks, or has with other values. */
    boolean lacksRows() {
        for (Cursor source = new Cursor(global); source.hasNext(); ) {
            if (!source.next().stream().allMatch(row -> isAmong(row, find(node, row)))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the number of rows and their hash. Nodes of all versions compare it with the recorded one. */
    String digest(Corrosion corrosion) {
        MessageDigest digest = Sha256.newDigest();
        long rows = 0;
        for (Cursor cursor = new Cursor(corrosion); cursor.hasNext(); ) {
            for (Row row : cursor.next()) {
                rows++;
                for (Object value : row.values()) {
                    byte[] bytes = value instanceof byte[] blob
                            ? blob
                            : String.valueOf(value).getBytes(StandardCharsets.UTF_8);
                    String kind = value == null ? "" : value.getClass().getSimpleName();
                    digest.update((kind + bytes.length + ":").getBytes(StandardCharsets.UTF_8));
                    digest.update(bytes);
                }
            }
        }
        return rows == 0 ? EMPTY : rows + " " + HexFormat.of().formatHex(digest.digest());
    }

    /** Reads the table in the order of its key, in parts, so that neither a query nor a transaction gets too large. */
    private final class Cursor {

        private final Corrosion corrosion;
        private List<@Nullable Object> last = List.of();
        private int limit = BATCH_ROWS;
        private long bytes;
        private boolean hasNext = true;

        Cursor(Corrosion corrosion) {
            this.corrosion = corrosion;
        }

        boolean hasNext() {
            return hasNext;
        }

        List<Row> next() {
            List<Row> rows = new ArrayList<>();
            bytes = 0;
            String sql = select(corrosion) + (last.isEmpty() ? "" : whereKey(corrosion, ">")) + " ORDER BY "
                    + names(corrosion, key) + " LIMIT " + limit;
            ModuleSql.forEachRow(corrosion, Statement.of(sql, last.toArray()), row -> {
                if (bytes < BATCH_BYTES) {
                    rows.add(row);
                    row.values().forEach(value -> bytes += size(value));
                }
            });
            hasNext = rows.size() == limit || bytes >= BATCH_BYTES;
            if (hasNext) {
                last = keyOf(rows.get(rows.size() - 1));
                limit = Math.min(BATCH_ROWS, 2 * rows.size());
            }
            return rows;
        }

        private static long size(@Nullable Object value) {
            if (value instanceof byte[] blob) {
                return blob.length;
            }
            return value instanceof String text ? text.length() : NUMBER_BYTES;
        }
    }
}
