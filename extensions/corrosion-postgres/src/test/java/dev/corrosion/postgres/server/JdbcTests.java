package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionOptions.SchemaSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.util.PSQLException;

/** Tests the server with PostgreSQL's JDBC driver. */
@NullUnmarked
class JdbcTests {

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        node.corrosion.write(
                dev.corrosion.Statement.of("DELETE FROM todo"),
                dev.corrosion.Statement.of(
                        "INSERT INTO todo (id, title, weight, data, done) VALUES (1, 'milk', 1.5, x'00ff', 1)"),
                dev.corrosion.Statement.of("INSERT INTO todo (id, title) VALUES (2, 'brëad')"));
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    private static long count(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT count(*) FROM todo")) {
            assertThat(rows.next()).isTrue();
            return rows.getLong(1);
        }
    }

    private static String stateOf(ThrowingCallable call) {
        SQLException[] failure = new SQLException[1];
        assertThatThrownBy(call).isInstanceOfSatisfying(SQLException.class, e -> failure[0] = e);
        return failure[0].getSQLState();
    }

    /** With a threshold of -1, values are binary from the first execution; with 1, the statement is prepared on the server. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2})
    void readsValues(int prepareThreshold) throws SQLException {
        try (Connection connection = node.connect("prepareThreshold", String.valueOf(prepareThreshold));
                PreparedStatement select = connection.prepareStatement(
                        "SELECT id, title, weight, data, done, id + 1 AS next FROM todo WHERE id = ?")) {
            for (int i = 0; i < 4; i++) {
                select.setLong(1, 1);
                try (ResultSet row = select.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getObject("id")).isEqualTo(1L);
                    assertThat(row.getObject("title")).isEqualTo("milk");
                    assertThat(row.getObject("weight")).isEqualTo(1.5);
                    assertThat(row.getBytes("data")).isEqualTo(new byte[] {0, -1});
                    assertThat(row.getObject("done")).isEqualTo(true);
                    assertThat(row.getLong("next")).isEqualTo(2);
                    assertThat(row.next()).isFalse();
                }
                select.setLong(1, 2);
                try (ResultSet row = select.executeQuery()) {
                    assertThat(row.next()).isTrue();
                    assertThat(row.getString(2)).isEqualTo("brëad");
                    assertThat(row.getObject(3)).isNull();
                    assertThat(row.getObject(5)).isNull();
                }
            }
        }
    }

    @Test
    void returnsAllGeneratedKeysOfABatch() throws SQLException {
        List<String> returned = new ArrayList<>();
        try (Connection connection = node.connect();
                PreparedStatement insert =
                        connection.prepareStatement("INSERT INTO todo (title) VALUES (?), (?)", new String[] {"id"})) {
            for (String title : List.of("x", "y")) {
                insert.setString(1, title + 1);
                insert.setString(2, title + 2);
                insert.addBatch();
            }
            insert.executeBatch();
            try (ResultSet keys = insert.getGeneratedKeys()) {
                while (keys.next()) {
                    returned.add(node.corrosion
                            .query(dev.corrosion.Statement.of("SELECT title FROM todo WHERE id = ?", keys.getLong(1)))
                            .get(0)
                            .getString("title"));
                }
            }
        }
        assertThat(returned).containsExactly("x1", "x2", "y1", "y2");
    }

    @Test
    void writesValuesAndReturnsKeys() throws SQLException {
        try (Connection connection = node.connect();
                PreparedStatement insert = connection.prepareStatement(
                        "INSERT INTO todo (id, title, weight, data) VALUES (?, ?, ?, ?)",
                        Statement.RETURN_GENERATED_KEYS)) {
            insert.setInt(1, 7);
            insert.setString(2, "eggs");
            insert.setNull(3, java.sql.Types.DOUBLE);
            insert.setBytes(4, new byte[] {1, 2, 3});

            assertThat(insert.executeUpdate()).isEqualTo(1);
            try (ResultSet keys = insert.getGeneratedKeys()) {
                assertThat(keys.next()).isTrue();
                assertThat(keys.getLong("id")).isEqualTo(7);
            }
        }
        assertThat(node.corrosion
                        .query(dev.corrosion.Statement.of(
                                "SELECT typeof(id), title, weight, hex(data) FROM todo WHERE id = 7"))
                        .get(0)
                        .values())
                .containsExactly("integer", "eggs", null, "010203");
    }

    @Test
    void batchIsOneTransaction() throws SQLException {
        try (Connection connection = node.connect();
                PreparedStatement insert = connection.prepareStatement("INSERT INTO todo (id, title) VALUES (?, ?)")) {
            for (int i = 10; i < 500; i++) {
                insert.setInt(1, i);
                insert.setString(2, "row " + i);
                insert.addBatch();
            }
            assertThat(insert.executeBatch()).hasSize(490).containsOnly(1);
            assertThat(count(connection)).isEqualTo(492);

            insert.setInt(1, 1000);
            insert.setString(2, "");
            insert.addBatch();
            insert.setInt(1, 1);
            insert.addBatch();
            assertThat(stateOf(insert::executeBatch)).isEqualTo("23505");
            assertThat(count(connection)).isEqualTo(492);
        }
    }

    @Test
    void readsWithCursor() throws SQLException {
        String numbers =
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 5000) SELECT i FROM n";
        try (Connection connection = node.connect();
                Statement statement = connection.createStatement()) {
            connection.setAutoCommit(false);
            statement.setFetchSize(100);
            long sum = 0;
            try (ResultSet rows = statement.executeQuery(numbers)) {
                assertThat(rows.next()).isTrue();
                sum += rows.getLong(1);
                assertThat(count(connection)).isEqualTo(2); // another query meanwhile
                while (rows.next()) {
                    sum += rows.getLong(1);
                }
            }
            assertThat(sum).isEqualTo(5000L * 5001 / 2);
            connection.commit();
        }
    }

    @Test
    void onlyWritesTakeTheWriter() throws SQLException {
        try (Connection reading = node.connect();
                Connection writing = node.connect()) {
            reading.setAutoCommit(false);
            writing.setAutoCommit(false);
            assertThat(count(reading)).isEqualTo(2);

            execute(writing, "INSERT INTO todo (id) VALUES (3)");
            assertThat(count(writing)).isEqualTo(3);
            assertThat(count(reading)).isEqualTo(2);
            writing.commit();

            assertThat(count(reading)).isEqualTo(3); // READ COMMITTED
            execute(reading, "INSERT INTO todo (id) VALUES (4)");
            reading.rollback();
            assertThat(count(reading)).isEqualTo(3);
        }
    }

    @Test
    void readOnlyTransactionKeepsItsSnapshot() throws SQLException {
        try (Connection connection = node.connect()) {
            execute(connection, "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
            assertThat(count(connection)).isEqualTo(2);
            node.corrosion.write(dev.corrosion.Statement.of("INSERT INTO todo (id) VALUES (3)"));
            assertThat(count(connection)).isEqualTo(2);
            assertThat(stateOf(() -> execute(connection, "DELETE FROM todo"))).isEqualTo("25006");
            execute(connection, "ROLLBACK");

            assertThat(count(connection)).isEqualTo(3);
            execute(connection, "DELETE FROM todo");
            assertThat(count(connection)).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"REPEATABLE READ", "SERIALIZABLE"})
    void isolatedReaderStopsNobodyAndCannotWriteOnStaleReads(String level) throws SQLException {
        try (Connection connection = node.connect()) {
            execute(connection, "BEGIN ISOLATION LEVEL " + level);
            execute(connection, "SAVEPOINT s");
            execute(connection, "SELECT id FROM todo");
            node.corrosion.write(dev.corrosion.Statement.of("INSERT INTO todo (id) VALUES (3)"));
            assertThat(count(connection)).isEqualTo(2);
            assertThat(stateOf(() -> execute(connection, "DELETE FROM todo"))).isEqualTo("40001");
            execute(connection, "ROLLBACK TO s");
            assertThat(stateOf(() -> count(connection))).isEqualTo("40001");
            execute(connection, "ROLLBACK");
            assertThat(count(connection)).isEqualTo(3);
        }
    }

    @Test
    void isolatedTransactionWritesIfItsReadsStillHold() throws SQLException {
        try (Connection connection = node.connect();
                Statement cursor = connection.createStatement()) {
            connection.setAutoCommit(false);
            connection.setTransactionIsolation(Connection.TRANSACTION_SERIALIZABLE);
            assertThat(count(connection)).isEqualTo(2);
            execute(connection, "SELECT random()");
            cursor.setFetchSize(1);
            ResultSet rows = cursor.executeQuery("SELECT id FROM todo");
            node.corrosion.write(dev.corrosion.Statement.of("UPDATE todo SET title = 'other'"));
            execute(connection, "INSERT INTO todo (id) VALUES (4)");
            assertThat(count(connection)).isEqualTo(3);
            assertThat(List.of(rows.next(), rows.next(), rows.next())).containsExactly(true, true, false);
            connection.commit();

            execute(connection, "SELECT random() FROM todo");
            execute(connection, "INSERT INTO todo (id) VALUES (5)");
            connection.commit();
            assertThat(count(connection)).isEqualTo(4);
        }
    }

    @Test
    void readOnlyConnectionCannotWrite() throws SQLException {
        try (Connection connection = node.connect("readOnlyMode", "always")) {
            connection.setReadOnly(true);
            assertThat(stateOf(() -> execute(connection, "DELETE FROM todo"))).isEqualTo("25006");
            connection.setReadOnly(false);
            execute(connection, "DELETE FROM todo");
            assertThat(count(connection)).isZero();
        }
    }

    @Test
    void localSettingEndsWithTransaction() throws SQLException {
        try (Connection connection = node.connect("ApplicationName", "tests")) {
            connection.setAutoCommit(false);
            execute(connection, "SET LOCAL application_name = 'changed'");
            assertThat(connection.getClientInfo("ApplicationName")).isEqualTo("changed");
            connection.commit();
            execute(connection, "SELECT 1");
            assertThat(connection.getClientInfo("ApplicationName")).isEqualTo("tests");
        }
    }

    @Test
    void savepointsBeforeAndAfterFirstWrite() throws SQLException {
        try (Connection connection = node.connect()) {
            connection.setAutoCommit(false);
            Savepoint first = connection.setSavepoint("first");
            execute(connection, "INSERT INTO todo (id) VALUES (3)");
            Savepoint second = connection.setSavepoint("second");
            execute(connection, "INSERT INTO todo (id) VALUES (4)");
            assertThat(stateOf(() -> execute(connection, "INSERT INTO todo (id) VALUES (4)")))
                    .isEqualTo("23505");
            assertThat(stateOf(() -> count(connection))).isEqualTo("25P02");

            connection.rollback(second);
            assertThat(count(connection)).isEqualTo(3);
            connection.rollback(first);
            assertThat(count(connection)).isEqualTo(2);
            execute(connection, "INSERT INTO todo (id) VALUES (5)");
            connection.releaseSavepoint(first);
            connection.commit();

            assertThat(count(connection)).isEqualTo(3);
        }
    }

    /** The driver sets a savepoint before each statement. */
    @Test
    void continuesAfterErrorWithAutosave() throws SQLException {
        try (Connection connection = node.connect("autosave", "always", "cleanupSavepoints", "true")) {
            connection.setAutoCommit(false);
            execute(connection, "INSERT INTO todo (id) VALUES (3)");
            assertThat(stateOf(() -> execute(connection, "INSERT INTO todo (id) VALUES (3)")))
                    .isEqualTo("23505");
            execute(connection, "INSERT INTO todo (id) VALUES (4)");
            connection.commit();

            assertThat(count(connection)).isEqualTo(4);
        }
    }

    @Test
    void errorsHaveCodesOfPostgres() throws SQLException {
        try (Connection connection = node.connect()) {
            assertThat(stateOf(() -> execute(connection, "SELECT * FROM nowhere")))
                    .isEqualTo("42P01");
            assertThat(stateOf(() -> execute(connection, "SELECT missing FROM todo")))
                    .isEqualTo("42703");
            assertThat(stateOf(() -> execute(connection, "INSERT INTO todo (id, missing) VALUES (1, 2)")))
                    .isEqualTo("42703");
            assertThat(stateOf(() -> execute(connection, "INSERT INTO todo (id) VALUES (1)")))
                    .isEqualTo("23505");
            assertThat(stateOf(() -> execute(connection, "INSERT INTO todo (id, title) VALUES (9, NULL)")))
                    .isEqualTo("23502");
            assertThat(connection.isValid(5)).isTrue();
        }
    }

    @Test
    void enforcesForeignKeys(@TempDir Path own) throws SQLException {
        String schema = TestNode.SCHEMA + """
                CREATE TABLE note (id INTEGER PRIMARY KEY, todo INTEGER REFERENCES todo DEFERRABLE INITIALLY DEFERRED);""";
        try (TestNode other = TestNode.start(own)) {
            other.corrosion.migrate(List.of(new SchemaSource("notes", schema)), false);
            try (Connection connection = other.connect()) {
                assertThat(stateOf(() -> execute(connection, "INSERT INTO note VALUES (1, 7)")))
                        .isEqualTo("23503");
                connection.setAutoCommit(false);
                execute(connection, "INSERT INTO note VALUES (1, 7)");
                assertThat(stateOf(connection::commit)).isEqualTo("23503");
                assertThat(TestNode.answer(connection, "SELECT count(*) FROM note"))
                        .isEqualTo("0");
            }
        }
    }

    @Test
    void errorTellsPosition() throws SQLException {
        try (Connection connection = node.connect()) {
            assertThatThrownBy(() -> execute(connection, "SELECT 'é', missing FROM todo"))
                    .isInstanceOfSatisfying(PSQLException.class, e -> assertThat(
                                    e.getServerErrorMessage().getPosition())
                            .isEqualTo(13));
        }
    }

    @Test
    void cancelsStatement() throws SQLException {
        String endless = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n";
        try (Connection connection = node.connect();
                Statement statement = connection.createStatement()) {
            statement.setQueryTimeout(1); // the driver then sends a cancel request
            assertThat(stateOf(() -> statement.executeQuery(endless))).isEqualTo("57014");

            execute(connection, "SET statement_timeout = '200ms'");
            statement.setQueryTimeout(0);
            assertThatThrownBy(() -> statement.executeQuery(endless))
                    .hasMessageContaining("the statement exceeded its timeout");
            assertThat(count(connection)).isEqualTo(2);
        }
    }

    @Test
    void cancelsWaitForTheWriter() throws Exception {
        try (Connection writing = node.connect();
                Connection waiting = node.connect();
                Statement statement = waiting.createStatement()) {
            writing.setAutoCommit(false);
            execute(writing, "INSERT INTO todo (id) VALUES (3)");
            statement.setQueryTimeout(1);

            assertThat(stateOf(() -> statement.executeUpdate("INSERT INTO todo (id) VALUES (4)")))
                    .isEqualTo("57014");
            writing.commit();
            assertThat(count(waiting)).isEqualTo(3);
        }
    }

    @Test
    void manyConnectionsWriteAtTheSameTime() {
        List<CompletableFuture<Void>> clients = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            int first = 100 * (i + 1);
            clients.add(CompletableFuture.runAsync(() -> {
                try (Connection connection = node.connect();
                        PreparedStatement insert = connection.prepareStatement("INSERT INTO todo (id) VALUES (?)")) {
                    for (int id = first; id < first + 20; id++) {
                        insert.setInt(1, id);
                        insert.executeUpdate();
                    }
                } catch (SQLException e) {
                    throw new IllegalStateException(e);
                }
            }));
        }
        clients.forEach(CompletableFuture::join);

        assertThat(node.corrosion
                        .query(dev.corrosion.Statement.of("SELECT count(*) FROM todo"))
                        .get(0)
                        .values())
                .containsExactly(162L);
    }
}
