package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.SkipTriggers;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a schema calculates with decimals is as exact as a statement. */
class SchemaDecimalsTest {

    private static final String SCHEMA = """
            CREATE TABLE line (
                id INTEGER PRIMARY KEY, price NUMERIC(9,2), qty INTEGER,
                Total NUMERIC(9,2) AS (price * qty) STORED,
                share NUMERIC(9,2) GENERATED ALWAYS AS (price / qty),
                twice NUMERIC AS (share * 2),
                approximate REAL AS (price / qty),
                whole INTEGER AS (price / qty),
                label TEXT AS (price || ' EUR'));
            CREATE INDEX by_total ON line (total);
            CREATE TABLE item (id INTEGER PRIMARY KEY, price NUMERIC(19,2), cost NUMERIC(19,2), qty INTEGER);
            CREATE INDEX by_product ON item (price * qty);
            CREATE INDEX by_margin ON item (price - cost);
            CREATE INDEX by_share ON item (price / qty);
            CREATE INDEX by_gross ON item (round(price * 1.19, 2));
            CREATE TABLE account (id INTEGER PRIMARY KEY, balance NUMERIC(9,2), fee NUMERIC(9,2) DEFAULT 0.125);
            CREATE TABLE payment (id INTEGER PRIMARY KEY, amount NUMERIC(9,2));
            CREATE TRIGGER pay AFTER INSERT ON payment WHEN new.amount / 2 > 2 BEGIN
                UPDATE account SET balance = balance + new.amount / 2 WHERE id = 1;
                INSERT INTO account (id, balance) SELECT new.id, new.amount / 3;
            END;
            CREATE VIEW doubled AS SELECT id, balance * 2 AS amount FROM account;
            CREATE TRIGGER halve INSTEAD OF INSERT ON doubled BEGIN
                INSERT INTO account (id, balance) VALUES (new.id, new.amount / 2);
            END;
            """;

    private static TestNode node;

    @BeforeAll
    static void open(@TempDir Path directory) {
        TestNode.withSchema(directory, SCHEMA).close();
        node = TestNode.withSchema(directory, SCHEMA);
        write("INSERT INTO line (id, price, qty) VALUES (1, 0.10, 3), (2, 10.00, 4), (3, 33.40, 3)");
        write("INSERT INTO item VALUES (1, 0.10, 0.30, 3), (2, 0.30, 0.10, 1), (3, 10.00, 9.80, 4),"
                + " (4, 9000000000000.30, 9000000000000.10, 7), (5, 1.50, NULL, NULL)");
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT total FROM line ORDER BY total DESC                            | 100.20 40.00 0.30
            SELECT share FROM line ORDER BY share                                 | 0.03 2.50 11.13
            SELECT twice FROM line WHERE id = 2                                   | 5.00
            SELECT approximate FROM line WHERE id = 2                             | 2.5
            SELECT whole FROM line ORDER BY id                                    | 0 3 11
            SELECT label FROM line WHERE id = 2                                   | 10.00 EUR
            SELECT sum(total) FROM line                                           | 140.50
            SELECT id FROM line WHERE total = 0.30                                | 1
            SELECT id FROM line WHERE total <= 100.20 AND total > 0.30 ORDER BY id | 2 3
            SELECT id FROM line WHERE share = 2.5                                 | 2
            SELECT b.share FROM line a JOIN line b ON b.id = a.id + 1 WHERE a.id = 1 | 2.50
            SELECT share FROM (SELECT * FROM line) WHERE id = 2                   | 2.50
            SELECT share FROM line WHERE id = 2 UNION SELECT 1 ORDER BY share     | 1.00 2.50
            SELECT share FROM line WHERE id = 2 GROUP BY share                    | 2.50
            """)
    void generatedColumnsAreExact(String sql, String expected) throws SQLException {
        assertThat(String.join(" ", query(sql))).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            WHERE price * qty = 0.3                           | 1 2     | by_product (<expr>>? AND <expr><?)
            WHERE i.price * i.qty > 0.3 AND cost > 0          | 3 4     | by_product (<expr>>?)
            WHERE 0.3 >= CAST(price AS NUMERIC) * qty         | 1 2     | by_product (<expr><?)
            WHERE (price * qty) BETWEEN 0.3 AND 40            | 1 2 3   | by_product (<expr>>? AND <expr><?)
            WHERE price * qty = 40 OR price * qty < 0.31      | 1 2 3   | MULTI-INDEX OR
            WHERE price * qty < 'a'                           | 1 2 3 4 | by_product (<expr><?)
            WHERE price - cost = 0.2                          | 2 3 4   | by_margin (<expr>>? AND <expr><?)
            WHERE price / qty = 2.5                           | 3       | by_share (<expr>>? AND <expr><?)
            WHERE round(price * 1.19, 2) = 1.79               | 5       | by_gross (<expr>>? AND <expr><?)
            ORDER BY price * qty DESC LIMIT 2                 | 3 4     | by_product
            WHERE qty < 4 ORDER BY price * qty, id LIMIT 1    | 1       | SCAN
            WHERE NOT (price * qty > 0.3)                     | 1 2     | SCAN
            WHERE price * qty NOT BETWEEN 0.3 AND 40          | 4       | SCAN
            WHERE price * qty > 0.3 IS NULL                   | 5       | SCAN
            WHERE qty BETWEEN 0 AND price * qty = 0           | 1 2     | SCAN
            """)
    void anIndexOnACalculationIsUsedAndTheResultIsExact(String rest, String ids, String plan) throws SQLException {
        String select = "SELECT id FROM item i " + rest;
        assertThat(query(select)).containsExactlyInAnyOrder(ids.split(" ", -1));
        assertThat(node.corrosion.query(Statement.of("EXPLAIN QUERY PLAN " + select)))
                .anySatisfy(row -> assertThat(row.getString("detail")).contains(plan));
    }

    @Test
    void generatedColumnsKeepTheirNamesAndIndexes() {
        Statement all = Statement.of("SELECT * FROM line WHERE id = 2");
        for (List<Row> rows : List.of(
                node.corrosion.query(all),
                node.corrosion.live(all).blockFirst(),
                node.corrosion
                        .write(Statement.of("UPDATE line SET qty = 4 WHERE id = 2 RETURNING *"))
                        .returned()
                        .get(0))) {
            assertThat(rows.get(0).columns()).startsWith("id", "price", "qty", "Total", "share");
            assertThat(rows.get(0).decimal(4)).hasToString("2.50");
        }
        assertThat(node.corrosion
                        .query(Statement.of("SELECT l.total, share FROM line l"))
                        .get(0)
                        .columns())
                .containsExactly("Total", "share");
        assertThat(node.corrosion.query(
                        Statement.of("EXPLAIN QUERY PLAN SELECT total FROM line WHERE total > 5 ORDER BY total")))
                .singleElement()
                .satisfies(row -> assertThat(row.getString("detail")).contains("by_total (Total>?)"));
    }

    @Test
    void triggersCalculateAndRound() throws SQLException {
        write("INSERT INTO account (id, balance) VALUES (1, 0.10)");
        write("INSERT INTO payment VALUES (2, 5.00)");
        write("INSERT INTO doubled VALUES (3, 5)");
        assertThat(query("SELECT balance FROM account WHERE id <= 3 ORDER BY id"))
                .containsExactly("2.60", "1.67", "2.50");
    }

    @Test
    void aDefaultIsRounded() throws SQLException {
        write("INSERT INTO account (id) VALUES (11), (12)");
        write("INSERT INTO account (id) SELECT 13");
        assertThat(query("SELECT fee FROM account WHERE id BETWEEN 11 AND 13")).containsExactly("0.13", "0.13", "0.13");
    }

    @Test
    void aCopyKeepsWhatAnEarlierReleaseHasStored() throws SQLException {
        Statement insert = Statement.of("INSERT INTO account VALUES (20, ?, ?)", 1.005, 1e12);
        assertThatThrownBy(() -> node.corrosion.write(insert)).hasMessageContaining("too large");
        node.corrosion.write(SkipTriggers.STATEMENT, insert);
        assertThat(query("SELECT balance || ' ' || fee FROM account WHERE id = 20"))
                .containsExactly("1.005 1000000000000.00");
    }

    private static void write(String sql) {
        node.corrosion.write(Statement.of(sql));
    }

    private static List<String> query(String sql) throws SQLException {
        try (Connection connection = node.connect()) {
            return TestNode.query(connection, sql);
        }
    }
}
