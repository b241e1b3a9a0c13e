package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated keys are returned to the caller, and are unique among nodes. */
class GeneratedKeysTest {

    private static final String SCHEMA = """
            CREATE TABLE n (id INTEGER PRIMARY KEY, title TEXT, rank INTEGER);
            CREATE TABLE t (name TEXT PRIMARY KEY, title TEXT);
            CREATE TABLE w (id INTEGER PRIMARY KEY, title TEXT) WITHOUT ROWID;""";

    private static List<String> insert(Connection connection, String sql, String... columns) throws SQLException {
        try (PreparedStatement insert = columns.length > 0
                ? connection.prepareStatement(sql, columns)
                : connection.prepareStatement(sql, java.sql.Statement.RETURN_GENERATED_KEYS)) {
            insert.executeUpdate();
            return keys(insert);
        }
    }

    private static List<String> keys(java.sql.Statement statement) throws SQLException {
        try (ResultSet rows = statement.getGeneratedKeys()) {
            List<String> keys = new ArrayList<>();
            while (rows.next()) {
                StringBuilder key = new StringBuilder(rows.getString(1));
                for (int i = 2; i <= rows.getMetaData().getColumnCount(); i++) {
                    key.append(' ').append(rows.getString(i));
                }
                keys.add(key.toString());
            }
            return keys;
        }
    }

    private static List<String> lastIds(Connection connection, int count) throws SQLException {
        return query(connection, "SELECT id FROM (SELECT id FROM n ORDER BY id DESC LIMIT " + count + ") ORDER BY id");
    }

    @Test
    void connectionKnowsItsLastRowidOutsideOfATransaction(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection connection = node.connect();
                Connection other = node.connect();
                PreparedStatement last = connection.prepareStatement("SELECT last_insert_rowid()")) {
            TestNode.execute(connection, "INSERT INTO n (id) VALUES (-5)");
            TestNode.execute(other, "INSERT INTO n (id) VALUES (9)");
            TestNode.execute(connection, "INSERT OR IGNORE INTO n (id) VALUES (9)");

            try (ResultSet rows = last.executeQuery()) {
                assertThat(rows.next()).isTrue();
                assertThat(rows.getLong("last_insert_rowid()")).isEqualTo(-5);
            }
            TestNode.execute(connection, "INSERT INTO n (id, rank) VALUES (7, -LAST_INSERT_ROWID())");
            assertThat(TestNode.query(connection, "SELECT rank FROM n WHERE _rowid_ = last_insert_rowid()"))
                    .containsExactly("5");
        }
    }

    @Test
    void returnsTheKeyOfEachRow(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection connection = node.connect()) {
            List<String> first = insert(connection, "INSERT INTO n (title) VALUES ('a'), ('b'), ('c')");
            assertThat(first).isEqualTo(lastIds(connection, 3));
            assertThat(insert(connection, "INSERT INTO t VALUES ('k', 'a')")).isEmpty();
            assertThat(insert(
                            connection,
                            "INSERT INTO n (id, title) VALUES (" + first.get(1)
                                    + ", 'B') ON CONFLICT (id) DO UPDATE SET title = 'B'"))
                    .as("an upsert that updates")
                    .containsExactly(first.get(1));
            assertThat(insert(connection, "INSERT OR IGNORE INTO n (id, title) VALUES (" + first.get(0) + ", 'x')"))
                    .isEmpty();
            assertThat(insert(connection, "INSERT INTO n (title) SELECT title FROM n WHERE title <> 'c' ORDER BY id"))
                    .isEqualTo(lastIds(connection, 2));
            assertThat(insert(connection, "INSERT INTO t VALUES ('l', 'b')", "NAME", "title"))
                    .containsExactly("l b");
            assertThat(insert(connection, "INSERT INTO w VALUES (7, 'b')", "id"))
                    .containsExactly("7");
            assertThat(insert(connection, "INSERT INTO n DEFAULT VALUES", "id")).isEqualTo(lastIds(connection, 1));
            assertThat(insert(connection, "UPDATE n SET rank = 1")).isEmpty();
            try (PreparedStatement batch = connection.prepareStatement(
                    "INSERT INTO n (title) VALUES (?)", java.sql.Statement.RETURN_GENERATED_KEYS)) {
                for (String title : List.of("x", "y")) {
                    batch.setString(1, title);
                    batch.addBatch();
                }
                assertThat(batch.executeBatch()).containsExactly(1, 1);
                assertThat(keys(batch)).isEqualTo(lastIds(connection, 2));
            }
            try (java.sql.Statement statement = connection.createStatement()) {
                assertThat(statement.execute(
                                "INSERT INTO n (title) VALUES ('z')", java.sql.Statement.RETURN_GENERATED_KEYS))
                        .as("has a result")
                        .isFalse();
                assertThat(statement.getUpdateCount()).isEqualTo(1);
                assertThat(keys(statement)).isEqualTo(lastIds(connection, 1));
            }
        }
    }

    /** Inserts without an id in every possible way on both nodes; no row may be lost. */
    @Test
    void nodesAssignDistinctIds(@TempDir Path one, @TempDir Path other) throws SQLException {
        try (TestNode first = TestNode.withSchema(one, SCHEMA)) {
            try (Connection connection = first.connect()) {
                execute(connection, "INSERT INTO n (title) VALUES ('alone')");
            }
            try (TestNode second = TestNode.withSchema(other, SCHEMA, first.address())) {
                insertInEveryWay(second); // possibly before it has joined the cluster
                await().until(() -> count(first) == 12 && count(second) == 12);
                insertInEveryWay(first);
                await().until(() -> count(first) == 23 && count(second) == 23);
                assertThat(first.corrosion.query(Statement.of("SELECT * FROM n ORDER BY id")))
                        .isEqualTo(second.corrosion.query(Statement.of("SELECT * FROM n ORDER BY id")))
                        .allSatisfy(row -> assertThat(row.getLong("id")).isBetween(0L, (1L << 53) - 1));
            }
        }
    }

    private static long count(TestNode node) {
        return node.corrosion
                .query(Statement.of("SELECT count(*) AS n FROM n"))
                .get(0)
                .getLong("n");
    }

    /** Inserts eleven rows. */
    private static void insertInEveryWay(TestNode node) throws SQLException {
        try (Connection connection = node.connect()) {
            List<String> given = insert(connection, "INSERT INTO n (title) VALUES ('a, (b'), (upper('c'))", "id");
            assertThat(query(connection, "SELECT count(*) FROM n WHERE id IN (" + String.join(", ", given) + ")"))
                    .containsExactly("2");
            execute(connection, "INSERT INTO main.n VALUES (NULL, 'd', 1)");
            execute(connection, "REPLACE INTO n (title, \"ID\") VALUES ('e', NULL), ('f', coalesce(NULL, NULL))");
            execute(connection, "INSERT INTO n DEFAULT VALUES");
            execute(connection, "INSERT INTO n (title) SELECT 'g' UNION ALL SELECT 'h'");
            execute(
                    connection,
                    "WITH x(a) AS (VALUES ('i')) INSERT INTO n SELECT NULL, a, 1 FROM x ON CONFLICT DO NOTHING");
            try (PreparedStatement insert = connection.prepareStatement("INSERT INTO n (id, title) VALUES (?, ?)")) {
                insert.setObject(1, null);
                insert.setString(2, "j");
                insert.executeUpdate();
            }
        }
        node.corrosion.write(Statement.of(
                "INSERT INTO n (id, title) VALUES (:id, 'k')", java.util.Collections.singletonMap("id", null)));
    }

    @Test
    void theKeysAreClosedWithTheirStatementAndByItsNextExecution(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection connection = node.begin()) {
            List<ResultSet> results = new ArrayList<>();
            try (PreparedStatement insert =
                    connection.prepareStatement("INSERT INTO n DEFAULT VALUES", new String[] {"id"})) {
                insert.executeUpdate();
                results.add(insert.getGeneratedKeys());
                insert.executeUpdate();
                results.add(insert.getGeneratedKeys());
                results.add(insert.getGeneratedKeys());
                insert.getMoreResults();
                assertThat(results.get(1).next()).isTrue();
            }

            node.corrosion.write(Statement.of("INSERT INTO t VALUES ('k', 'separate')"));

            for (ResultSet keys : results) {
                assertThat(keys.isClosed()).isTrue();
            }
        }
    }
}
