package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import dev.corrosion.sql.binding.ParameterBinder;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.UserSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Decimals stay exact wherever SQLite's grammar lets them stand, or the statement is refused. */
class TypedTreeTest {

    private static final String TABLES = """
            CREATE TABLE item (id INTEGER PRIMARY KEY, price NUMERIC(9,2), qty INTEGER, amount TEXT,
                total NUMERIC(9,2) AS (coalesce(price, 0) + 1), share NUMERIC(9,2) AS (price / qty));
            CREATE TABLE plain (id INTEGER PRIMARY KEY, n INTEGER);
            CREATE TABLE reading (sensor TEXT, at TIMESTAMP, PRIMARY KEY (sensor, at));
            """;

    private static TestNode node;
    private Connection connection;

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(
                directory, TABLES + "CREATE VIEW quarters AS SELECT price / 4 FROM item WHERE id = 1;");
        node.corrosion.write(Statement.of("INSERT INTO plain VALUES (1, 1), (3, 3)"));
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void fill() throws SQLException {
        connection = node.connect();
        TestNode.execute(connection, "REPLACE INTO item VALUES (1, 10, 0, '12345678901234567.89'), (2, 1, 2, 'none')");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT i.total FROM plain p LEFT JOIN item i USING (id) ORDER BY p.id                    | 11.00 null
            SELECT p.id FROM item i RIGHT JOIN plain p USING (id) WHERE total IS NULL                | 3
            SELECT avg(total) FROM plain LEFT JOIN item USING (id)                                   | 11.0000000000000000
            SELECT total, count(*) FROM item WHERE id < 0                                            | null
            SELECT * FROM item FULL JOIN plain USING (id) ORDER BY 1                                 | 1 2 3
            SELECT share FROM item ORDER BY id                                                       | null 0.50
            SELECT price / nullif(qty, 0) FROM item WHERE id = 1                                     | null
            SELECT price / 4 FROM item WHERE id IN (1) COLLATE NOCASE                                | 2.5000000000000000
            WITH a AS (SELECT p / 4 AS q FROM b), b AS (SELECT price AS p FROM item WHERE id = 1) SELECT q FROM a | 2.5
            WITH a AS (SELECT price / 4 AS q) SELECT (SELECT q FROM a) FROM item WHERE id = 1        | 2.5
            SELECT 1 FROM plain a JOIN plain b ON price / 4 = 2.5 AND a.id = b.id JOIN item i ON i.id = a.id | 1
            SELECT sum(CASE WHEN n > 1 THEN 0.2 ELSE 0.1 END) FROM plain                             | 0.3
            SELECT(price)/4 FROM item WHERE id = 1                                                   | 2.5000000000000000
            SELECT CAST(floor(share) AS TEXT) FROM (SELECT price / 4 AS share FROM item WHERE id = 1) | 2
            SELECT price / 4 FROM (SELECT 10 AS price) JOIN item USING (price)                       | 2.5000000000000000
            SELECT 2.5 IN quarters                                                                   | 1
            WITH r (n, v) AS (SELECT 0, 10 UNION ALL SELECT n + 1, v / 4 + 0.5 FROM r WHERE n < 1) SELECT max(n + 10 * v) FROM r WHERE n = 1 | 31
            SELECT CAST(amount AS NUMERIC) FROM item WHERE id = 1                                    | 12345678901234567.89
            SELECT max(CAST(amount AS NUMERIC)) FROM item WHERE id = 1                               | 12345678901234567.89
            SELECT nullif(CAST(amount AS NUMERIC), 0) FROM item WHERE id = 1 UNION ALL SELECT 1      | 12345678901234567.89 1
            SELECT id FROM item WHERE CAST(amount AS NUMERIC) > 1                                    | 1
            UPDATE item SET amount = CAST(amount AS NUMERIC) + 0.01 WHERE id = 1 RETURNING amount    | 12345678901234567.90
            UPDATE item SET amount = max(CAST(amount AS NUMERIC) - 0.01, 0) WHERE id = 1 RETURNING amount | 12345678901234567.88
            UPDATE item SET (qty, amount) = (SELECT 1, CAST(amount AS NUMERIC) + 1) WHERE id = 1 RETURNING amount | 12345678901234568.89
            REPLACE INTO item (id, amount) SELECT 2, CAST(amount AS NUMERIC) * 2 FROM item WHERE id = 1 RETURNING amount | 24691357802469135.78
            UPDATE item SET amount = price WHERE id = 1 RETURNING amount                             | 10.00
            """)
    void answers(String sql, String expected) throws SQLException {
        assertThat(String.join(" ", TestNode.query(connection, sql))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT price / qty FROM item                                           | divided by zero
            SELECT id FROM item WHERE price % qty > 1                              | divided by zero
            SELECT CAST(amount AS NUMERIC) FROM item                               | 'none', which is no finite number
            SELECT sum(x) FROM (SELECT CAST(amount AS NUMERIC) AS x FROM item)     | 'none', which is no finite number
            UPDATE item SET price = CAST(amount AS NUMERIC) WHERE id = 2 RETURNING id | 'none', which is no finite number
            """)
    void failsAsPostgresqlDoes(String sql, String message) {
        assertThatThrownBy(() -> TestNode.query(connection, sql))
                .isInstanceOf(SQLDataException.class)
                .hasMessageContaining(message);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            SELECT price / 4 /* each */ FROM item                    | price / 4 /* each */
            UPDATE item SET price = 1.005 RETURNING qty + 1 -- next  | qty + 1 -- next
            UPDATE item SET price = 1.005 RETURNING qty + ?          | qty + ?
            """)
    void aColumnKeepsItsLabel(String sql, String label) throws SQLException {
        try (Connection plain = ConnectionFactory.openInMemory()) {
            TestNode.execute(plain, TABLES);
            try (PreparedStatement statement =
                    plain.prepareStatement(UserSql.of(plain, sql).sql())) {
                assertThat(statement.getMetaData().getColumnLabel(1)).isEqualTo(label);
            }
        }
    }

    @Test
    void aJoinByTheNameOfAGeneratedDecimalIsRefused() {
        assertThatThrownBy(
                        () -> TestNode.query(connection, "SELECT 1 FROM item JOIN (SELECT 1 AS share) USING (share)"))
                .hasMessageContaining("write the condition with ON");
    }

    @Test
    void aStatementWithoutATreeRunsOnlyWithoutDecimalsAndTimes() throws SQLException {
        String deep = " WHERE " + "(".repeat(300) + "1" + ")".repeat(300);

        assertThat(TestNode.query(connection, "SELECT qty FROM item" + deep)).containsExactly("0", "2");
        for (String select : List.of(
                "SELECT price / 4 FROM item",
                "SELECT * FROM quarters",
                "SELECT at FROM reading",
                "SELECT CURRENT_DATE")) {
            assertThatThrownBy(() -> TestNode.query(connection, select + deep))
                    .hasMessageContaining("nested too deeply; split or simplify it");
        }
        assertThatThrownBy(() -> TestNode.query(connection, "SELECT price FORM item WHERE"))
                .hasMessageContaining("syntax error");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "nullif(%s * price, 1)",
                "(SELECT max(%s + price) FROM item)",
                "CAST(%s AS BOOLEAN)",
                "iif(%s < CURRENT_TIMESTAMP, at, NULL)",
                "iif(at BETWEEN datetime(%s) AND '2026-03-01', at, NULL)",
                "iif((%s, 1) IS (CURRENT_TIMESTAMP, 1), at, NULL)"
            })
    void theSqlGrowsInProportion(String level) throws SQLException {
        try (Connection plain = ConnectionFactory.openInMemory()) {
            TestNode.execute(plain, TABLES);
            String value = "at";
            for (int i = 0; i < 30; i++) {
                value = level.formatted(value);
            }
            String sql = "SELECT " + value + " FROM item, reading";

            assertThat(UserSql.of(plain, sql).sql().length()).isBetween(sql.length(), 50 * sql.length());
        }
    }

    @Test
    void manyRowsWithATimeInTheKeyShareOneSearch() throws SQLException {
        int rows = 300;
        Object[] values = IntStream.range(0, rows)
                .boxed()
                .flatMap(i -> Stream.of("a", Instant.EPOCH.plusSeconds(i)))
                .toArray();
        String insert = "INSERT INTO reading VALUES " + String.join(", ", Collections.nCopies(rows, "(?, ?)"));

        try (Connection plain = ConnectionFactory.openInMemory()) {
            TestNode.execute(plain, TABLES);
            Statement bound = ParameterBinder.STANDARD.bind(Statement.of(insert, values));
            assertThat(TestNode.query(
                            plain,
                            "EXPLAIN QUERY PLAN "
                                    + UserSql.of(plain, bound.sql()).sql()))
                    .hasSizeLessThan(20);
        }
    }
}
