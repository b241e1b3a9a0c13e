package dev.corrosion.jdbc;

import static dev.corrosion.jdbc.TestNode.execute;
import static dev.corrosion.jdbc.TestNode.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The actions of foreign keys beside triggers. {@link ForeignKeyOracleTest} compares their order with SQLite's. */
class CascadeTriggersTest {

    private static final String TABLES = """
            CREATE TABLE p (id INTEGER PRIMARY KEY, previous INTEGER REFERENCES p ON DELETE CASCADE);
            CREATE INDEX p_previous ON p (previous);
            CREATE TABLE b (id TEXT PRIMARY KEY, p TEXT REFERENCES p ON DELETE CASCADE);
            CREATE TABLE note (id INTEGER PRIMARY KEY, n INTEGER);
            """;

    private static final String NOTED =
            "CREATE TRIGGER noted AFTER DELETE ON p BEGIN REPLACE INTO note SELECT OLD.id, count(*) FROM b; END;";

    private static void fill(Connection connection) throws SQLException {
        execute(connection, "INSERT INTO p (id) VALUES (1), (2)");
        execute(connection, "INSERT INTO b VALUES ('x', '01'), ('y', '1'), ('z', '2')");
    }

    @Test
    void addedTriggerRunsAfterTheCascadeOfEachRow(@TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory, TABLES);
                Connection connection = node.connect()) {
            fill(connection);
        }
        try (TestNode node = TestNode.withSchema(directory, TABLES + NOTED);
                Connection connection = node.connect()) {
            execute(connection, "REPLACE INTO p (id) VALUES (1)");
            assertThat(query(connection, "SELECT id FROM b")).hasSize(3);

            assertThat(execute(connection, "DELETE FROM p")).isEqualTo(2);
            assertThat(query(connection, "SELECT n FROM note ORDER BY id")).containsExactly("1", "0");

            execute(
                    connection,
                    "WITH RECURSIVE n(i) AS (VALUES (2000) UNION ALL SELECT i - 1 FROM n WHERE i > 1)"
                            + " INSERT INTO p SELECT i, nullif(i - 1, 0) FROM n");
            execute(connection, "DELETE FROM p WHERE id = 2");
            assertThat(query(connection, "SELECT id FROM p")).containsExactly("1");
        }
    }

    /** The order of the changes shows whether the children are searched once for all parents. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            REPLACE INTO note VALUES (OLD.id, 0)                  | p p b b b
            REPLACE INTO note SELECT OLD.id, count(*) FROM 'B'    | p b b p b
            REPLACE INTO note SELECT OLD.id, count(*) FROM viewed | p b b p b
            INSERT INTO relay VALUES (OLD.id)                     | p b b p b
            SELECT RAISE(FAIL, 'kept') WHERE OLD.id = 3           | p b b p b
            """)
    void cascadeRunsForEachRowOnlyIfTheTriggerMayNoticeIt(String body, String order, @TempDir Path directory)
            throws SQLException {
        String schema = TABLES.replaceFirst(" REFERENCES p ON DELETE CASCADE", "") + """
                CREATE VIEW viewed AS SELECT id FROM b;
                CREATE TABLE relay (id INTEGER PRIMARY KEY);
                CREATE TRIGGER relayed AFTER INSERT ON relay BEGIN REPLACE INTO note SELECT NEW.id, count(*) FROM b; END;
                CREATE TRIGGER noted AFTER DELETE ON p BEGIN %s; END;""".formatted(body);
        try (TestNode node = TestNode.withSchema(directory, schema);
                Connection connection = node.connect()) {
            fill(connection);
            execute(connection, "DELETE FROM p");

            String changed = "SELECT \"table\" FROM corrosion_changes WHERE \"table\" IN ('p', 'b') ORDER BY seq";
            assertThat(String.join(" ", query(connection, changed))).isEqualTo(order);
        }
    }

    @Test
    void childThatATriggerKeepsNeedsItsParent(@TempDir Path directory) throws SQLException {
        String triggers = """
                CREATE TRIGGER kept BEFORE DELETE ON b WHEN OLD.id = 'z' BEGIN SELECT RAISE(IGNORE); END;
                CREATE TRIGGER again AFTER DELETE ON b WHEN OLD.id = 'y' BEGIN INSERT INTO p (id) VALUES (1); END;""";
        try (TestNode node = TestNode.withSchema(directory, TABLES + triggers);
                Connection connection = node.connect()) {
            fill(connection);

            assertThatThrownBy(() -> execute(connection, "DELETE FROM p WHERE id = 2"))
                    .hasMessageContaining("b (p) still refers");
            execute(connection, "DELETE FROM p WHERE id = 1");

            assertThat(query(connection, "SELECT id FROM p")).containsExactly("1", "2");
            // The deletion is recorded before the insert, or other nodes would lose the row.
            assertThat(query(connection, "SELECT DISTINCT cl FROM corrosion_changes WHERE \"table\" = 'p' ORDER BY cl"))
                    .containsExactly("1", "3");
        }
    }
}
