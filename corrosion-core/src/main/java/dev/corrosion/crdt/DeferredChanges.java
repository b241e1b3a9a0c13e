package dev.corrosion.crdt;

import dev.corrosion.ActorId;
import dev.corrosion.sql.SqlValues;
import dev.corrosion.store.PreparedStatements;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes of tables and columns that this database does not have, because other nodes have another schema. They are
 * stored and forwarded until the schema arrives, and then merged (rule A2). Of several changes of a cell only the
 * winner is stored.
 */
final class DeferredChanges {

    /** Columns have the same names as in a {@link ClockTables} where they correspond. */
    static final String TABLE = InternalTables.PREFIX + "parked";

    private static final String COLUMNS = "tbl, pk, cid, val, cv, version, actor, cl, seq, ts";

    private DeferredChanges() {}

    static List<String> create() {
        return List.of(
                "CREATE TABLE IF NOT EXISTS " + TABLE + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, cid TEXT NOT NULL, val,"
                        + " cv INTEGER NOT NULL, version INTEGER NOT NULL, actor INTEGER NOT NULL, cl INTEGER NOT NULL,"
                        + " seq INTEGER NOT NULL, ts TEXT NOT NULL, PRIMARY KEY (tbl, pk, cid)) WITHOUT ROWID",
                "CREATE INDEX IF NOT EXISTS " + TABLE + "_version ON " + TABLE + " (actor, version, seq)",
                "CREATE TABLE IF NOT EXISTS " + ParkedRows.UNFIT
                        + " (tbl TEXT NOT NULL, pk BLOB NOT NULL, PRIMARY KEY (tbl, pk)) WITHOUT ROWID");
    }

    /** Stores the change unless a winning one is already stored. Returns whether it was stored. */
    static boolean keep(PreparedStatements statements, Actors actors, Change change) throws SQLException {
        if (isBuried(statements, change)) {
            return false;
        }
        PreparedStatement select = statements.get("SELECT " + COLUMNS + ", (SELECT a.actor FROM __corrosion_actor a"
                + " WHERE a.id = p.actor) FROM " + TABLE + " p WHERE tbl = ? AND pk = ? AND cid = ?");
        select.setString(1, change.table());
        select.setBytes(2, change.pk());
        select.setString(3, change.cid());
        try (ResultSet row = select.executeQuery()) {
            if (row.next() && !wins(change, read(row))) {
                return false;
            }
        }
        PreparedStatement put = statements.get(
                "INSERT OR REPLACE INTO " + TABLE + " (" + COLUMNS + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)");
        put.setString(1, change.table());
        put.setBytes(2, change.pk());
        put.setString(3, change.cid());
        SqlValues.bind(put, 4, change.val());
        put.setLong(5, change.colVersion());
        put.setLong(6, change.dbVersion());
        put.setLong(7, actors.number(change.site()));
        put.setLong(8, change.cl());
        put.setLong(9, change.seq());
        put.setString(10, change.ts());
        put.executeUpdate();
        if (change.isSentinel()) {
            bury(statements, change);
        }
        return true;
    }

    /** Returns whether a later life or the deletion of the row is stored. */
    private static boolean isBuried(PreparedStatements statements, Change change) throws SQLException {
        PreparedStatement select = statements.get(
                "SELECT 1 FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cid = '" + Change.SENTINEL + "' AND cl > ?");
        select.setString(1, change.table());
        select.setBytes(2, change.pk());
        select.setLong(3, change.cl());
        try (ResultSet row = select.executeQuery()) {
            return row.next();
        }
    }

    private static void bury(PreparedStatements statements, Change sentinel) throws SQLException {
        PreparedStatement delete = statements.get("DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cl < ?");
        delete.setString(1, sentinel.table());
        delete.setBytes(2, sentinel.pk());
        delete.setLong(3, sentinel.cl());
        delete.executeUpdate();
    }

    private static boolean wins(Change change, Change kept) {
        if (change.cl() != kept.cl()) {
            return change.cl() > kept.cl();
        }
        if (change.colVersion() != kept.colVersion()) {
            return change.colVersion() > kept.colVersion();
        }
        int order = ValueOrder.compare(change.val(), kept.val());
        return order > 0 || (order == 0 && change.site().compareTo(kept.site()) > 0);
    }

    /** Selects the stored changes of one version in the order of their seqs; see {@link #read}. */
    static ResultSet ofVersion(PreparedStatements statements, long actor, long version, long fromSeq)
            throws SQLException {
        PreparedStatement select = statements.get("SELECT " + COLUMNS + ", (SELECT a.actor FROM __corrosion_actor a"
                + " WHERE a.id = p.actor) FROM " + TABLE + " p INDEXED BY " + TABLE
                + "_version WHERE actor = ? AND version = ? AND seq >= ? ORDER BY seq");
        select.setLong(1, actor);
        select.setLong(2, version);
        select.setLong(3, fromSeq);
        return select.executeQuery();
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

    /** Returns the stored changes of the next row after this key; empty if there is none. */
    static List<Change> next(PreparedStatements statements, String table, byte[] afterKey) throws SQLException {
        PreparedStatement select = statements.get("SELECT " + COLUMNS + ", (SELECT a.actor FROM __corrosion_actor a"
                + " WHERE a.id = p.actor) FROM " + TABLE + " p WHERE tbl = ?1 AND pk = (SELECT min(n.pk) FROM " + TABLE
                + " n WHERE n.tbl = ?1 AND n.pk > ?2) ORDER BY cid");
        select.setString(1, table);
        select.setBytes(2, afterKey);
        List<Change> changes = new ArrayList<>();
        try (ResultSet row = select.executeQuery()) {
            while (row.next()) {
                changes.add(read(row));
            }
        }
        return changes;
    }

    /** Returns the stored changes of one row. */
    static List<Change> ofRow(PreparedStatements statements, String table, byte[] key) throws SQLException {
        PreparedStatement select = statements.get("SELECT " + COLUMNS + ", (SELECT a.actor FROM __corrosion_actor a"
                + " WHERE a.id = p.actor) FROM " + TABLE + " p WHERE tbl = ? AND pk = ? ORDER BY cid");
        select.setString(1, table);
        select.setBytes(2, key);
        List<Change> changes = new ArrayList<>();
        try (ResultSet row = select.executeQuery()) {
            while (row.next()) {
                changes.add(read(row));
            }
        }
        return changes;
    }

    /** Returns whether changes of this table are stored. */
    static boolean exist(PreparedStatements statements, String table) throws SQLException {
        PreparedStatement select = statements.get("SELECT 1 FROM " + TABLE + " WHERE tbl = ? LIMIT 1");
        select.setString(1, table);
        try (ResultSet row = select.executeQuery()) {
            return row.next();
        }
    }

    static void remove(PreparedStatements statements, Change change) throws SQLException {
        PreparedStatement delete = statements.get("DELETE FROM " + TABLE + " WHERE tbl = ? AND pk = ? AND cid = ?");
        delete.setString(1, change.table());
        delete.setBytes(2, change.pk());
        delete.setString(3, change.cid());
        delete.executeUpdate();
    }
}
