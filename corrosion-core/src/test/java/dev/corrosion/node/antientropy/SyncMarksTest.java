package dev.corrosion.node.antientropy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.sync.SyncStateMachine.Memory;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A snapshot brings the data of a peer, but not the state of that peer. */
class SyncMarksTest {

    @ParameterizedTest
    @CsvSource({"false, true", "true, false", "true, true"})
    void installedSnapshotIsPartOfFirstCopyIfThisDatabaseIs(boolean here, boolean peer) throws SQLException {
        try (Connection database = open(here);
                Connection snapshot = open(peer)) {
            SyncMarks.copy(database, snapshot);

            assertThat(SyncMarks.isJoining(snapshot)).isEqualTo(here);
        }
    }

    @Test
    void installedSnapshotCountsTheAbsentMembersOfThisNode() throws SQLException {
        try (Connection database = open(false);
                Connection snapshot = open(false)) {
            SyncMarks.store(database, new Memory(List.of(actor(1), actor(2)), Duration.ZERO, false));
            SyncMarks.store(snapshot, new Memory(List.of(actor(2), actor(3)), Duration.ofHours(1), true));
            PlainSql.execute(snapshot, "INSERT INTO __corrosion_meta VALUES ('format', 2)");

            SyncMarks.copy(database, snapshot);

            assertThat(PlainSql.texts(snapshot, "SELECT name || '=' || value FROM __corrosion_meta"))
                    .containsExactlyInAnyOrder(
                            "absent " + actor(1) + "=1",
                            "absent " + actor(2) + "=1",
                            "alone_millis=0",
                            "refused=0",
                            "format=2");
        }
    }

    private static ActorId actor(int number) {
        return new ActorId(new UUID(0, number));
    }

    private static Connection open(boolean joining) throws SQLException {
        Connection connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        PlainSql.execute(connection, "CREATE TABLE __corrosion_meta (name TEXT PRIMARY KEY, value INTEGER)");
        if (joining) {
            PlainSql.execute(connection, "INSERT INTO __corrosion_meta VALUES ('joining', 1)");
        }
        return connection;
    }
}
