package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.IpNetwork;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.ProvidedViews;
import dev.corrosion.sql.PlainSql;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Table of all members including this node. A restarted node finds its cluster in it without seed nodes, and queries
 * read it through the view {@code corrosion_members}. Used on the writer thread.
 *
 * <p>The table has no column for the software version, because the previous release inserts nine values without naming
 * columns, and a node may be rolled back to it. The version follows the time in {@code since}, after the start time of
 * the run that it belongs to, as in {@code 1700000000000 1699999999999 1.2.0}. A version of an earlier run is ignored.
 * Likewise, {@code !} directly after the time marks a member that cannot write.
 */
public final class MemberStore {

    /** Name under which subscriptions observe the table, in lower case. */
    public static final String TABLE = "__corrosion_member";

    /** A view protects the table against accidental writes. */
    private static final String VIEW = "CREATE VIEW " + ProvidedViews.MEMBERS + " (" + ProvidedViews.MEMBER_COLUMNS
            + ") AS SELECT id, name, region, host, port, state, incarnation, started_at, CAST(since AS INTEGER),"
            + " CASE WHEN instr(since, ' ' || started_at || ' ') > 0"
            + " THEN substr(since, instr(since, ' ' || started_at || ' ') + length(started_at) + 2) END,"
            + " substr(since, length(CAST(since AS INTEGER)) + 1, 1) <> '!' FROM " + TABLE;

    static final String PUT = "INSERT INTO " + TABLE
            + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ? || ?) ON CONFLICT DO UPDATE SET name = excluded.name,"
            + " region = excluded.region, host = excluded.host, port = excluded.port, state = excluded.state,"
            + " incarnation = excluded.incarnation, started_at = excluded.started_at,"
            + " since = excluded.since";

    private MemberStore() {}

    public static boolean exists(Connection connection) throws SQLException {
        return PlainSql.number(connection, "SELECT 1 FROM sqlite_schema WHERE name = ?", TABLE) == 1;
    }

    public static void createTable(Connection connection) throws SQLException {
        PlainSql.execute(
                connection,
                "CREATE TABLE IF NOT EXISTS " + TABLE
                        + "(id TEXT PRIMARY KEY, name TEXT NOT NULL, region TEXT NOT NULL, host TEXT NOT NULL,"
                        + " port INTEGER NOT NULL, state TEXT NOT NULL, incarnation INTEGER NOT NULL,"
                        + " started_at INTEGER NOT NULL, since INTEGER NOT NULL) WITHOUT ROWID");
        PlainSql.keepView(connection, ProvidedViews.MEMBERS, VIEW);
    }

    /**
     * Inserts or updates a member.
     *
     * @param insert the statement {@link #PUT}
     * @param software version that the member runs; null if unknown
     * @param since time of the last state change, in milliseconds
     */
    static void put(PreparedStatement insert, MemberRecord member, @Nullable String software, long since)
            throws SQLException {
        String run = software == null ? "" : " " + member.startedAt() + " " + software;

        insert.setString(1, member.id().toString());
        insert.setString(2, member.name());
        insert.setString(3, member.region());
        insert.setString(4, member.address().getAddress().getHostAddress());
        insert.setInt(5, member.address().getPort());
        insert.setString(6, member.state().name());
        insert.setLong(7, member.incarnation());
        insert.setLong(8, member.startedAt());
        insert.setLong(9, since);
        insert.setString(10, isUnwritable(member) ? "!" + run : run);
        insert.executeUpdate();
    }

    /** What a member said before it went down or left no longer counts. */
    static boolean isUnwritable(MemberRecord member) {
        return member.isPresent() && !member.canWrite();
    }

    /** Stores the members that another database has known. */
    public static void remember(Connection connection, List<MemberRecord> members, long now) throws SQLException {
        try (PreparedStatement insert = PlainSql.prepare(connection, PUT)) {
            for (MemberRecord member : members) {
                put(insert, member, null, now);
            }
        }
    }

    /** Replaces the members in one database with those of another. */
    public static void copy(Connection from, Connection to) throws SQLException {
        PlainSql.execute(to, "DELETE FROM " + TABLE);
        try (PreparedStatement insert =
                PlainSql.prepare(to, "INSERT INTO " + TABLE + " VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)")) {
            PlainSql.forEach(from, "SELECT * FROM " + TABLE, row -> {
                for (int i = 1; i <= 9; i++) {
                    insert.setObject(i, row.getObject(i));
                }
                insert.executeUpdate();
            });
        }
    }

    public static void remove(Connection connection, ActorId id) throws SQLException {
        PlainSql.update(connection, "DELETE FROM " + TABLE + " WHERE id = ?", id.toString());
    }

    public static List<MemberRecord> load(Connection connection) throws SQLException {
        return PlainSql.list(
                connection,
                "SELECT id, name, region, host, port, started_at, incarnation, state FROM " + TABLE,
                row -> new MemberRecord(
                        new ActorId(UUID.fromString(row.getString(1))),
                        row.getString(2),
                        row.getString(3),
                        new InetSocketAddress(address(row.getString(4)), row.getInt(5)),
                        row.getLong(6),
                        row.getLong(7),
                        Member.State.valueOf(row.getString(8))));
    }

    private static InetAddress address(String host) throws SQLException {
        try {
            return IpNetwork.literal(host);
        } catch (UnknownHostException e) {
            throw new SQLException("a stored member has the address '" + host + "'", e);
        }
    }
}
