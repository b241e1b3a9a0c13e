package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.sql.PlainSql;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Table of members in databases that the first release has created or opens again. */
class MemberStoreTest {

    private static final ActorId ID = new ActorId(new UUID(1, 1));
    private static final long FIRST_START = 1_700_000_000_000L;
    private static final long NEXT_START = 1_700_000_500_000L;

    private Connection connection;

    @BeforeEach
    void open() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Creates the table and the view like the first release. */
    private void createLikeFirstRelease() throws SQLException {
        execute("CREATE TABLE IF NOT EXISTS __corrosion_member (id TEXT PRIMARY KEY, name TEXT NOT NULL,"
                + " region TEXT NOT NULL, host TEXT NOT NULL, port INTEGER NOT NULL, state TEXT NOT NULL,"
                + " incarnation INTEGER NOT NULL, started_at INTEGER NOT NULL, since INTEGER NOT NULL) WITHOUT ROWID");
        execute("CREATE VIEW IF NOT EXISTS corrosion_members AS SELECT id, name, region, host, port, state,"
                + " incarnation, started_at, since FROM __corrosion_member");
    }

    /** Stores a member like the first release. */
    private void putLikeFirstRelease(Member.State state, long startedAt, long since) throws SQLException {
        execute("INSERT INTO __corrosion_member VALUES ('" + ID + "', 'n', '', '127.0.0.1', 1, '" + state + "', 1, "
                + startedAt + ", " + since + ") ON CONFLICT DO UPDATE SET state = excluded.state,"
                + " started_at = excluded.started_at, since = iif(state = excluded.state, since, excluded.since)");
    }

    private void put(Member.State state, long startedAt, @Nullable String software, long since) throws SQLException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        try (PreparedStatement put = connection.prepareStatement(MemberStore.PUT)) {
            MemberStore.put(put, new MemberRecord(ID, "n", "", address, startedAt, 1, state), software, since);
        }
    }

    private void requireRow(Member.State state, long since, @Nullable String software) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT * FROM corrosion_members")) {
            assertThat(row.next()).isTrue();
            assertThat(row.getString("state")).isEqualTo(state.name());
            assertThat(row.getObject("since")).isEqualTo(since);
            assertThat(row.getString("software")).isEqualTo(software);
            assertThat(row.next()).isFalse();
        }
    }

    @Test
    void addsSoftwareColumnToDatabaseOfFirstRelease() throws SQLException {
        createLikeFirstRelease();
        putLikeFirstRelease(Member.State.ALIVE, FIRST_START, FIRST_START + 1);
        MemberStore.createTable(connection);
        MemberStore.createTable(connection);
        requireRow(Member.State.ALIVE, FIRST_START + 1, null);
        put(Member.State.ALIVE, FIRST_START, "1.2.0 beta", FIRST_START + 1);
        requireRow(Member.State.ALIVE, FIRST_START + 1, "1.2.0 beta");
        put(Member.State.DOWN, FIRST_START, "1.2.0 beta", FIRST_START + 20);
        requireRow(Member.State.DOWN, FIRST_START + 20, "1.2.0 beta");
        assertThat(MemberStore.load(connection)).singleElement().satisfies(member -> assertThat(member.startedAt())
                .isEqualTo(FIRST_START));
    }

    @Test
    void keepsDatabaseUsableByFirstRelease() throws SQLException {
        MemberStore.createTable(connection);
        put(Member.State.ALIVE, FIRST_START, "1.2.0", FIRST_START + 1);
        createLikeFirstRelease();
        putLikeFirstRelease(Member.State.ALIVE, FIRST_START, FIRST_START + 5);
        requireRow(Member.State.ALIVE, FIRST_START + 1, "1.2.0");
        putLikeFirstRelease(Member.State.ALIVE, NEXT_START, NEXT_START + 5);
        requireRow(Member.State.ALIVE, FIRST_START + 1, null);
        putLikeFirstRelease(Member.State.LEFT, NEXT_START, NEXT_START + 9);
        requireRow(Member.State.LEFT, NEXT_START + 9, null);
    }

    @Test
    void marksMemberThatCannotWriteWithoutChangingOtherColumns() throws SQLException {
        MemberStore.createTable(connection);
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        for (boolean canWrite : new boolean[] {false, true}) {
            try (PreparedStatement put = connection.prepareStatement(MemberStore.PUT)) {
                MemberStore.put(
                        put,
                        new MemberRecord(ID, "n", "", address, FIRST_START, 1, Member.State.ALIVE, canWrite),
                        "1!",
                        NEXT_START);
            }
            requireRow(Member.State.ALIVE, NEXT_START, "1!");
            assertThat(PlainSql.list(connection, "SELECT writable FROM corrosion_members", row -> row.getBoolean(1)))
                    .containsExactly(canWrite);
        }
    }
}
