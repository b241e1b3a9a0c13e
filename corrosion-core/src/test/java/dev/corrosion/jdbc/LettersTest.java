package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Letters and names in a file whose indexes and generated columns were computed with SQLite's own functions. */
class LettersTest {

    private static final String SCHEMA = """
            CREATE TABLE person (id INTEGER PRIMARY KEY, name TEXT, small TEXT AS (lower(name)) STORED, big TEXT AS (upper(name)));
            CREATE INDEX by_upper ON person (upper(name));
            CREATE INDEX by_small ON person (small);
            CREATE INDEX by_big ON person (big, id);
            CREATE INDEX only_one ON person (id) WHERE lower(name) = 'müller';
            CREATE VIEW old_style AS SELECT "some text" AS word;
            """;

    private static TestNode node;

    @BeforeAll
    static void open(@TempDir Path directory) throws SQLException {
        try (TestNode first = TestNode.withSchema(directory, SCHEMA)) {
            first.corrosion.write(Statement.of(
                    "INSERT INTO person VALUES (1, 'MÜller'), (2, 'Москва'), (3, 'müller'), (4, 'Smith'), (5, NULL)"));
        }
        try (Connection plain = DriverManager.getConnection("jdbc:sqlite:" + directory.resolve("corrosion.db"))) {
            TestNode.execute(plain, "REINDEX");
            String triggers = " FROM sqlite_schema WHERE type = 'trigger' AND tbl_name = 'person'";
            List<String> guards = TestNode.query(plain, "SELECT sql" + triggers);
            for (String guard : TestNode.query(plain, "SELECT name" + triggers)) {
                TestNode.execute(plain, "DROP TRIGGER \"" + guard + "\"");
            }
            TestNode.execute(plain, "UPDATE person SET name = name");
            for (String guard : guards) {
                TestNode.execute(plain, guard);
            }
            assertThat(TestNode.query(plain, "SELECT small FROM person WHERE id = 1"))
                    .containsExactly("mÜller");
            TestNode.execute(
                    plain,
                    "UPDATE __corrosion_meta SET value = iif(instr(value, ' Java'), substr(value, 1, instr(value, ' Java') - 1), value)"
                            + " WHERE name = 'indexed_by'");
        }
        node = TestNode.withSchema(directory, SCHEMA);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT id FROM person INDEXED BY by_upper WHERE upper(name) = upper('müller') | 1 3
            SELECT id FROM person INDEXED BY by_small WHERE small = 'москва'              | 2
            SELECT id FROM person INDEXED BY by_big WHERE big = 'МОСКВА'                  | 2
            SELECT id FROM person INDEXED BY only_one WHERE lower(name) = 'müller'        | 1 3
            SELECT id FROM person WHERE upper(name) = upper('smith') OR lower(name) = 'Smith' | 4
            SELECT id FROM person WHERE NOT lower(name) = 'Smith' AND id > 2 ORDER BY id  | 3 4
            SELECT id FROM person p WHERE (lower(p.name) LIKE lower('%ÜL%') ESCAPE '!')   | 1 3
            SELECT id FROM person WHERE upper(name) LIKE concat('%', upper('mit'), '%')   | 4
            SELECT id FROM person WHERE upper(name) = upper(small) AND id > 3             | 4
            SELECT quote((upper(name) = 'X')) FROM person WHERE id > 3 ORDER BY id        | 0 NULL
            SELECT upper('straße 𐐨 i')                                                    | STRAßE 𐐀 I
            SELECT lower('ΟΔΟΣ I')                                                        | οδοσ i
            SELECT quote(upper(NULL))                                                     | NULL
            SELECT quote(lower(''))                                                       | ''
            SELECT quote(lower(1.5))                                                      | '1.5'
            SELECT hex(upper(char(97, 0, 98)))                                            | 410042
            PRAGMA integrity_check                                                        | ok
            SELECT "NAME" FROM "person" WHERE "id" = 2                                    | Москва
            SELECT "rowid" FROM person WHERE id = 2                                       | 2
            SELECT "value" FROM json_each('[7]')                                          | 7
            SELECT word FROM old_style                                                    | some text
            """)
    void answers(String sql, String expected) throws SQLException {
        try (Connection connection = node.connect()) {
            assertThat(String.join(" ", TestNode.query(connection, sql))).isEqualTo(expected);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT \"NMAE\" FROM person",
                "SELECT id FROM person WHERE \"NMAE\" IS NOT NULL",
                "SELECT id FROM person ORDER BY \"NMAE\"",
                "SELECT count(*) FROM person GROUP BY upper(\"NMAE\")",
                "WITH p AS (SELECT name FROM person) SELECT (SELECT \"NMAE\" FROM p)"
            })
    void refusesAMisspeltName(String sql) throws SQLException {
        String message = "no such column: \"NMAE\"; correct the name, or write 'NMAE' if it is a text";
        try (Connection connection = node.connect()) {
            assertThatThrownBy(() -> TestNode.query(connection, sql)).hasMessageContaining(message);
        }
        assertThatThrownBy(() -> node.corrosion.query(Statement.of(sql))).hasMessageContaining(message);
        assertThatThrownBy(() -> node.corrosion.live(Statement.of(sql)).blockFirst())
                .hasMessageContaining(message);
    }

    @Test
    void aSearchThatIgnoresCaseUsesItsIndex() {
        assertThat(node.corrosion.query(
                        Statement.of("EXPLAIN QUERY PLAN SELECT * FROM person WHERE upper(name) = upper(?)", "x")))
                .singleElement()
                .satisfies(row -> assertThat(row.getString("detail")).contains("by_upper (<expr>=?)"));
    }

    @Test
    void aMisspeltNameWritesNothing() {
        for (String sql : List.of(
                "DELETE FROM person WHERE \"NMAE\" <> 'x'",
                "UPDATE person SET name = \"NMAE\"",
                "INSERT INTO person VALUES (1, 'x') ON CONFLICT DO UPDATE SET name = \"NMAE\"")) {
            assertThatThrownBy(() -> node.corrosion.write(Statement.of(sql))).hasMessageContaining("no such column");
        }
    }
}
