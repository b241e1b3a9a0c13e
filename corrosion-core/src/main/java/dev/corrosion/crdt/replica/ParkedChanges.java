package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.CellName;
import dev.corrosion.crdt.Change;
import dev.corrosion.crdt.PackedKey;
import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Share;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes of tables and columns that this database does not have, because other nodes have another schema. They are
 * stored and forwarded until the schema arrives, and then merged (rule A2). Of several changes of a cell only the
 * winner is stored. The changes of {@link HiddenRows} and {@link IncompleteRows} are stored here too.
 */
final class ParkedChanges {

    /** Columns have the same names as in a {@link ClockTables} where they correspond. */
    static final String TABLE = InternalTables.PREFIX + "parked";

    static final String COLUMNS = "tbl, pk, cid, val, cv, version, actor, cl, seq, ts";

    private static final String SELECT = "SELECT " + COLUMNS
            + ", (SELECT a.actor FROM __corrosion_actor a WHERE a.id = p.actor) FROM " + TABLE + " p";

    private static final String PUT = "INSERT INTO " + TABLE + " (" + COLUMNS
            + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)"
            + " ON CONFLICT DO UPDATE SET val = excluded.val, cv = excluded.cv, cl = excluded.cl," + Triggers.STAMP;

    private ParkedChanges() {}

    static List<String> create() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS " + TABLE + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, cid TEXT NOT NULL, val,"
                        + " cv INTEGER NOT NULL, version INTEGER NOT NULL, actor INTEGER NOT NULL, cl INTEGER NOT NULL,"
                        + " seq INTEGER NOT NULL, ts TEXT NOT NULL, PRIMARY KEY (tbl, pk, cid)) WITHOUT ROWID",
                "CREATE INDEX IF NOT EXISTS " + TABLE + "_version ON " + TABLE + " (actor, version, seq)");
    }

    /** Stores the change unless a winning one is already stored. Returns whether it was stored. */
    static boolean keep(PreparedStatements statements, Actors actors, Change change) throws SQLException {
        if (isBuried(statements, change)) {
            return false;
        }
        Change kept = find(statements, CellName.of(change));
        if (kept != null && !wins(change, kept)) {
            return false;
        }
        put(statements, actors.number(change.site()), change);
        if (change.isSentinel()) {
            dropRow(statements, change.table(), change.pk(), change.cl() - 1);
        }
        return true;
    }

    static @Nullable Change find(PreparedStatements statements, CellName cell) throws SQLException {
        String select = SELECT + " WHERE tbl = ? AND pk = ? AND cid = ?";
        try (ResultSet row = statements.query(select, cell.table(), cell.key().packed(), cell.column())) {
            return row.next() ? read(row) : null;
        }
    }

    /** Stores a change in place of that of its cell. The actor is the number of its author. */
    static void put(PreparedStatements statements, long actor, Change change) throws SQLException {
        PreparedStatement put = statements.get(PUT);
        put.setString(1, change.table());
        put.setBytes(2, change.pk());
        put.setString(3, change.cid());
        SqlValues.bind(put, 4, change.val());
        put.setLong(5, change.colVersion());
        put.setLong(6, change.dbVersion());
        put.setLong(7, actor);
        put.setLong(8, change.cl());
        put.setLong(9, change.seq());
        put.setString(10, change.ts());
        put.executeUpdate();
    }

    /** Returns whether a later life or the deletion of the row is stored. */
    private static boolean isBuried(PreparedStatements statements, Change change) throws SQLException {
        String select =
                "SELECT 1 FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cid = '" + Change.SENTINEL + "' AND cl > ?";
        return statements.exists(select, change.table(), change.pk(), change.cl());
    }

    /** Deletes what is stored of a row, up to a causal length. */
    static void dropRow(PreparedStatements statements, String table, byte[] pk, long cl) throws SQLException {
        statements.update("DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cl <= ?", table, pk, cl);
    }

    /** Deletes what is stored of the rows that a version has deleted or replaced, which nothing reads any more. */
    static void dropEarlierLives(PreparedStatements statements, ReplicatedTable table, long actor, long version)
            throws SQLException {
        if (!exist(statements, table.name())) {
            return;
        }
        ClockTables clock = new ClockTables(table);
        statements.forEach(
                "SELECT cl, " + clock.keys() + " FROM " + clock.rows() + " WHERE actor = ? AND version = ? AND cl > 1",
                row -> dropRow(
                        statements,
                        table.name(),
                        PackedKey.pack(SqlValues.readAll(row, 2, table.key().size())),
                        row.getLong(1) - 1),
                actor,
                version);
    }

    static boolean wins(Change change, Change kept) {
        return change.cl() == kept.cl()
                ? ConflictOrder.beats(change.stamp(), change.val(), kept.stamp(), kept.val())
                : change.cl() > kept.cl();
    }

    /** Selects the stored changes of one version in the order of their seqs; see {@link #read}. */
    static ResultSet ofVersion(PreparedStatements statements, long actor, long version, long fromSeq)
            throws SQLException {
        String select =
                SELECT + " INDEXED BY " + TABLE + "_version WHERE actor = ? AND version = ? AND seq >= ? ORDER BY seq";
        return statements.query(select, actor, version, fromSeq);
    }

    /** Returns the seq of a row of {@link #ofVersion}. */
    static long seq(ResultSet row) throws SQLException {
        return row.getLong(9);
    }

    static Change read(ResultSet row) throws SQLException {
        return new Change(
                row.getString(1),
                row.getBytes(2),
                row.getString(3),
                SqlValues.read(row, 4),
                row.getLong(5),
                row.getLong(6),
                ActorId.of(row.getBytes(11)),
                row.getLong(8),
                row.getLong(9),
                row.getString(10));
    }

    /** Returns the stored changes of the next row after this key that has more than shares; empty if there is none. */
    static List<Change> next(PreparedStatements statements, String table, byte[] afterKey) throws SQLException {
        String select = SELECT + " WHERE tbl = ?1 AND pk = (SELECT min(n.pk) FROM " + TABLE
                + " n WHERE n.tbl = ?1 AND n.pk > ?2 AND NOT " + Share.isShareSql("n.cid") + ") ORDER BY cid";
        return ofOneRow(statements, select, table, afterKey);
    }

    /** Returns the stored changes of one row. */
    static List<Change> ofRow(PreparedStatements statements, String table, byte[] key) throws SQLException {
        return ofOneRow(statements, SELECT + " WHERE tbl = ? AND pk = ? ORDER BY cid", table, key);
    }

    private static List<Change> ofOneRow(PreparedStatements statements, String select, String table, byte[] key)
            throws SQLException {
        List<Change> changes = new ArrayList<>();
        statements.forEach(
                select,
                row -> changes.add(changes.isEmpty() ? read(row) : read(row).sharingKeyWith(changes.get(0))),
                table,
                key);
        return changes;
    }

    /** Returns whether changes of this table are stored. */
    static boolean exist(PreparedStatements statements, String table) throws SQLException {
        return statements.exists("SELECT 1 FROM " + TABLE + " WHERE tbl = ? LIMIT 1", table);
    }

    /** Returns whether other changes than shares of this table are stored, which may take a scan of the shares. */
    static boolean existBesideShares(PreparedStatements statements, String table) throws SQLException {
        return statements.exists(
                "SELECT 1 FROM " + TABLE + " WHERE tbl = ? AND NOT " + Share.isShareSql("cid") + " LIMIT 1", table);
    }

    static void remove(PreparedStatements statements, Change change) throws SQLException {
        remove(statements, CellName.of(change));
    }

    static void remove(PreparedStatements statements, CellName cell) throws SQLException {
        String delete = "DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cid = ?";
        statements.update(delete, cell.table(), cell.key().packed(), cell.column());
    }
}
