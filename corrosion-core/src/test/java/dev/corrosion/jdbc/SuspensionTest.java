package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.add;
import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.ids;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.crdt.Share;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.OpenTransaction;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A thread with an open JDBC transaction writes beside it. */
class SuspensionTest {

    private TestNode node;

    @BeforeEach
    void open(@TempDir Path directory) {
        node = TestNode.open(directory.resolve("a"));
    }

    @AfterEach
    void close() {
        node.close();
    }

    private void writeSeparately(String id) {
        node.corrosion.write(Statement.of("INSERT INTO todo (id) VALUES (?)", id));
    }

    private static void assertConflict(ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(SQLTransactionRollbackException.class, e -> assertThat(e.getSQLState())
                        .isEqualTo("40001"));
    }

    @Test
    void aThreadUsesSeveralTransactionsInAnyOrder() throws SQLException {
        try (Connection first = node.begin();
                Connection second = node.begin();
                Connection single = node.connect()) {
            add(first, "a");
            add(second, "b");
            add(first, "c");
            add(single, "d");
            add(second, "e");
            writeSeparately("f");
            assertThat(node.committed()).containsExactly("d", "f");
            first.commit();
            assertThat(node.committed()).containsExactly("a", "c", "d", "f");
            second.rollback();
        }

        assertThat(node.committed()).containsExactly("a", "c", "d", "f");
        assertThat(node.versions()).isEqualTo(4);
    }

    /** The share is what other nodes add up, so it must count the replayed increment once. */
    @Test
    void replayedIncrementBuildsOnTheOneThatHasPassedIt() throws SQLException {
        node.corrosion.write(Statement.of("INSERT INTO marker VALUES (1, 1000)"));
        try (Connection connection = node.begin()) {
            for (int i = 0; i < 2; i++) {
                TestNode.execute(connection, "UPDATE marker SET n = n + 1");
                node.corrosion.write(Statement.of("UPDATE marker SET n = n + 10"));
            }
            connection.commit();
        }

        assertThat(node.corrosion.query(Statement.of("SELECT n FROM marker")))
                .extracting(row -> row.getLong("n"))
                .containsExactly(1022L);
        assertThat(node.corrosion.query(Statement.of("SELECT cid, val FROM __corrosion_parked WHERE tbl = 'marker'")))
                .map(row -> Share.parse("n", String.valueOf(row.get("cid")), row.get("val")))
                .extracting(Share::total)
                .containsExactly(new Share.Total(4, BigDecimal.valueOf(22)));
    }

    @Test
    void failsIfWhatItHasReadHasChanged() throws SQLException {
        try (Connection connection = node.begin()) {
            assertThat(ids(connection)).isEmpty();
            add(connection, "lost");
            writeSeparately("a");

            assertConflict(() -> ids(connection));
            assertConflict(connection::commit);

            assertThat(ids(connection)).containsExactly("a");
            writeSeparately("b");
            connection.commit(); // nothing is written that could depend on the read
        }

        assertThat(node.committed()).containsExactly("a", "b");
    }

    @Test
    void rowsThatWereNotReadMayChange() throws SQLException {
        writeSeparately("a");
        try (Connection connection = node.begin()) {
            try (java.sql.Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT id FROM todo ORDER BY id")) {
                assertThat(rows.next()).isTrue();
            }
            writeSeparately("b");
            add(connection, "c");
            connection.commit();
        }

        assertThat(node.committed()).containsExactly("a", "b", "c");
    }

    @Test
    @Tag("medium")
    void batchesAndGeneratedKeysAreReplayedAndReplicated(@TempDir Path directory) throws SQLException {
        try (TestNode other = TestNode.open(directory.resolve("b"), node.address());
                Connection connection = other.begin()) {
            long key;
            try (PreparedStatement insert = connection.prepareStatement(
                    "INSERT INTO numbered (title) VALUES (?)", java.sql.Statement.RETURN_GENERATED_KEYS)) {
                for (String title : List.of("x", "y")) {
                    insert.setString(1, title);
                    insert.addBatch();
                }
                insert.executeBatch();
                try (ResultSet keys = insert.getGeneratedKeys()) {
                    keys.next();
                    key = keys.getLong(1);
                }
                other.corrosion.write(Statement.of("INSERT INTO numbered (title) VALUES ('separate')"));
                insert.setString(1, "z");
                insert.executeUpdate();
            }
            connection.commit();

            await().until(() -> node.corrosion
                            .query(Statement.of("SELECT id FROM numbered"))
                            .size()
                    == 4);
            assertThat(node.corrosion.query(Statement.of("SELECT title FROM numbered WHERE id = ?", key)))
                    .extracting(row -> row.getString("title"))
                    .containsExactly("x");
        }
    }

    @Test
    void randomFunctionsBehaveLikeThoseOfSqlite() throws SQLException {
        try (Connection connection = node.begin()) {
            assertThat(query(
                            connection,
                            "WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 100)"
                                    + " SELECT count(DISTINCT random()) + count(DISTINCT randomblob(16)) FROM n"))
                    .containsExactly("200");
            assertThat(query(connection, "SELECT length(randomblob(column1)) FROM (VALUES (3), (0), (-1), (NULL))"))
                    .containsExactly("3", "1", "1", "1");
            assertThatThrownBy(() -> query(connection, "SELECT length(randomblob(1e12))"))
                    .hasMessageContaining("too big");
        }
    }

    /** A reader has SQLite's own functions. */
    @Test
    void timeFunctionsBehaveLikeThoseOfSqlite() throws SQLException {
        List<String> calls = List.of(
                "date('2026-03-14', '+1 month', 'start of month')",
                "time('12:30:45.678', 'subsec')",
                "datetime(1700000000, 'unixepoch')",
                "datetime(2460000.25)",
                "datetime(CAST('2026-03-14' AS BLOB))",
                "datetime('nonsense')",
                "datetime(NULL)",
                "datetime('')",
                "julianday('2026-03-14T12:00:00Z')",
                "unixepoch('2026-03-14T12:00:00.5Z', 'subsec')",
                "unixepoch('2026-03-14')",
                "strftime('%Y ü %j', '2026-03-14')",
                "strftime('', 0)",
                "strftime()",
                "timediff('2026-03-14', '2025-01-01')",
                "timediff('now', 'NOW')",
                "typeof(unixepoch('subsec')) || typeof(unixepoch())",
                "current_timestamp = datetime('now') AND current_date = date() AND current_time = time()",
                "datetime('now', 'utc') = datetime('now')",
                "abs(unixepoch() - " + Instant.now().getEpochSecond() + ") < 3600");
        try (Connection writing = node.begin();
                Connection reading = node.connect()) {
            for (String call : calls) {
                // With the parameter 'now', the writer replaces all functions of the statement.
                try (PreparedStatement replacing = writing.prepareStatement("SELECT ?, " + call)) {
                    replacing.setString(1, "now");
                    replacing.executeQuery().close();
                }
                String sql = "SELECT quote(" + call + ")";
                assertThat(query(writing, sql)).as(call).isEqualTo(query(reading, sql));
            }
        }
    }

    @Test
    void timeFunctionsServeTheSchema(@TempDir Path directory) throws SQLException {
        String schema = """
                CREATE TABLE event (
                    id TEXT PRIMARY KEY, at TEXT DEFAULT CURRENT_TIMESTAMP CHECK (date(at) IS NOT NULL));
                CREATE INDEX event_day ON event (date(at));""";
        try (TestNode timed = TestNode.withSchema(directory, schema);
                Connection connection = timed.begin()) {
            execute(connection, "INSERT INTO event (id) VALUES ('a')");
            timed.corrosion.write(Statement.of("INSERT INTO event VALUES ('b', '2020-02-02 10:00')"));
            connection.commit();
            timed.corrosion.write(Statement.of("INSERT INTO event (id) VALUES ('c')"));

            connection.setAutoCommit(true);
            assertThat(query(
                            connection,
                            "SELECT id FROM event INDEXED BY event_day WHERE date(at) > '2021' ORDER BY id"))
                    .containsExactly("a", "c");
            assertThat(query(connection, "PRAGMA integrity_check")).containsExactly("ok");
        }
    }

    @Test
    void aTransactionOfAnotherProcessIsNotSuspended() throws SQLException {
        try (Connection connection = node.begin()) {
            connection.setClientInfo(OpenTransaction.REMOTE_CLIENT, "true");
            add(connection, "a");

            assertThatThrownBy(() -> writeSeparately("b")).hasMessageContaining("would wait for itself");
            connection.commit();
        }

        assertThat(node.committed()).containsExactly("a");
    }

    @Test
    @Tag("medium")
    void aTransactionThatIsTooLargeForAReplayKeepsTheWriter() throws SQLException {
        byte[] megabyte = new byte[1 << 20];
        try (Connection connection = node.begin();
                PreparedStatement measure = connection.prepareStatement("SELECT length(?)")) {
            add(connection, "a");
            for (long sent = 0; sent <= StatementLog.MAX_BYTES; sent += megabyte.length) {
                measure.setBytes(1, megabyte);
                measure.executeQuery().close();
            }

            assertThatThrownBy(() -> writeSeparately("b"))
                    .isInstanceOf(WriteException.class)
                    .hasMessageContaining("too large for a replay");
            connection.commit();
        }

        assertThat(node.committed()).containsExactly("a");
    }

    @Test
    @Tag("medium")
    void theSqlForNewIdsTakesNoRoomInTheLog(@TempDir Path directory) throws SQLException {
        int rows = 100;
        long bytesForAnId = 150;
        String insert = "INSERT OR IGNORE INTO t VALUES (?1)" + ", (?1)".repeat(rows - 1);
        try (TestNode other = TestNode.withSchema(directory, "CREATE TABLE t (id INTEGER PRIMARY KEY);");
                Connection connection = other.begin();
                PreparedStatement batch = connection.prepareStatement(insert)) {
            for (long bytes = 0; bytes <= StatementLog.MAX_BYTES; bytes += rows * bytesForAnId) {
                batch.setInt(1, 1);
                batch.addBatch();
            }
            batch.executeBatch();

            other.corrosion.write(Statement.of("INSERT INTO t VALUES (2)"));
            connection.commit();

            assertThat(query(connection, "SELECT id FROM t ORDER BY id")).containsExactly("1", "2");
        }
    }

    @Test
    void closingTheNodeEndsASuspendedTransaction() throws SQLException {
        try (Connection first = node.begin();
                Connection second = node.begin()) {
            add(first, "a");
            add(second, "b");

            node.close();

            assertThatThrownBy(first::commit).hasMessageContaining("closed");
            assertThatThrownBy(second::commit).hasMessageContaining("closed");
        }
    }

    @Test
    void aSuspendedTransactionKeepsItsDeadline() throws SQLException {
        try (Connection connection = node.begin(TestNode.PATIENT.withTransactionTimeout(Duration.ofMillis(200)))) {
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 100_000; i++) {
                            execute(connection, "DELETE FROM marker");
                            writeSeparately("row " + i);
                        }
                    })
                    .hasMessageContaining("DataSourceOptions.transactionTimeout");
        }
    }

    @Test
    void aForgottenTransactionEndsAtItsDeadline() throws SQLException {
        Duration idle = Duration.ofMillis(50);
        try (Connection connection =
                node.begin(TestNode.PATIENT.withIdleTimeout(idle).withTransactionTimeout(idle.multipliedBy(20)))) {
            add(connection, "lost");

            await().pollInSameThread()
                    .until(() -> !NodeInternals.of(node.corrosion).callerHasTransaction());

            assertThatThrownBy(connection::commit).hasMessageContaining("DataSourceOptions.transactionTimeout");
        }
    }
}
