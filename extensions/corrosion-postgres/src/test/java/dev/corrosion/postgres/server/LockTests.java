package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.TestNode.answer;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests locks and isolation. */
@Tag("long")
@NullUnmarked
class LockTests {

    private static TestNode node;
    private Connection connection;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory, PostgresOptions.local(0), """
            CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, n INTEGER);
            """);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void connect() throws SQLException {
        connection = node.connect();
        assertThat(answer(connection, "DELETE FROM t; INSERT INTO t VALUES (1, 0), (2, 0), (3, 0)"))
                .isEmpty();
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            BEGIN; SELECT n FROM t WHERE id = 1 FOR UPDATE                                    | false
            BEGIN; SELECT n FROM t; SELECT n FROM t WHERE id = 1 FOR NO KEY UPDATE SKIP LOCKED | false
            BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT n FROM t WHERE id = 1               | true
            """)
    void noIncrementIsLost(String read, boolean repeats) throws Exception {
        Callable<Void> increments = () -> {
            try (Connection own = node.connect()) {
                for (int done = 0; done < 50; ) {
                    String state = answer(own, "UPDATE t SET n = " + answer(own, read) + " + 1 WHERE id = 1");
                    assertThat(state).isIn("", repeats ? "40001" : "");
                    answer(own, state.isEmpty() ? "COMMIT" : "ROLLBACK");
                    done += state.isEmpty() ? 1 : 0;
                }
            }
            return null;
        };
        ExecutorService threads = Executors.newFixedThreadPool(4);
        try {
            for (Future<Void> thread : threads.invokeAll(Collections.nCopies(4, increments))) {
                thread.get();
            }
        } finally {
            threads.shutdown();
        }

        assertThat(answer(connection, "SELECT n FROM t WHERE id = 1")).isEqualTo("200");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT n FROM t FOR SHARE",
                "SELECT n FROM t a FOR KEY SHARE OF a",
                "WITH w AS (SELECT n FROM t FOR UPDATE) SELECT * FROM w",
                "SELECT (SELECT n FROM t LIMIT 1 FOR UPDATE)"
            })
    void lockStopsWritesButNoQueries(String lock) throws SQLException {
        try (Connection other = node.connect()) {
            assertThat(answer(connection, "BEGIN; " + lock)).isEqualTo("0");

            assertThat(answer(other, "SET lock_timeout = 1; DELETE FROM t")).isEqualTo("55P03");
            assertThat(answer(other, "SELECT count(*) FROM t")).isEqualTo("3");
        }
    }

    @Test
    void savepointOutlastsAFailedNowait() throws SQLException {
        try (Connection other = node.connect()) {
            answer(other, "BEGIN; SELECT n FROM t FOR UPDATE");
            assertThat(answer(connection, "BEGIN; SAVEPOINT s; SELECT n FROM t FOR UPDATE NOWAIT"))
                    .isEqualTo("55P03");
        }

        assertThat(answer(connection, "ROLLBACK TO s; DELETE FROM t; ROLLBACK TO s; SELECT count(*) FROM t"))
                .isEqualTo("3");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "BEGIN; SET transaction_isolation = 'repeatable read'",
                "BEGIN ISOLATION LEVEL SERIALIZABLE; BEGIN; RESET ALL; SET TRANSACTION NOT DEFERRABLE"
            })
    void confirmedIsolationHolds(String begin) throws SQLException {
        try (Connection other = node.connect()) {
            answer(connection, begin + "; SELECT n FROM t");
            answer(other, "UPDATE t SET n = 1");

            assertThat(answer(connection, "SELECT n FROM t")).isEqualTo("0");
            assertThat(answer(connection, "SELECT n FROM t FOR UPDATE")).isEqualTo("40001");
        }
    }

    @Test
    void openResultDoesNotShowLaterWrites() throws SQLException {
        connection.setAutoCommit(false);
        answer(connection, "UPDATE t SET n = 5");
        List<Integer> seen = new ArrayList<>();
        try (Statement statement = connection.createStatement()) {
            statement.setFetchSize(1);
            ResultSet rows = statement.executeQuery("SELECT id + n FROM t ORDER BY id FOR UPDATE");
            while (rows.next()) {
                seen.add(rows.getInt(1));
                assertThat(answer(connection, "UPDATE t SET n = n + 10")).isEmpty();
            }
        }

        assertThat(seen).containsExactly(6, 7, 8);
    }

    @Test
    void writeIsRefusedWhileAHugeResultIsOpen() throws SQLException {
        connection.setAutoCommit(false);
        try (Statement statement = connection.createStatement()) {
            statement.setFetchSize(1);
            statement.executeQuery("SELECT repeat('x', 300000) FROM t, t a, t b, t c FOR UPDATE");

            assertThat(answer(connection, "DELETE FROM t")).isEqualTo("54000");
        }
    }
}
