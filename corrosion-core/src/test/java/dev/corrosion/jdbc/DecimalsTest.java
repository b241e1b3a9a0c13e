package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import dev.corrosion.sql.SkipTriggers;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.UserSql;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.sqlite.Function;

/** Decimal columns are stored, calculated and returned as in PostgreSQL. */
class DecimalsTest {

    private static final String SCHEMA = """
            CREATE TABLE account (id INTEGER PRIMARY KEY, balance NUMERIC(19,2), free NUMERIC, n INTEGER, ratio REAL);
            CREATE INDEX by_balance ON account (balance);
            CREATE VIEW halves (id, Half) AS SELECT id, balance / 2 FROM account;
            """;

    private static TestNode node;
    private Connection connection;

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, SCHEMA);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void fill() throws SQLException {
        connection = node.connect();
        update("DELETE FROM account");
        update("INSERT INTO account VALUES (1, 0.10, 0.1, 1, 0.1), (2, 0.20, 0.2, 2, 0.2), (3, 5.00, 5, 3, 5)");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT balance FROM account ORDER BY balance                          | 0.10 0.20 5.00
            SELECT balance / 2 FROM account WHERE id = 3                          | 2.5000000000000000
            SELECT free / 2 FROM account WHERE id = 3                             | 2.5000000000000000
            SELECT n / balance FROM account WHERE id = 3                          | 0.60000000000000000000
            SELECT balance * 3 FROM account WHERE id = 1                          | 0.30
            SELECT balance % 0.15 FROM account WHERE id = 2                       | 0.05
            SELECT -balance * balance FROM account WHERE id = 1                   | -0.0100
            SELECT sum(balance) FROM account WHERE id < 3                         | 0.30
            SELECT sum(DISTINCT balance) FILTER (WHERE id < 3) FROM account       | 0.30
            SELECT coalesce(sum(balance), 0) FROM account WHERE id < 3            | 0.30
            SELECT avg(balance) FROM account WHERE id < 3                         | 0.15000000000000000000
            SELECT max(balance) / 2 FROM account                                  | 2.5000000000000000
            SELECT sum(balance) OVER (ORDER BY id) FROM account                   | 0.10 0.30 5.30
            SELECT id FROM account WHERE balance + 0.2 = 0.3                      | 1
            SELECT count(*) FROM account WHERE id < 3 HAVING sum(balance) = 0.3   | 2
            SELECT balance * 20 AS b FROM account ORDER BY b DESC                 | 100.00 4.00 2.00
            SELECT balance * 20 FROM account ORDER BY 1                           | 2.00 4.00 100.00
            SELECT b / 2 FROM (SELECT balance AS b FROM account WHERE id = 3)     | 2.5000000000000000
            WITH t (b) AS (SELECT balance FROM account) SELECT sum(b) FROM t WHERE b < 1 | 0.30
            SELECT (SELECT sum(balance) FROM account WHERE id < 3) * 1            | 0.30
            SELECT balance * 3 FROM account WHERE id = 1 UNION SELECT 0.3         | 0.30
            SELECT half FROM halves WHERE id = 3                                  | 2.5
            SELECT round(balance * 10.05, 2) FROM account WHERE id = 1            | 1.01
            SELECT CAST(n AS DECIMAL(9,2)) / 2 FROM account WHERE id = 3          | 1.5000000000000000
            SELECT concat(balance, ' EUR') FROM account WHERE id = 3              | 5.00 EUR
            SELECT abs(-balance * 12345678901234567.89) FROM account WHERE id = 1 | 1234567890123456.7890
            SELECT floor(balance * 123456789012345678.9) FROM account WHERE id = 1 | 12345678901234567
            SELECT nullif(balance / 3, 0) FROM account WHERE id = 1               | 0.03333333333333333333
            SELECT min(balance / 3) FILTER (WHERE id > 1) FROM account            | 0.06666666666666666667
            SELECT id, max(balance / 3) FROM account                              | 3
            SELECT trunc(balance / 3, 2) FROM account WHERE id = 3                | 1.66
            SELECT sign(balance) / 4 FROM account WHERE id = 3                    | 0.25000000000000000000
            SELECT sign(ratio) / 4 FROM account WHERE id = 3                      | 0.25
            SELECT n / 2 FROM account WHERE id = 3                                | 1
            SELECT balance + ratio FROM account WHERE id = 3                      | 10.0
            """)
    void calculatesExactly(String sql, String expected) throws SQLException {
        assertThat(String.join(" ", TestNode.query(connection, sql))).isEqualTo(expected);
    }

    @Test
    void statementsThatDifferOnlyInLiteralsKeepTheirTypes() throws SQLException {
        String select = "SELECT /* it's */ %s FROM account WHERE id = 3 AND 'a' <> '1.5'";
        List<String> results = new ArrayList<>();
        for (String value : List.of(
                "n * 2",
                "n * 7",
                "n * 1.0",
                "n * 1.1",
                "n * 1.10",
                "coalesce(balance, 0.1)",
                "coalesce(balance, 0.125)")) {
            results.addAll(TestNode.query(connection, select.formatted(value)));
        }
        assertThat(results).containsExactly("6", "21", "3.0", "3.3", "3.30", "5.00", "5.000");
        assertThat(TestNode.query(connection, "SELECT 'account'.'n' / 2 FROM account WHERE id = 3"))
                .containsExactly("1");
        assertThat(TestNode.query(connection, "SELECT 'account'.'free' / 2 FROM account WHERE id = 3"))
                .containsExactly("2.5000000000000000");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "%s",
                "%s * n",
                "-%s * 1.19 + n",
                "%1$s * %1$s - 0.5",
                "n * 0.5 + 0 * %s",
                "%1$s * n - n * %1$s",
                "%1$s * (1 - %1$s) - %1$s * n",
                "CASE WHEN id %% 3 = 1 THEN %1$s * n WHEN id > 200 THEN %1$s * 0.5 ELSE 0 END"
            })
    void sqlitesIntegersGiveWhatJavaGives(String calculation) throws SQLException {
        List<Number> edges = List.of(
                0,
                0.1,
                1.005,
                0.1 + 0.2,
                999_999_999.99,
                1_374_389_534.71,
                1_374_389_534.72,
                1e-20,
                9_999_999_999_999.99,
                99_999_999_999_999L,
                Long.MAX_VALUE,
                1e30);
        Random random = new Random(1);
        List<Statement> rows =
                new ArrayList<>(List.of(SkipTriggers.STATEMENT)); // not rounded, as by an earlier release
        for (int id = 4; id < 300; id++) {
            Number value =
                    id % 2 == 0 ? edges.get(random.nextInt(edges.size())) : (Number) (random.nextInt(100_000) / 100.0);
            Number n = id % 3 == 0 ? edges.get(random.nextInt(edges.size())) : (Number) random.nextInt(1000);
            rows.add(Statement.of(
                    "INSERT INTO account VALUES (?1, ?2 * ?3, ?2 * ?3, ?4, 0)", id, value, random.nextInt(3) - 1, n));
        }
        rows.add(Statement.of("INSERT INTO account (id) VALUES (300)"));
        node.corrosion.write(rows.toArray(Statement[]::new));

        // The column without a scale has the same values, and is calculated in Java.
        for (String select : List.of(
                "SELECT %s FROM account ORDER BY id",
                "SELECT v FROM (SELECT id, %s AS v FROM account) ORDER BY id",
                "SELECT sum(%s) FROM account",
                "SELECT sum(%s) FROM account GROUP BY id / 5 ORDER BY id / 5",
                "SELECT avg(%s) FROM account GROUP BY id / 5 ORDER BY id / 5")) {
            List<String> expected = TestNode.query(connection, select.formatted(calculation.formatted("free")));
            assertThat(TestNode.query(connection, select.formatted(calculation.formatted("balance"))))
                    .as(select)
                    .usingElementComparator(Comparator.nullsFirst(DecimalsTest::compareSignificant))
                    .containsExactlyElementsOf(expected);
        }
    }

    /** A scale hides the last digit of a sum such as 0.1 + 0.2 of an earlier release. */
    private static int compareSignificant(String one, String other) {
        BigDecimal value = new BigDecimal(one);
        BigDecimal difference = value.subtract(new BigDecimal(other));
        return difference.abs().compareTo(value.abs().movePointLeft(14)) <= 0 ? 0 : difference.signum();
    }

    @Test
    void ordinaryRowsNeedNoCallIntoJava() throws SQLException {
        try (Connection plain = ConnectionFactory.openInMemory()) {
            TestNode.execute(plain, "CREATE TABLE t (price NUMERIC(19,2), n INTEGER)");
            TestNode.execute(plain, "INSERT INTO t VALUES (0.1, 3), (-19.99, 7), (5, 0), (NULL, NULL)");
            for (String name : List.of("decimal_multiply", "decimal_multiply_text", "decimal_sum_text")) {
                Function.create(
                        plain,
                        name,
                        new Function() {
                            @Override
                            protected void xFunc() throws SQLException {
                                error("called " + name);
                            }
                        },
                        name.contains("sum") ? 1 : 2,
                        0);
            }
            for (String value : List.of("sum(price)", "sum(price * n)", "n * 0.5", "price * n > 1")) {
                assertThat(TestNode.query(
                                plain,
                                UserSql.of(plain, "SELECT " + value + " FROM t").sql()))
                        .isNotEmpty();
            }
        }
    }

    @Test
    void storesAQuotient() throws SQLException {
        update("UPDATE account SET balance = balance / 2 WHERE id = 3");
        assertThat(balance(3)).isEqualTo("2.50");
    }

    @Test
    void guardedWithdrawalsEmptyTheAccount() throws SQLException {
        BigDecimal amount = new BigDecimal("0.10");
        update("UPDATE account SET balance = ? WHERE id = 1", new BigDecimal("0.30"));
        for (int i = 0; i < 3; i++) {
            assertThat(update("UPDATE account SET balance = balance - ? WHERE id = 1 AND balance >= ?", amount, amount))
                    .isOne();
        }
        assertThat(balance(1)).isEqualTo("0.00");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO account (id, balance) VALUES (4, ?)",
                "INSERT INTO account (id, balance) SELECT 4, ? ON CONFLICT DO NOTHING",
                "INSERT INTO account (id, balance) SELECT 4, ? UNION ALL SELECT 5, 7",
                "INSERT INTO account (id, balance) SELECT * FROM (VALUES (4, ?))",
                "INSERT INTO account (id) VALUES (1) ON CONFLICT (id) DO UPDATE SET balance = ?",
                "UPDATE account SET (n, balance) = (1, ?) WHERE id = 1",
                "UPDATE account SET balance = coalesce(?, balance) WHERE id = 1",
                "UPDATE account SET balance = 0 + ? WHERE id = 1"
            })
    void roundsWhatItStoresAndRefusesToLoseDigits(String sql) throws SQLException {
        for (String digits : List.of("99999999999999999.99", "1234567890123456.78")) {
            assertThatThrownBy(() -> update(sql, new BigDecimal(digits)))
                    .isInstanceOf(SQLDataException.class)
                    .hasMessageContaining(digits);
            assertThatThrownBy(() -> node.corrosion.write(Statement.of(sql, new BigDecimal(digits))))
                    .hasMessageContaining(digits);
        }
        update(sql, new BigDecimal("1.005"));
        assertThat(TestNode.query(connection, "SELECT balance FROM account WHERE balance = 1.01"))
                .containsExactly("1.01");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE account SET n = ? WHERE id = 1",
                "UPDATE account SET n = n - 1 + ? WHERE id = 1",
                "UPDATE account SET n = coalesce(?, n) WHERE id = 1",
                "UPDATE account SET n = v FROM (SELECT ? AS v) WHERE id = 1",
                "WITH given (v) AS (VALUES (?)) UPDATE account SET n = (SELECT v FROM given) WHERE id = 1",
                "UPDATE account SET n = 2.5 WHERE id = 1 AND ? > 0",
                "UPDATE account SET n = balance * 100 / 4 WHERE id = 1 AND ? > 0",
                "UPDATE account SET n = ratio * 26 WHERE id = 1 AND ? > 0",
                "UPDATE account SET n = '[2.5]' ->> 0 WHERE id = 1 AND ? > 0",
                "REPLACE INTO account (id, n) VALUES (1, ?)",
                "REPLACE INTO account (id, n) SELECT 1, ? UNION ALL SELECT 9, 1"
            })
    void anIntegerColumnRoundsWhatItStores(String sql) throws SQLException {
        for (Object value : List.of(new BigDecimal("2.5"), new BigDecimal("2.50"), 2.6)) {
            for (boolean jdbc : List.of(true, false)) {
                update("UPDATE account SET n = ? WHERE id = 1", 1);
                if (jdbc) {
                    update(sql, value);
                } else {
                    node.corrosion.write(Statement.of(sql, value));
                }
                assertThat(TestNode.query(connection, "SELECT n FROM account WHERE id = 1"))
                        .containsExactly("3");
            }
        }
    }

    @Test
    void anIntegerColumnKeepsAllDigitsOfAWholeDouble() throws SQLException {
        update("UPDATE account SET n = pow(2, 60) WHERE id = 1");
        update("UPDATE account SET n = ? WHERE id = 2", -0x1p60);

        assertThat(TestNode.query(connection, "SELECT n FROM account WHERE id < 3 ORDER BY id"))
                .containsExactly("1152921504606846976", "-1152921504606846976");
    }

    @Test
    void aDoubleForAnotherColumnNeedsNoSecondStatement() throws SQLException {
        try (Connection plain = ConnectionFactory.openInMemory()) {
            TestNode.execute(plain, "CREATE TABLE t (id INTEGER, n INTEGER, ratio REAL)");
            var update = UserSql.of(plain, "UPDATE t SET n = n + ?, ratio = ? WHERE id = ?");

            assertThat(update.suits(List.of(1, 0.5, 1))).isTrue();
            assertThat(update.suits(List.of(0.5, 0.5, 1))).isFalse();
        }
    }

    @Test
    void aBatchRoundsOnlyItsIntegerColumns() throws SQLException {
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO account (id, n, ratio) VALUES (?, ?, ?)")) {
            int id = 10;
            for (Object value : List.<Object>of(1, -2.5, Long.MAX_VALUE, 0.4)) {
                insert.setInt(1, id++);
                insert.setObject(2, value);
                insert.setDouble(3, 0.5);
                insert.addBatch();
            }
            insert.executeBatch();
        }
        assertThat(TestNode.query(connection, "SELECT n FROM account WHERE ratio = 0.5 ORDER BY id"))
                .containsExactly("1", "-3", "9223372036854775807", "0");
    }

    @Test
    void refusesAValueBeyondThePrecision() {
        assertThatThrownBy(() -> update("UPDATE account SET balance = 100000000000000000"))
                .hasMessageContaining("is too large for the column account.balance");
    }

    @Test
    void describesDecimalsAndKeepsTheNamesOfColumns() throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(
                        "SELECT balance * 2, h.* FROM account JOIN halves h USING (id) WHERE id = 3");
                ResultSet row = select.executeQuery()) {
            assertThat(row.next()).isTrue();
            assertThat(row.getObject("balance * 2")).isEqualTo(new BigDecimal("10.00"));
            assertThat(row.getObject(1, Long.class)).isEqualTo(10);
            assertThat(row.getDouble(1)).isEqualTo(10);
            assertThat(row.getMetaData().getColumnType(1)).isEqualTo(Types.NUMERIC);
            assertThat(row.getMetaData().getColumnLabel(3)).isEqualTo("Half");
        }
    }

    @Test
    void aConditionKeepsItsIndex() {
        Statement plan = Statement.of(
                "EXPLAIN QUERY PLAN SELECT balance / 2 FROM account WHERE balance > ? * 1.5 ORDER BY balance",
                new BigDecimal("0.10"));
        assertThat(node.corrosion.query(plan)).singleElement().satisfies(row -> assertThat(row.getString("detail"))
                .contains("by_balance (balance>?)"));
    }

    @Test
    void subscriptionsCalculateAlike() {
        assertThat(node.corrosion
                        .live(Statement.of("SELECT sum(balance) FROM account WHERE id < 3"))
                        .blockFirst())
                .singleElement()
                .satisfies(row -> assertThat(row.get("sum(balance)")).isEqualTo(0.3));
    }

    private String balance(int id) throws SQLException {
        return TestNode.query(connection, "SELECT balance FROM account WHERE id = " + id)
                .get(0);
    }

    private int update(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            return statement.executeUpdate();
        }
    }
}
