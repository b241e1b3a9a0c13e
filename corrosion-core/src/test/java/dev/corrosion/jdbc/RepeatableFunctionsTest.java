package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RepeatableFunctionsTest {

    private static final String SCHEMA = """
            CREATE TABLE plain (id TEXT PRIMARY KEY, at, other);
            CREATE TABLE stamped (
                id TEXT PRIMARY KEY,
                at DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ', 'now')),
                slow,
                other DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ')));
            CREATE TABLE audited (id TEXT PRIMARY KEY);
            CREATE TRIGGER audit AFTER INSERT ON audited BEGIN REPLACE INTO stamped (id) VALUES (new.id); END;
            CREATE VIEW clock AS SELECT julianday('NOW') AS at;""";

    /** Takes several milliseconds. */
    private static final String SLOW =
            "(WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 50000) SELECT count(*) FROM n)";

    private static final String TIMES = "SELECT quote(at) FROM plain UNION ALL SELECT at FROM stamped";

    private TestNode node;

    @BeforeEach
    void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, SCHEMA);
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void sqliteKeepsTheFunctionsThatNoReplayNeeds() throws SQLException {
        String replaced = "SELECT name || '/' || narg FROM pragma_function_list WHERE NOT builtin AND name IN"
                + " ('unixepoch', 'strftime', 'julianday', 'date', 'random', 'randomblob')";
        node.corrosion.write(Statement.of("INSERT INTO audited VALUES (hex(randomblob(4)))"));
        try (Connection connection = node.begin()) {
            execute(connection, "UPDATE plain SET other = unixepoch(at, 'subsec')");
            query(connection, "SELECT date(at) FROM stamped");
            assertThat(query(connection, replaced)).isEmpty();

            execute(connection, "DELETE FROM plain WHERE unixepoch(at) < unixepoch()");
            assertThat(query(connection, replaced)).containsExactly("unixepoch/0");
            execute(connection, "DELETE FROM plain WHERE at < date(*)");
            assertThat(query(connection, replaced)).contains("date/0");
        }
    }

    @Test
    void aStatementHasOneTime() throws SQLException {
        try (Connection connection = node.begin()) {
            execute(connection, "INSERT INTO stamped (id) VALUES ('in a transaction')");
            connection.setAutoCommit(true);
            for (String sql : List.of(
                    "INSERT INTO stamped (id, slow) VALUES ('defaults %s', " + SLOW + ")",
                    "INSERT INTO stamped (id, slow, other) VALUES ('mixed %s', " + SLOW
                            + ", replace(datetime('subsec'), ' ', 'T') || 'Z')")) {
                node.corrosion.write(Statement.of(sql.replace("%s", "node")));
                execute(connection, sql.replace("%s", "JDBC"));
            }

            assertThat(query(connection, "SELECT id FROM stamped WHERE at <> sortable_time(other)"))
                    .isEmpty();
            assertThat(query(connection, "SELECT DISTINCT at FROM stamped WHERE slow"))
                    .hasSize(4);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "REPLACE INTO stamped (id) VALUES (?)",
                "REPLACE INTO \"AUDITED\" VALUES (?)",
                "REPLACE INTO plain (id, at) SELECT ?, at FROM clock",
                "REPLACE INTO plain (id, at) VALUES ('a', unixepoch(?, 'subsec'))",
                "REPLACE INTO plain (id, at) VALUES (?, timediff('2020-01-01', coalesce(NULL, 'now')))",
                "REPLACE INTO plain (id, at) VALUES (?, random())"
            })
    void aReplayGetsTheFirstValuesAlsoForAStatementThatWasPreparedEarlier(String sql) throws SQLException {
        try (Connection connection = node.connect();
                PreparedStatement write = connection.prepareStatement(sql)) {
            write.setString(1, "now");
            write.executeUpdate();
            connection.setAutoCommit(false);
            write.executeUpdate();
            List<String> seen = query(connection, TIMES);
            long written = System.currentTimeMillis();
            await().until(() -> System.currentTimeMillis() > written + 1);

            node.corrosion.write(Statement.of("DELETE FROM plain WHERE id = 'none'"));
            connection.commit();

            assertThat(query(connection, TIMES)).hasSize(1).isEqualTo(seen);
        }
    }
}
