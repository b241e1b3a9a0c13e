package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The view {@code corrosion_changes} with all surviving changes, for people and tools. Written in plain SQL, so that
 * any program that opens the file can read it. The key is a JSON array of its values, with BLOBs as hexadecimal text;
 * the site is the hexadecimal id of the actor.
 *
 * <p>Every connection keeps the parsed view in memory, so a table's term only joins its records, and all else is said
 * once. SQLite needs native stack for each term of a compound SELECT, so the terms form a tree.
 */
final class ChangesView {

    static final String NAME = "corrosion_changes";

    /** Start of the names of the views that take a part of the tree if one statement would be too long. */
    private static final String PART = InternalTables.PREFIX + "changes_";

    private static final int BRANCHES = 8;

    /** Characters that surely fit into one statement. */
    private static final int MAX_LENGTH = 1_300_000;

    /** Length of a branch in characters from which it is a view of its own, if the whole is too long. */
    private static final int MAX_BRANCH = 150_000;

    /** Names for the columns of a term that follow the key of the row table, and that of the cell table. */
    private static final List<String> ROW =
            List.of("cl", "n", "cv", "actor", "version", "seq", "ts", "tbl", "id", "cid");

    private static final List<String> CELL = List.of("col", "ccv", "cactor", "cversion", "cseq", "cts");

    private static final String HEAD =
            "CREATE VIEW " + NAME + " (\"table\", pk, cid, val, col_version, db_version, site_id, cl, seq, ts) AS ";

    private ChangesView() {}

    static void drop(Connection connection) throws SQLException {
        for (String view : present(connection).keySet()) {
            PlainSql.execute(connection, "DROP VIEW " + SqlNames.quote(view));
        }
    }

    /** Creates or replaces the view. */
    static void create(Connection connection, Collection<ReplicatedTable> tables) throws SQLException {
        // An earlier release cannot drop a column that a part names, so parts are the last resort.
        Map<String, String> views = views(tables, Integer.MAX_VALUE);
        if (views.values().stream().anyMatch(sql -> sql.length() > MAX_LENGTH)) {
            views = views(tables, MAX_BRANCH);
        }
        if (!views.equals(present(connection))) {
            drop(connection);
            PlainSql.execute(connection, views.values());
        }
    }

    private static Map<String, String> present(Connection connection) throws SQLException {
        Map<String, String> views = new LinkedHashMap<>();
        PlainSql.forEach(
                connection,
                "SELECT name, sql FROM sqlite_schema WHERE type = 'view' AND (name = ? OR name GLOB ?)",
                row -> views.put(row.getString(1), row.getString(2)),
                NAME,
                PART + "*");
        return views;
    }

    private static Map<String, String> views(Collection<ReplicatedTable> tables, int maxBranch) {
        Map<String, String> views = new LinkedHashMap<>();
        Map<Integer, List<String>> byKey = new TreeMap<>();
        tables.forEach(table -> byKey.computeIfAbsent(table.key().size(), parts -> new ArrayList<>())
                .add(term(table)));
        List<String> changes = new ArrayList<>();
        byKey.forEach((parts, terms) -> changes.add(changes(parts, terms, maxBranch, views)));
        String all = changes.size() == 1
                ? changes.get(0)
                : tree(changes, "SELECT NULL" + ", NULL".repeat(9), true, maxBranch, views);
        views.put(NAME, HEAD + all);
        return views;
    }

    /** Returns the changes of tables whose keys have the same number of columns. */
    private static String changes(int parts, List<String> terms, int maxBranch, Map<String, String> views) {
        List<String> key = IntStream.range(0, parts).mapToObj(ClockTables::key).toList();
        // With the affinity BLOB, the key of one table is not converted to the type of another.
        String names = Stream.of(List.of("name", "val"), key, ROW, Collections.nCopies(parts, "same"), CELL)
                .flatMap(List::stream)
                .map(name -> (key.contains(name) ? "CAST(NULL AS BLOB) AS " : "NULL AS ") + name)
                .collect(Collectors.joining(", ", "SELECT ", ""));
        String pk = Sql.list(
                key, part -> "CASE typeof(" + part + ") WHEN 'blob' THEN hex(" + part + ") ELSE " + part + " END");
        // The stamp of a row applies where a cell or the sentinel has no record, see ClockTables.
        return "SELECT name, json_array(" + pk + "), CAST(cid AS TEXT), val,"
                + " iif(id < 0, cl, coalesce(ccv, cv)), coalesce(cversion, version), (SELECT lower(hex(a.actor))"
                + " FROM __corrosion_actor a WHERE a.id = coalesce(r.cactor, r.actor)), CAST(cl AS INTEGER),"
                + " coalesce(cseq, seq + iif(id < 0, -(n > 0), id)), CAST(coalesce(cts, ts) AS TEXT) FROM ("
                + tree(terms, names, false, maxBranch, views) + ") r"
                + " WHERE cid IS NOT NULL"
                + " AND (col IS NOT NULL OR iif(id < 0, version IS NOT NULL AND (n = 0 OR cl > 1), n > id))";
    }

    /**
     * Returns the union of the terms.
     *
     * @param empty a SELECT without FROM for each compound, which keeps SQLite from flattening the tree into a long one
     * @param last whether it ends the compound; the first term decides the names and affinities of the columns
     */
    private static String tree(
            List<String> terms, String empty, boolean last, int maxBranch, Map<String, String> views) {
        if (terms.size() <= BRANCHES) {
            List<String> all = new ArrayList<>(terms);
            all.add(last ? all.size() : 0, empty + " WHERE 0");
            return String.join(" UNION ALL ", all);
        }
        List<String> branches = new ArrayList<>();
        for (int i = 0; i < terms.size(); i += BRANCHES) {
            String branch = tree(terms.subList(i, Math.min(i + BRANCHES, terms.size())), empty, last, maxBranch, views);
            if (branch.length() > maxBranch) {
                String part = PART + views.size();
                views.put(part, "CREATE VIEW " + part + " AS " + branch);
                branches.add("SELECT * FROM " + part);
            } else {
                branches.add("SELECT * FROM (" + branch + ")");
            }
        }
        return tree(branches, empty, last, maxBranch, views);
    }

    /** Selects each row with each column of its table, and with the sentinel, which is a column of table 0. */
    private static String term(ReplicatedTable table) {
        ClockTables clock = new ClockTables(table);
        return "SELECT " + SqlNames.literal(table.name()) + ", " + value(clock) + ", * FROM "
                + clock.rows() + " r CROSS JOIN __corrosion_column d ON tbl IN (" + table.id() + ", 0) LEFT JOIN "
                + clock.cells() + " c ON " + clock.sameKeys("c.", "r.") + " AND col = id";
    }

    /** Unlike a name in double quotes, one in backticks never becomes a text, so SQLite refuses to drop its column. */
    private static String value(ClockTables clock) {
        ReplicatedTable table = clock.table();
        String cases = IntStream.range(0, table.columns().size())
                .mapToObj(i -> " WHEN " + table.columnIds().get(i) + " THEN `"
                        + table.columns().get(i).replace("`", "``") + "`")
                .collect(Collectors.joining());
        return cases.isEmpty()
                ? "NULL"
                : "(SELECT CASE d.id" + cases + " END FROM " + SqlNames.quote(table.name()) + " t WHERE "
                        + clock.sameKey("r.", "t.") + ")";
    }
}
