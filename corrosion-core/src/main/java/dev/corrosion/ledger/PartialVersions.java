package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.SqlConsumer;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Parts of incomplete versions. They are stored on disk and stay invisible until the last part has arrived. Used on the
 * writer thread, inside the transaction that receives the part.
 *
 * <p>A version is complete if its parts cover the seqs from 0 to the end of a part that is marked as the last. Two
 * senders may divide a version differently, which the marks make harmless.
 */
public final class PartialVersions {

    private static final String KEY = " WHERE actor = ? AND version = ?";

    private PartialVersions() {}

    /** Creates the table if it does not exist. */
    public static void createTable(Connection connection) throws SQLException {
        PlainSql.execute(
                connection,
                "CREATE TABLE IF NOT EXISTS __corrosion_partial"
                        + "(actor BLOB, version INTEGER, from_seq INTEGER, to_seq INTEGER NOT NULL, last INTEGER NOT NULL,"
                        + " received_at INTEGER NOT NULL, part BLOB NOT NULL, PRIMARY KEY (actor, version, from_seq, to_seq)) WITHOUT ROWID");
    }

    /**
     * Stores a part; replaces one with the same range.
     *
     * @param receivedAt milliseconds since 1970
     */
    public static void add(
            Connection connection,
            ActorId actor,
            long version,
            long fromSeq,
            long toSeq,
            boolean last,
            long receivedAt,
            byte[] part)
            throws SQLException {
        String insert = "INSERT INTO __corrosion_partial VALUES (?, ?, ?, ?, ?, ?, ?)"
                + " ON CONFLICT DO UPDATE SET last = excluded.last, part = excluded.part";
        PlainSql.update(connection, insert, actor.bytes(), version, fromSeq, toSeq, last, receivedAt, part);
    }

    /** Returns whether any parts are stored. */
    public static boolean exist(PreparedStatements statements) throws SQLException {
        return statements.exists("SELECT 1 FROM __corrosion_partial LIMIT 1");
    }

    /** Returns whether the part that begins last ends the version. Unlike {@link #isWhole}, it does not read all parts. */
    public static boolean hasEnd(Connection connection, ActorId actor, long version) throws SQLException {
        String highest = "SELECT last FROM __corrosion_partial" + KEY + " ORDER BY from_seq DESC, to_seq DESC LIMIT 1";
        return PlainSql.number(connection, "SELECT coalesce((" + highest + "), 0)", actor.bytes(), version) != 0;
    }

    public static boolean isWhole(Connection connection, ActorId actor, long version) throws SQLException {
        long covered = -1;
        try (PreparedStatement select = PlainSql.prepare(
                connection,
                "SELECT from_seq, to_seq, last FROM __corrosion_partial" + KEY + " ORDER BY from_seq, to_seq")) {
            try (ResultSet rows = PlainSql.bind(select, actor.bytes(), version).executeQuery()) {
                while (rows.next()) {
                    if (rows.getLong(1) > covered + 1) {
                        return false;
                    }
                    if (rows.getBoolean(3)) {
                        return true;
                    }
                    covered = Math.max(covered, rows.getLong(2));
                }
            }
        }
        return false;
    }

    /** Passes the parts to the consumer, in order, one at a time in memory. */
    public static void read(Connection connection, ActorId actor, long version, SqlConsumer<byte[]> consumer)
            throws SQLException {
        String select = "SELECT part FROM __corrosion_partial" + KEY + " ORDER BY from_seq, to_seq";
        PlainSql.forEach(connection, select, row -> consumer.accept(row.getBytes(1)), actor.bytes(), version);
    }

    /** Deletes all parts of the versions from first to last. */
    public static void remove(Connection connection, ActorId actor, long first, long last) throws SQLException {
        String delete = "DELETE FROM __corrosion_partial WHERE actor = ? AND version BETWEEN ? AND ?";
        PlainSql.update(connection, delete, actor.bytes(), first, last);
    }

    /** Deletes all parts of all versions; they are fetched again. */
    public static void clear(Connection connection) throws SQLException {
        PlainSql.execute(connection, "DELETE FROM __corrosion_partial");
    }

    /** Returns the incomplete versions by actor, with the time of their first part in milliseconds since 1970. */
    public static Map<ActorId, SortedMap<Long, Long>> list(Connection connection) throws SQLException {
        Map<ActorId, SortedMap<Long, Long>> versions = new TreeMap<>();
        PlainSql.forEach(
                connection,
                "SELECT actor, version, min(received_at) FROM __corrosion_partial GROUP BY 1, 2",
                row -> versions.computeIfAbsent(ActorId.of(row.getBytes(1)), id -> new TreeMap<>())
                        .put(row.getLong(2), row.getLong(3)));
        return versions;
    }
}
