package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.add;
import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.ids;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.corrosion.sql.SqliteMessages;
import java.io.ByteArrayInputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.BatchUpdateException;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLSyntaxErrorException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteConnection;

/** Behavior required by JDBC, on a single node. */
class JdbcTest {

    static TestNode node;

    Connection connection;

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.open(directory);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void connect() throws SQLException {
        connection = node.connect();
        execute(connection, "DELETE FROM todo");
        execute(connection, "DELETE FROM numbered");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @Test
    void autocommitWriteIsOneVersionAndVisibleToTheNextRead() throws SQLException {
        long before = node.versions();
        add(connection, "a");

        assertThat(ids(connection)).containsExactly("a");
        assertThat(node.committed()).containsExactly("a");
        assertThat(node.versions()).isEqualTo(before + 2);
    }

    @Test
    void transactionIsOneVersionAndSeesItsOwnWrites() throws SQLException {
        long before = node.versions();
        connection.setAutoCommit(false);
        add(connection, "a");
        add(connection, "b");

        assertThat(ids(connection)).containsExactly("a", "b");
        assertThat(node.committed()).isEmpty();
        connection.commit();

        assertThat(node.committed()).containsExactly("a", "b");
        assertThat(node.versions()).isEqualTo(before + 2);
    }

    @Test
    void connectionIsUsableAfterARollback() throws SQLException {
        long before = node.versions();
        connection.setAutoCommit(false);
        add(connection, "a");
        connection.rollback();
        assertThat(ids(connection)).isEmpty();
        connection.commit();
        assertThat(node.versions()).isEqualTo(before + 1);

        add(connection, "b");
        connection.setAutoCommit(true);
        assertThat(node.committed()).containsExactly("b");
    }

    @Test
    void closeRollsBackTheOpenTransaction() throws SQLException {
        try (Connection other = node.begin()) {
            add(other, "a");
        }
        assertThat(node.committed()).isEmpty();
    }

    @Test
    void preparedStatementKeepsItsParametersAcrossTransactions() throws SQLException {
        connection.setAutoCommit(false);
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO todo (id, title) VALUES (?, ?)")) {
            insert.setString(2, "same");
            for (String id : List.of("a", "b")) {
                insert.setString(1, id);
                assertThat(insert.executeUpdate()).isEqualTo(1);
                connection.commit();
            }
        }
        assertThat(query(connection, "SELECT title FROM todo")).containsExactly("same", "same");
    }

    @Test
    void commitsWhenTheRowsOfReturningHaveBeenRead() throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO numbered (title) VALUES (?), (?) RETURNING id, title")) {
            insert.setString(1, "x");
            insert.setString(2, "y");
            try (ResultSet rows = insert.executeQuery()) {
                List<String> titles = new ArrayList<>();
                while (rows.next()) {
                    titles.add(rows.getString("title"));
                }
                assertThat(titles).containsExactly("x", "y");
                assertThat(query(node.connect(), "SELECT count(*) FROM numbered"))
                        .containsExactly("2");
            }
        }
        assertThat(execute(connection, "UPDATE numbered SET title = 'z' RETURNING id"))
                .isEqualTo(2);
        assertThat(query(connection, "SELECT DISTINCT title FROM numbered")).containsExactly("z");
    }

    @Test
    void generatedKeysBelongToTheTableNotToReplicationMetadata() throws SQLException {
        try (PreparedStatement insert = connection.prepareStatement(
                "INSERT INTO numbered (title) VALUES (?)", Statement.RETURN_GENERATED_KEYS)) {
            insert.setString(1, "x");
            insert.executeUpdate();
            assertThat(keys(insert)).containsExactly(idOf("x"));

            for (String title : List.of("y", "z")) {
                insert.setString(1, title);
                insert.addBatch();
            }
            assertThat(insert.executeBatch()).containsExactly(1, 1);
            assertThat(keys(insert)).containsExactly(idOf("y"), idOf("z"));
        }
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO numbered (title) VALUES ('w')", new String[] {"id"})) {
            insert.executeUpdate();
            try (ResultSet key = insert.getGeneratedKeys()) {
                assertThat(key.next()).isTrue();
                assertThat(key.getLong("id")).isEqualTo(idOf("w"));
            }
        }
        try (Statement insert = connection.createStatement()) {
            insert.executeUpdate("INSERT INTO numbered (title) VALUES ('v')");
            assertThat(keys(insert)).as("not requested").isEmpty();
        }
    }

    private long idOf(String title) throws SQLException {
        return Long.parseLong(query(connection, "SELECT id FROM numbered WHERE title = '" + title + "'")
                .get(0));
    }

    private static List<Long> keys(Statement statement) throws SQLException {
        try (ResultSet rows = statement.getGeneratedKeys()) {
            List<Long> keys = new ArrayList<>();
            while (rows.next()) {
                keys.add(rows.getLong(1));
            }
            return keys;
        }
    }

    @Test
    void batchIsOneVersionAndReportsTheFailedEntry() throws SQLException {
        long before = node.versions();
        try (Statement batch = connection.createStatement()) {
            batch.addBatch("INSERT INTO todo (id) VALUES ('a')");
            batch.addBatch("INSERT INTO todo (id) VALUES ('b'), ('c')");
            assertThat(batch.executeLargeBatch()).containsExactly(1, 2);
            assertThat(node.versions()).isEqualTo(before + 2);

            batch.addBatch("INSERT INTO todo (id) VALUES ('d')");
            batch.addBatch("INSERT INTO todo (id) VALUES ('a')");
            BatchUpdateException failure = catchThrowableOfType(BatchUpdateException.class, () -> batch.executeBatch());
            assertThat(failure.getUpdateCounts()).containsExactly(1);
            assertThat(failure.getSQLState()).isEqualTo("23505");
        }
        assertThat(ids(connection)).containsExactly("a", "b", "c");
    }

    @Test
    void streamParametersCanBeExecutedRepeatedly() throws SQLException {
        byte[] bytes = {0, 1, 2, (byte) 255};
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO todo (id, title) VALUES (?, ? || '-' || hex(?))")) {
            insert.setCharacterStream(2, new StringReader("gr\u00fc\u00df"));
            insert.setBinaryStream(3, new ByteArrayInputStream(bytes), 4);
            for (String id : List.of("a", "b")) {
                insert.setAsciiStream(1, new ByteArrayInputStream(id.getBytes(StandardCharsets.US_ASCII)));
                insert.executeUpdate();
            }
        }
        assertThat(query(connection, "SELECT title FROM todo")).containsOnly("gr\u00fc\u00df-000102FF");
    }

    @Test
    void savepointsRollBackAPartOfATransaction() throws SQLException {
        connection.setAutoCommit(false);
        add(connection, "a");
        Savepoint first = connection.setSavepoint();
        add(connection, "b");
        Savepoint second = connection.setSavepoint("second");
        add(connection, "c");
        connection.rollback(second);
        connection.releaseSavepoint(second);
        assertThat(ids(connection)).containsExactly("a", "b");
        connection.rollback(first);
        connection.commit();

        assertThat(node.committed()).containsExactly("a");
        assertThatThrownBy(() -> connection.rollback(first)).hasMessageContaining("belongs to another transaction");
    }

    @Test
    void failedStatementDoesNotEndItsTransaction() throws SQLException {
        connection.setAutoCommit(false);
        add(connection, "a");
        assertThatThrownBy(() -> add(connection, "a")).isInstanceOf(SQLIntegrityConstraintViolationException.class);
        add(connection, "b");
        connection.commit();

        assertThat(node.committed()).containsExactly("a", "b");
    }

    @Test
    void transactionRolledBackBySqliteCannotContinue() throws SQLException {
        connection.setAutoCommit(false);
        add(connection, "a");
        assertThatThrownBy(() -> execute(connection, "INSERT OR ROLLBACK INTO todo (id) VALUES ('a')"))
                .isInstanceOf(SQLIntegrityConstraintViolationException.class);

        assertThatThrownBy(() -> add(connection, "b")).hasMessageContaining("rolled back by SQLite");
        assertThatThrownBy(() -> connection.commit()).hasMessageContaining("rolled back by SQLite");
        add(connection, "c");
        connection.commit();
        assertThat(node.committed()).containsExactly("c");
    }

    @Test
    void exceptionsHaveStandardClassesAndSqlStates() throws SQLException {
        add(connection, "a");
        SQLException duplicate = failure("INSERT INTO todo (id) VALUES ('a')");
        assertThat(duplicate.getErrorCode()).as("SQLite's code").isEqualTo(19);
        assertThat(duplicate.getSQLState()).isEqualTo("23505");
        assertThat(duplicate.getMessage()).contains("todo.id");
        assertThat(failure("UPDATE todo SET title = NULL").getSQLState()).isEqualTo("23502");
        assertThat(failure("INSERT INTO numbered (title) VALUES ('bad')").getSQLState())
                .isEqualTo("23514");
        assertFails("INSERT INTO nowhere VALUES (1)", SQLSyntaxErrorException.class, "no such table");
        assertFails("INSERT INTO todo (nothing) VALUES (1)", SQLSyntaxErrorException.class, "nothing");
        assertFails("UPDATE todo SET", SQLSyntaxErrorException.class, "incomplete");
        assertFails("CREATE TABLE mine (id)", SQLFeatureNotSupportedException.class, "schema files");
        assertFails("COMMIT", SQLFeatureNotSupportedException.class, "setAutoCommit");
        assertFails("PRAGMA foreign_keys = ON", SQLFeatureNotSupportedException.class, "shared");
    }

    private SQLException failure(String sql) {
        return catchThrowableOfType(SQLException.class, () -> execute(connection, sql));
    }

    private void assertFails(String sql, Class<? extends SQLException> type, String message) {
        assertThatThrownBy(() -> execute(connection, sql)).isInstanceOf(type).hasMessageContaining(message);
    }

    @Test
    void driverObjectsAreNotExposed() throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT 1")) {
            assertThat(statement.getConnection()).isSameAs(connection);
            assertThat(rows.getStatement()).isSameAs(statement);
            assertThat(connection.getMetaData().getConnection()).isSameAs(connection);
        }
        assertThat(connection.isWrapperFor(SQLiteConnection.class)).isFalse();
        assertThat(connection.unwrap(Connection.class)).isSameAs(connection);
        assertThatThrownBy(() -> connection.unwrap(SQLiteConnection.class)).isInstanceOf(SQLException.class);
        DataSource dataSource = node.corrosion.dataSource();
        assertThat(dataSource.unwrap(DataSource.class)).isSameAs(dataSource);
    }

    @Test
    void describesTablesAndStatementsWithoutRunningThem() throws SQLException {
        DatabaseMetaData metaData = connection.getMetaData();
        assertThat(metaData.getDatabaseProductName()).isEqualTo("SQLite");
        try (ResultSet columns = metaData.getColumns(null, null, "numbered", "%")) {
            List<String> names = new ArrayList<>();
            while (columns.next()) {
                names.add(columns.getString("COLUMN_NAME"));
            }
            assertThat(names).containsExactly("id", "title");
        }
        try (ResultSet tables = metaData.getTables(null, null, "%", new String[] {"TABLE", "VIEW"})) {
            List<String> names = new ArrayList<>();
            while (tables.next()) {
                names.add(tables.getString("TABLE_NAME"));
            }
            assertThat(names)
                    .as("without the node's own tables")
                    .containsExactlyInAnyOrder("marker", "numbered", "todo");
        }
        assertThat(query(connection, "PRAGMA table_info(numbered)")).hasSize(2);
        try (PreparedStatement select = connection.prepareStatement("SELECT id, title FROM todo WHERE id = ?")) {
            assertThat(select.getMetaData().getColumnLabel(2)).isEqualTo("title");
            assertThat(select.getParameterMetaData().getParameterCount()).isEqualTo(1);
            select.setString(1, "none");
            try (ResultSet rows = select.executeQuery()) {
                assertThat(rows.getMetaData().getColumnCount()).isEqualTo(2);
                assertThat(rows.next()).isFalse();
            }
        }
    }

    @Test
    void closedObjectsRejectCalls() throws SQLException {
        add(connection, "a");
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT * FROM todo");
        ResultSet again = statement.executeQuery("SELECT * FROM todo");
        assertThat(rows.isClosed()).isTrue();
        assertThatThrownBy(rows::next).hasMessageContaining("closed");
        assertThat(again.next()).isTrue();
        statement.close();
        assertThat(again.isClosed()).isTrue();
        assertThatThrownBy(() -> statement.executeQuery("SELECT 1")).hasMessageContaining("closed");

        connection.close();
        connection.close();
        assertThat(connection.isValid(1)).isFalse();
        assertThatThrownBy(() -> connection.createStatement()).hasMessageContaining("the connection is closed");
        assertThatThrownBy(() -> connection.commit()).hasMessageContaining("the connection is closed");
    }

    @Test
    void servesEveryIsolationLevelAsSerializable() throws SQLException {
        connection.setTransactionIsolation(Connection.TRANSACTION_READ_COMMITTED);
        assertThat(connection.getTransactionIsolation()).isEqualTo(Connection.TRANSACTION_SERIALIZABLE);
        assertThatThrownBy(() -> connection.setTransactionIsolation(Connection.TRANSACTION_NONE))
                .isInstanceOf(SQLException.class);
    }

    @Test
    void readOnlyConnectionRejectsWritesAndReadsOneSnapshot() throws SQLException {
        connection.setReadOnly(true);
        assertThatThrownBy(() -> add(connection, "a")).hasMessageContaining("read-only");
        connection.setAutoCommit(false);
        assertThat(ids(connection)).isEmpty();
        try (Connection other = node.connect()) {
            add(other, "a");
        }
        assertThat(ids(connection)).as("the same snapshot").isEmpty();
        assertThatThrownBy(() -> add(connection, "b")).hasMessageContaining("read-only");
        assertThatThrownBy(() -> connection.setReadOnly(false)).hasMessageContaining("within a transaction");
        connection.commit();
        assertThat(ids(connection)).containsExactly("a");
        connection.rollback();
    }

    @Test
    void namesTheRemedyForATriggerThatFiresItself(@TempDir Path other) throws SQLException {
        String schema = """
                CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER, updated_at TEXT);
                CREATE TRIGGER touch AFTER UPDATE ON t BEGIN UPDATE t SET updated_at = datetime() WHERE id = new.id; END;""";
        try (TestNode touching = TestNode.withSchema(other, schema);
                Connection writing = touching.connect()) {
            TestNode.execute(writing, "INSERT INTO t (id) VALUES (1)");

            assertThatThrownBy(() -> TestNode.execute(writing, "UPDATE t SET n = 1"))
                    .hasMessageContaining("AFTER UPDATE OF")
                    .satisfies(e -> assertThat(SqliteMessages.forClient((SQLException) e))
                            .containsOnlyOnce("AFTER UPDATE OF"));
            assertThatThrownBy(() -> touching.corrosion.write(dev.corrosion.Statement.of("UPDATE t SET n = 1")))
                    .hasMessageContaining("AFTER UPDATE OF");
        }
    }
}
