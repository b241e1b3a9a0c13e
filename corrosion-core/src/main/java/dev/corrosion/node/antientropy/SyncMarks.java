package dev.corrosion.node.antientropy;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.schema.ClusterMark;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sync.SyncStateMachine.Memory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/** The entries of {@code __corrosion_meta} by which the state of a node outlasts a restart. On the writer thread. */
public final class SyncMarks {
    private static final String PUT =
            "INSERT INTO __corrosion_meta (name, value) VALUES (?, ?) ON CONFLICT DO UPDATE SET value = excluded.value";
    private static final String GET = "SELECT value FROM __corrosion_meta WHERE name = ?";

    /** Exists from the creation of the database until the first copy is complete, so that a restart does not serve a part of it. */
    private static final String JOINING = "joining";

    /** Exists until the node has evidence that its copy is that of the cluster. A node that stops waiting has none. */
    private static final String UNCONFIRMED = "unconfirmed";

    private static final String ALONE = "alone_millis";
    private static final String ABSENT = "absent ";
    private static final String REFUSED = "refused";

    private SyncMarks() {}

    /** Marks a database that is given seed nodes for the first time. Call it before that is recorded. */
    public static void setJoiningIfNew(Connection connection) throws SQLException {
        if (!ClusterMark.isClustered(connection)) {
            PlainSql.update(connection, PUT, JOINING, 1);
        }
        if (isJoining(connection)) {
            PlainSql.update(connection, PUT, UNCONFIRMED, 1);
        }
    }

    public static boolean isJoining(Connection connection) throws SQLException {
        return PlainSql.number(connection, GET, JOINING) == 1;
    }

    /** Removes the mark, and returns whether there was one. */
    public static boolean clearJoining(Connection connection) throws SQLException {
        return PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", JOINING) > 0;
    }

    public static boolean isConfirmed(Connection connection) throws SQLException {
        return PlainSql.number(connection, GET, UNCONFIRMED) == 0;
    }

    /** Records the evidence, and returns whether it is new. */
    public static boolean confirm(Connection connection) throws SQLException {
        return PlainSql.update(connection, "DELETE FROM __corrosion_meta WHERE name = ?", UNCONFIRMED) > 0;
    }

    /**
     * Reads what the last run knew. Without entries, as in a database of an earlier release, all members count that have not left.
     *
     * @param others the remembered members without this node
     * @param restored whether the database is a copy, which knows nothing of the members that came after it was made
     */
    public static Memory load(Connection connection, List<MemberRecord> others, boolean restored) throws SQLException {
        Long alone = PlainSql.numberOrNull(connection, GET, ALONE);
        Set<String> stored = Set.copyOf(
                PlainSql.texts(connection, "SELECT name FROM __corrosion_meta WHERE name GLOB '" + ABSENT + "*'"));
        List<ActorId> absent = others.stream()
                .filter(member -> member.isPresent()
                        || (member.state() == Member.State.DOWN
                                && (alone == null || stored.contains(ABSENT + member.id()))))
                .map(MemberRecord::id)
                .toList();
        boolean refused = PlainSql.number(connection, GET, REFUSED) == 1;
        if (restored || !absent.isEmpty() || (alone == null && !others.isEmpty())) {
            Memory memory = new Memory(absent, Duration.ZERO, refused);
            store(connection, memory);
            return memory;
        }
        return new Memory(absent, alone == null ? Memory.ALWAYS : Duration.ofMillis(alone), refused);
    }

    /** Replaces the entries of a peer's snapshot with those of the database whose content it is going to replace. */
    static void copy(Connection database, Connection snapshot) throws SQLException {
        String entries = " FROM __corrosion_meta WHERE name IN ('" + JOINING + "', '" + UNCONFIRMED + "', '" + ALONE
                + "', '" + REFUSED + "') OR name GLOB '" + ABSENT + "*'";
        PlainSql.execute(snapshot, "DELETE" + entries);
        for (String name : PlainSql.texts(database, "SELECT name" + entries)) {
            PlainSql.update(snapshot, PUT, name, PlainSql.number(database, GET, name));
        }
    }

    static boolean store(Connection connection, Memory memory) throws SQLException {
        PlainSql.execute(connection, "DELETE FROM __corrosion_meta WHERE name GLOB '" + ABSENT + "*'");
        for (ActorId member : memory.absent()) {
            PlainSql.update(connection, PUT, ABSENT + member, 1);
        }
        PlainSql.update(connection, PUT, ALONE, memory.alone().toMillis());
        PlainSql.update(connection, PUT, REFUSED, memory.refused() ? 1 : 0);
        return true;
    }
}
