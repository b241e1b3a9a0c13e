package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Generated keys grow and are not used again, on a lone node as in a cluster. */
class GrowingKeysTest {

    private static final String SCHEMA = """
            CREATE TABLE posts (id INTEGER PRIMARY KEY, n INTEGER);
            CREATE TABLE objects (id INTEGER PRIMARY KEY, oid TEXT);
            CREATE TABLE orders (name TEXT PRIMARY KEY);
            CREATE TRIGGER announce AFTER INSERT ON orders BEGIN
              INSERT INTO objects (oid) VALUES (NEW.name);
              INSERT INTO objects SELECT NULL, NEW.name || value FROM json_each('[1]');
              INSERT INTO objects (oid) SELECT NEW.name || '2';
            END;""";

    private static final long COUNTED = 1L << 32;

    private static long post(TestNode node) {
        return node.corrosion
                .write(Statement.of("INSERT INTO posts DEFAULT VALUES RETURNING id"))
                .returned()
                .get(0)
                .get(0)
                .getLong("id");
    }

    private static List<String> read(TestNode node, String sql) throws SQLException {
        try (Connection connection = node.connect()) {
            return query(connection, sql);
        }
    }

    private static void writeForBoth(TestNode writer, TestNode reader, Statement statement) {
        WriteResult written = writer.corrosion.write(statement);
        reader.corrosion.await(written.actorId(), written.version(), Duration.ofMinutes(2));
    }

    @Test
    void theNewestRowsOfTwoNodesHaveTheLargestKeys(@TempDir Path one, @TempDir Path other) throws SQLException {
        try (TestNode first = TestNode.withSchema(one, SCHEMA);
                TestNode second = TestNode.withSchema(other, SCHEMA, first.address())) {
            List<TestNode> nodes = List.of(second, first);
            for (int n = 0; n < 20; n++) {
                Statement insert = Statement.of("INSERT INTO posts (n) VALUES (?)", n);
                writeForBoth(nodes.get(n % 2), nodes.get(1 - n % 2), insert);
            }

            assertThat(read(first, "SELECT n FROM posts ORDER BY id DESC LIMIT 3"))
                    .containsExactly("19", "18", "17");
        }
    }

    @Test
    void triggersGetTheirKeysFromTheGenerator(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA)) {
            node.corrosion.write(Statement.of("INSERT INTO orders VALUES ('a'), ('b')"));

            assertThat(read(node, "SELECT oid FROM objects WHERE id > " + COUNTED + " ORDER BY id"))
                    .containsExactly("a", "a1", "a2", "b", "b1", "b2");
        }
    }

    @Test
    void theNamesOfTheRowidGetKeysFromTheGenerator(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection connection = node.connect()) {
            execute(connection, "INSERT INTO objects (oid) VALUES ('column')");
            execute(connection, "DELETE FROM objects WHERE id < " + COUNTED);
            execute(connection, "INSERT INTO posts (rowid, n) VALUES (NULL, 1), (7, 2)");
            execute(connection, "INSERT INTO posts (n, _rowid_) SELECT 3, NULL");

            assertThat(query(connection, "SELECT oid FROM objects")).containsExactly("column");
            assertThat(query(connection, "SELECT n FROM posts WHERE id > " + COUNTED + " ORDER BY id"))
                    .containsExactly("1", "3");
        }
    }

    @Test
    void theRowsOfASortedQueryGetKeysInTheirOrder(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection connection = node.connect()) {
            execute(connection, "INSERT INTO posts (n) SELECT value FROM json_each('[3, 1, 2]') ORDER BY value");
            execute(connection, "INSERT INTO posts SELECT NULL, value FROM json_each('[6, 4, 5]') ORDER BY value");

            assertThat(query(connection, "SELECT n FROM posts ORDER BY id"))
                    .containsExactly("1", "2", "3", "4", "5", "6");
        }
    }

    @Test
    void keysThatOthersHaveChosenDoNotMoveTheGenerator(@TempDir Path one, @TempDir Path other) {
        try (TestNode first = TestNode.withSchema(one, SCHEMA);
                TestNode second = TestNode.withSchema(other, SCHEMA, first.address())) {
            long high = (1L << 53) - 5000;
            writeForBoth(
                    first, second, Statement.of("INSERT INTO posts (id) VALUES (1), (?), (?)", high, Long.MAX_VALUE));

            assertThat(List.of(post(first), post(second)))
                    .allSatisfy(key -> assertThat(key).isStrictlyBetween(COUNTED, high));
        }
    }

    @Test
    void theKeysOfDeletedRowsAreNotUsedAgainAfterARestart(@TempDir Path directory) {
        List<Long> keys = new ArrayList<>();
        for (int run = 0; run < 2; run++) {
            try (TestNode node = TestNode.withSchema(directory, SCHEMA)) {
                keys.add(post(node));
                // Borrows more time than the restart takes.
                node.corrosion.write(Statement.of("""
                        WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 5000)
                        INSERT INTO posts (n) SELECT n FROM r"""));
                keys.add(post(node));
                node.corrosion.write(Statement.of("DELETE FROM posts"));
            }
        }

        assertThat(keys).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void aSuspendedTransactionKeepsItsKeysBesideAnotherInsert(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection transaction = node.begin()) {
            execute(transaction, "INSERT INTO posts (n) VALUES (1), (2), (3)");
            execute(transaction, "INSERT INTO orders VALUES ('a')");
            String all = "SELECT id FROM posts WHERE n > 0 UNION ALL SELECT id FROM objects";
            List<String> before = query(transaction, all);

            long separate = post(node);
            transaction.commit();

            assertThat(read(node, all)).hasSize(6).isEqualTo(before).doesNotContain(Long.toString(separate));
        }
    }
}
