package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.WriteException;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SizeLimits;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/** Reads the changes of one table from its clock and its rows. */
final class TableChanges {

    /** What the changes of a row may repeat without being measured. */
    private static final int NEGLIGIBLE_BYTES = 64 << 10;

    private final PreparedStatements statements;
    private final ReplicatedTable table;
    private final ClockTables clock;
    private final int keyParts;
    private final String selectRows;
    private final String selectCells;
    private @Nullable KeyTypes keyTypes;

    TableChanges(PreparedStatements statements, ReplicatedTable table) {
        this.statements = statements;
        this.table = table;
        this.clock = new ClockTables(table);
        this.keyParts = table.key().size();
        String join = " LEFT JOIN " + SqlNames.quote(table.name()) + " t ON ";
        String columns = table.columns().stream()
                .map(column -> ", t." + SqlNames.quote(column))
                .collect(Collectors.joining());
        // A tombstone needs no search in the cells and the table.
        this.selectRows = "SELECT " + clock.keys("r.")
                + ", r.cl, r.n, r.cv, r.seq, r.ts, iif(r.n = 0, NULL, (SELECT group_concat(c.col)"
                + " FROM " + clock.cells() + " c WHERE " + clock.sameKeys("c.", "r.") + "))" + columns + " FROM "
                + clock.rows() + " r INDEXED BY " + clock.rows() + "_version" + join
                + IntStream.range(0, keyParts)
                        .mapToObj(i -> "t." + SqlNames.quote(table.key().get(i)) + " = iif(r.n = 0, NULL, r."
                                + ClockTables.key(i) + ")")
                        .collect(Collectors.joining(" AND "))
                + " WHERE r.actor = ? AND r.version = ? AND r.seq >= ? ORDER BY r.seq";
        String value = IntStream.range(0, table.columns().size())
                .mapToObj(i -> " WHEN " + table.columnIds().get(i) + " THEN t."
                        + SqlNames.quote(table.columns().get(i)))
                .collect(Collectors.joining("", "CASE c.col", " END"));
        this.selectCells = "SELECT " + clock.keys("c.") + ", c.col, c.cv, c.seq, c.ts, (SELECT r.cl FROM "
                + clock.rows()
                + " r WHERE " + clock.sameKeys("r.", "c.") + "), "
                + (table.columns().isEmpty() ? "NULL" : value)
                + " FROM " + clock.cells() + " c INDEXED BY " + clock.cells() + "_version" + join
                + clock.sameKey("c.", "t.") + " WHERE c.actor = ? AND c.version = ? AND c.seq >= ? ORDER BY c.seq";
    }

    ClockTables clock() {
        return clock;
    }

    String name() {
        return table.name();
    }

    /** See {@link KeyTypes#isForeign}. */
    boolean hasOtherKey(byte[] pk) throws SQLException {
        return keyTypes().isForeign(pk);
    }

    KeyTypes keyTypes() throws SQLException {
        if (keyTypes == null) {
            keyTypes = new KeyTypes(statements, table);
        }
        return keyTypes;
    }

    /** Returns the causal length of a row; 0 if it was never seen. */
    long causalLength(byte[] pk) throws SQLException {
        if (hasOtherKey(pk)) {
            return 0;
        }
        String select = "SELECT r.cl FROM " + clock.rows() + " r WHERE " + clock.isKey("r.");
        try (ResultSet row = statements.bound(select, PackedKey.unpack(pk)).executeQuery()) {
            return row.next() ? row.getLong(1) : 0;
        }
    }

    /** Selects the stamps of rows. A stamp may apply to cells with many seqs, and to the seq before it. */
    ResultSet rows(long actor, long version, long fromSeq) throws SQLException {
        return statements.query(selectRows, actor, version, fromSeq - Math.max(0, clock.width() - 1));
    }

    /** Selects the records of single cells. */
    ResultSet cells(long actor, long version, long fromSeq) throws SQLException {
        return statements.query(selectCells, actor, version, fromSeq);
    }

    /** Returns an upper bound for the changes of a version, without reading them. It includes the parked ones of all tables. */
    long maxChanges(long actor, long version) throws SQLException {
        String of = " WHERE actor = ?1 AND version = ?2)";
        String sql = "SELECT (SELECT total(iif(n = 0, 1, ?3 + (cl > 1))) FROM " + clock.rows() + of
                + " + (SELECT count(*) FROM " + clock.cells() + of + " + (SELECT count(*) FROM " + ParkedChanges.TABLE
                + of;
        return Objects.requireNonNull(
                statements.number(sql, actor, version, table.columns().size()));
    }

    /**
     * Refuses a version with a row that is too large as its changes, each of which repeats the key and has the names of table and
     * column. SQLite limits the row as it is stored, so only rows for which that adds much are measured.
     */
    void requireFittingRows(long actor, long version) throws SQLException {
        int changes = Math.max(1, table.columns().size());
        long names = table.wireColumns().stream()
                .mapToLong(column -> Change.valueBytes(table.name()) + Change.valueBytes(column))
                .sum();
        if ((table.keyIsRowid() || changes == 1) && names <= NEGLIGIBLE_BYTES) {
            return;
        }
        String key = bytes(IntStream.range(0, keyParts)
                .mapToObj(i -> "r." + ClockTables.key(i))
                .toList());
        String values = bytes(table.columns().stream()
                .map(column -> "t." + SqlNames.quote(column))
                .toList());
        String size = key + " * " + changes + " + " + names;
        for (String records : List.of(clock.rows(), clock.cells())) {
            Long found = statements.number(
                    "SELECT " + size + " + " + values + " AS __corrosion_size FROM " + records + " r CROSS JOIN "
                            + SqlNames.quote(table.name()) + " t ON " + clock.sameKey("r.", "t.")
                            + " WHERE r.actor = ? AND r.version = ? AND " + size + " - " + key + " > "
                            + NEGLIGIBLE_BYTES
                            + " AND __corrosion_size > " + SizeLimits.MAX_VALUE_BYTES + " LIMIT 1",
                    actor,
                    version);
            if (found != null) {
                String why = "a row of the table " + table.name() + " is too large: it has " + found + " bytes, and"
                        + " may have " + SizeLimits.MAX_VALUE_BYTES + ". Its key counts once for each of the " + changes
                        + " other columns: use a shorter key, such as a hash of it. Nothing was written";
                throw new WriteException(why, -1, new SQLiteException(why, SQLiteErrorCode.SQLITE_TOOBIG));
            }
        }
    }

    /** Returns the SQL for the size of columns, as a balanced sum, since SQLite limits the depth. */
    private static String bytes(List<String> columns) {
        int half = columns.size() / 2;
        if (half == 0) {
            return columns.isEmpty() ? "0" : "ifnull(octet_length(" + columns.get(0) + "), 0)";
        }
        return "(" + bytes(columns.subList(0, half)) + " + " + bytes(columns.subList(half, columns.size())) + ")";
    }

    long rowSeq(ResultSet row) throws SQLException {
        return row.getLong(keyParts + 4);
    }

    long cellSeq(ResultSet row) throws SQLException {
        return row.getLong(keyParts + 3);
    }

    /** Returns the changes to which a row's stamp applies. */
    List<Change> ofRow(ResultSet row, ActorId site, long version) throws SQLException {
        byte[] pk = key(row);
        long cl = row.getLong(keyParts + 1);
        int n = row.getInt(keyParts + 2);
        long cv = row.getLong(keyParts + 3);
        long seq = rowSeq(row);
        String ts = Timestamp.read(row, keyParts + 5).text();
        Set<Integer> apart = numbers(row.getString(keyParts + 6));
        List<Change> changes = new ArrayList<>();
        if (n == 0 || (cl > 1 && !apart.contains(ClockTables.SENTINEL))) {
            changes.add(new Change(
                    table.name(), pk, Change.SENTINEL, null, cl, version, site, cl, n == 0 ? seq : seq - 1, ts));
        }
        for (int i = 0; i < table.columns().size(); i++) {
            int id = table.columnIds().get(i);
            if (id < n && !apart.contains(id)) {
                Object value = SqlValues.read(row, keyParts + 7 + i);
                changes.add(
                        new Change(table.name(), pk, table.wireColumn(i), value, cv, version, site, cl, seq + id, ts));
            }
        }
        return changes;
    }

    /** Returns a sentinel in place of an insert of which {@link #ofRow} has found nothing left (R8); null if the stamp names no insert. */
    @Nullable Change ofInsert(ResultSet row, ActorId site, long version) throws SQLException {
        boolean isInsert = row.getLong(keyParts + 1) == 1 && row.getLong(keyParts + 3) == 1;
        return isInsert && !numbers(row.getString(keyParts + 6)).contains(ClockTables.SENTINEL)
                ? new Change(
                        table.name(),
                        key(row),
                        Change.SENTINEL,
                        null,
                        1,
                        version,
                        site,
                        1,
                        rowSeq(row),
                        row.getString(keyParts + 5))
                : null;
    }

    /** Returns the change of a cell record, or null if the column was dropped. */
    @Nullable Change ofCell(ResultSet row, ActorId site, long version) throws SQLException {
        int id = row.getInt(keyParts + 1);
        int column = table.columnIds().indexOf(id);
        if (column < 0 && id != ClockTables.SENTINEL) {
            return null;
        }
        return new Change(
                table.name(),
                key(row),
                id == ClockTables.SENTINEL ? Change.SENTINEL : table.wireColumn(column),
                SqlValues.read(row, keyParts + 6),
                row.getLong(keyParts + 2),
                version,
                site,
                row.getLong(keyParts + 5),
                cellSeq(row),
                Timestamp.read(row, keyParts + 4).text());
    }

    private byte[] key(ResultSet row) throws SQLException {
        return PackedKey.pack(SqlValues.readAll(row, 1, keyParts));
    }

    private static Set<Integer> numbers(@Nullable String list) {
        if (list == null) {
            return Set.of();
        }
        Set<Integer> numbers = new HashSet<>();
        for (String number : list.split(",", -1)) {
            numbers.add(Integer.valueOf(number));
        }
        return numbers;
    }
}
