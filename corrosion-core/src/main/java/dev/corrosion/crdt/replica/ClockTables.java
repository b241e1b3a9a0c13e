package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlNames;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Clock tables of a replicated table, and the SQL for them.
 *
 * <p>Each replicated table has two clock tables, both with a copy of its primary key. The <i>row</i> table has one record for
 * every row that ever existed: its causal length and one stamp (column version, actor, version, seq, timestamp). The meaning
 * of the stamp depends on {@code n}:
 *
 * <ul>
 *   <li>{@code n > 0}: it applies to the cells with numbers below n, which were written together: the seq of cell i is that
 *       of the stamp plus i. If the causal length is above 1, it also applies to the row's sentinel, with the seq before it;
 *   <li>{@code n = 0}: it applies to the sentinel only: the row is deleted, or all its cells have records of their own;
 *   <li>{@code n = 0} without a version: it applies to nothing. If no cell has a record either, the row is one of the
 *       {@link HiddenRows}.
 * </ul>
 *
 * <p>The <i>cell</i> table has records only for cells, and for the sentinel under number -1, that differ from this. An
 * inserted or deleted row thus costs one record however many columns it has, and each later write to a cell one more.
 */
public final class ClockTables {

    /** Column number of the sentinel. */
    public static final int SENTINEL = -1;

    /** Columns of the row table after those of the key. */
    static final String ROW_COLUMNS = "cl, n, cv, actor, version, seq, ts";

    /** Columns of the cell table after those of the key. */
    static final String CELL_COLUMNS = "col, cv, actor, version, seq, ts";

    private final ReplicatedTable table;
    private final Map<String, Integer> ids = new HashMap<>();
    private final int width;
    private final String keys;

    /** Selects all records of one row; the columns of cells are null if it has no cell records. */
    final String selectRow;

    /** Selects the causal length of one row, if the row has records. */
    final String selectLife;

    /** Like {@link #selectRow} for the keys of a {@link KeyBatch}, followed by the number of the key. */
    final String selectRows;

    /** Counts the keys of a {@link KeyBatch} whose rows have reached the causal length that is the number of the key. */
    final String countLives;

    final String insertRow;
    final String updateRow;
    final String putCell;
    final String deleteCells;

    ClockTables(ReplicatedTable table) {
        this.table = table;
        this.width = table.width();
        for (int i = 0; i < table.columns().size(); i++) {
            ids.put(table.wireColumn(i), table.columnIds().get(i));
        }
        int parts = table.key().size();
        this.keys = IntStream.range(0, parts).mapToObj(ClockTables::key).collect(Collectors.joining(", "));
        String records =
                "SELECT r.cl, r.n, r.cv, r.actor, r.version, r.seq, r.ts, c.col, c.cv, c.actor, c.version, c.seq, c.ts";
        String withCells = " LEFT JOIN " + cells() + " c ON " + sameKeys("c.", "r.");
        String ofBatch = " FROM " + KeyBatch.sql(parts) + " b CROSS JOIN " + rows() + " r ON "
                + eachKey(" AND ", i -> "r." + key(i) + " = b.column" + (i + 2));
        this.selectRow = records + " FROM " + rows() + " r" + withCells + " WHERE " + isKey("r.");
        this.selectRows = records + ", b.column1" + ofBatch + withCells;
        this.countLives = "SELECT count(*)" + ofBatch + " WHERE r.cl >= b.column1";
        this.selectLife = "SELECT cl FROM " + rows() + " WHERE " + isKey("");
        this.insertRow = "INSERT INTO " + rows() + " (" + ROW_COLUMNS + ", " + keys + ") VALUES ("
                + Sql.placeholders(7 + parts) + ")";
        this.updateRow = "UPDATE " + rows() + " SET cl = ?, n = ?, cv = ?, actor = ?, version = ?, seq = ?, ts = ?"
                + " WHERE " + isKey("");
        this.putCell = "INSERT INTO " + cells() + " (" + CELL_COLUMNS + ", " + keys + ") VALUES ("
                + Sql.placeholders(6 + parts) + ") ON CONFLICT DO UPDATE SET cv = excluded.cv," + Triggers.STAMP;
        this.deleteCells = "DELETE FROM " + cells() + " WHERE " + isKey("");
    }

    ReplicatedTable table() {
        return table;
    }

    /** Returns the largest column number plus one. */
    int width() {
        return width;
    }

    /** Returns the number of the column with this wire name, or null if the table has no such column outside its key. */
    @Nullable Integer id(String column) {
        return ids.get(column);
    }

    /** Returns whether the number belongs to a column that was dropped. */
    boolean isVacant(int id) {
        return !ids.containsValue(id);
    }

    /** Returns the values of a packed key; null if they do not fit the table. */
    @Nullable List<@Nullable Object> fittingKey(byte[] packed) {
        List<@Nullable Object> key;
        try {
            key = PackedKey.unpack(packed);
        } catch (IllegalArgumentException e) {
            return null;
        }
        return key.size() == table.key().size() && !key.contains(null) ? key : null;
    }

    /** Returns the name of the row table. */
    String rows() {
        return rows(table.id());
    }

    /** Returns the name of the cell table. */
    String cells() {
        return cells(table.id());
    }

    public static String rows(long table) {
        return InternalTables.PREFIX + table + "_row";
    }

    public static String cells(long table) {
        return InternalTables.PREFIX + table + "_cell";
    }

    /** Returns the key columns of both tables, in order. */
    String keys() {
        return keys;
    }

    public static String key(int index) {
        return "k" + index;
    }

    /** Returns the key columns with a prefix such as {@code c.} */
    String keys(String prefix) {
        return eachKey(", ", i -> prefix + key(i));
    }

    /** Returns the condition that a clock record and a user row have the same key: {@code r.k0 = NEW."id" AND ...}. */
    String sameKey(String prefix, String userPrefix) {
        return eachKey(
                " AND ",
                i -> prefix + key(i) + " = " + userPrefix
                        + SqlNames.quote(table.key().get(i)));
    }

    /** Returns the condition that two clock records have the same key. */
    String sameKeys(String prefix, String other) {
        return eachKey(" AND ", i -> prefix + key(i) + " = " + other + key(i));
    }

    /** Returns the condition that a clock record has the key given by parameters. */
    String isKey(String prefix) {
        return eachKey(" AND ", i -> prefix + key(i) + " = ?");
    }

    /**
     * Creates the tables. The columns of the key have the affinity of the originals, for otherwise SQLite would not use
     * an index to compare the two; the values are compared byte by byte.
     *
     * @param affinities of the key's columns
     */
    void create(Connection connection, List<String> affinities) throws SQLException {
        String key = IntStream.range(0, affinities.size())
                .mapToObj(i -> key(i) + " " + affinities.get(i) + " NOT NULL")
                .collect(Collectors.joining(", "));
        String stamp = " cv INTEGER, actor INTEGER, version INTEGER, seq INTEGER, ts, ";
        PlainSql.execute(
                connection,
                "CREATE TABLE " + rows() + " (" + key + ", cl INTEGER NOT NULL, n INTEGER NOT NULL," + stamp
                        + "PRIMARY KEY (" + keys + ")) WITHOUT ROWID");
        PlainSql.execute(
                connection,
                "CREATE TABLE " + cells() + " (" + key + ", col INTEGER NOT NULL," + stamp + "PRIMARY KEY (" + keys
                        + ", col)) WITHOUT ROWID");
        PlainSql.execute(connection, "CREATE INDEX " + rows() + "_version ON " + rows() + " (actor, version, seq)");
        PlainSql.execute(connection, "CREATE INDEX " + cells() + "_version ON " + cells() + " (actor, version, seq)");
    }

    /** Returns the condition that the record {@code r} of the row table belongs to a hidden row. */
    String isHidden() {
        return "r.actor IS NULL AND r.cl % 2 = 1 AND NOT EXISTS (SELECT 1 FROM " + cells() + " c WHERE "
                + sameKeys("c.", "r.") + ")";
    }

    /** Condition for tombstones in the row table. */
    static final String IS_TOMBSTONE = "n = 0 AND cl % 2 = 0 AND actor IS NOT NULL";

    /** Drops an index of tombstones that earlier releases maintained, at the cost of a write per deletion. */
    static void dropTombstoneIndex(Connection connection, long table) throws SQLException {
        PlainSql.execute(connection, "DROP INDEX IF EXISTS " + rows(table) + "_tombstone");
    }

    /** Drops the tables. */
    static void drop(Connection connection, long table) throws SQLException {
        PlainSql.execute(connection, "DROP TABLE IF EXISTS " + cells(table));
        PlainSql.execute(connection, "DROP TABLE IF EXISTS " + rows(table));
    }

    private String eachKey(String separator, IntFunction<String> part) {
        return IntStream.range(0, table.key().size()).mapToObj(part).collect(Collectors.joining(separator));
    }

    /** Returns the names of both clock tables of each of these tables. */
    static List<String> names(Collection<Long> tables) {
        return tables.stream()
                .flatMap(table -> Stream.of(rows(table), cells(table)))
                .toList();
    }
}
