package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.store.UserWrite;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StatementsTest {

    private final Connection connection;

    StatementsTest() throws SQLException {
        connection = DriverManager.getConnection("jdbc:sqlite::memory:");
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute("CREATE TABLE t (a, b)");
        }
    }

    @AfterEach
    void close() throws SQLException {
        connection.close();
    }

    private Object stored(Object value) throws SQLException {
        List<Row> rows = Statements.query(connection, Statement.of("SELECT ?", value));
        return Objects.requireNonNull(rows.get(0).get(0));
    }

    @Test
    void keepsABoundedNumberOfQueriesPrepared() throws SQLException {
        try (Connection own = ConnectionFactory.openInMemory()) {
            for (int i = 0; i <= PreparedStatements.IDLE_CAPACITY; i++) {
                Statements.query(own, Statement.of("SELECT " + i));
            }
            assertThat(PreparedStatements.idle(own, false).take("SELECT 0")).isNull();
            assertThat(PreparedStatements.idle(own, false).take("SELECT 1")).isNotNull();
        }
    }

    @Test
    void refusesResultBeyondItsShareOfTheHeap() {
        Statement endless = Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT zeroblob(40000) FROM n");
        assertThatThrownBy(() -> Statements.query(connection, endless)).hasMessageContaining("-Xmx");
    }

    @Test
    void findsRowsByUuidInEitherForm() throws SQLException {
        UUID id = UUID.fromString("00112233-4455-6677-8899-aabbccddeeff");
        UserWrite.execute(connection, Statement.of("INSERT INTO t VALUES (?, 'text')", id));
        UserWrite.execute(
                connection,
                Statement.of("INSERT INTO t VALUES (unhex(?), 'bytes')", "00112233445566778899aabbccddeeff"));
        assertThat(Statements.query(connection, Statement.of("SELECT b FROM t WHERE a = ? ORDER BY b", id)))
                .extracting(row -> row.get(0))
                .containsExactly("bytes", "text");
        assertThat(UserWrite.execute(
                        connection, Statement.of("UPDATE t SET b = 'found' WHERE a = :id", Map.of("id", id))))
                .isEqualTo(2);
        assertThat(UserWrite.execute(connection, Statement.of("UPDATE t SET a = ?", id)))
                .isEqualTo(2);
        assertThat(Statements.query(connection, Statement.of("SELECT typeof(a) FROM t")))
                .extracting(row -> row.get(0))
                .containsExactly("text", "text");
    }

    @Test
    void storesEverySupportedTypeExactly() throws SQLException {
        assertThat(stored("a\0b \uD83D\uDE00")).isEqualTo("a\0b \uD83D\uDE00");
        assertThat(stored("")).isEqualTo("");
        assertThat((byte[]) stored(new byte[0])).isEmpty();
        assertThat((byte[]) stored(new byte[] {0, -1})).containsExactly(0, -1);
        assertThat(stored(true)).isEqualTo(1L);
        assertThat(stored(7)).isEqualTo(7L);
        assertThat(stored(Long.MIN_VALUE)).isEqualTo(Long.MIN_VALUE);
        assertThat(stored(new AtomicLong(9))).isEqualTo(9L);
        assertThat(stored(BigInteger.valueOf(Long.MAX_VALUE))).isEqualTo(Long.MAX_VALUE);
        assertThat(stored(new BigDecimal("1.5"))).isEqualTo(1.5);
        assertThat(stored(Double.POSITIVE_INFINITY)).isEqualTo(Double.POSITIVE_INFINITY);
        assertThat(Double.doubleToRawLongBits((double) stored(-0.0))).isEqualTo(Double.doubleToRawLongBits(-0.0));
        assertThat(stored(Double.MIN_VALUE)).isEqualTo(Double.MIN_VALUE);
        assertThat(stored(TimeUnit.DAYS)).isEqualTo("DAYS");
        assertThat(stored(new UUID(1, 2))).isEqualTo("00000000-0000-0001-0000-000000000002");
        assertThat(stored(Instant.EPOCH)).isEqualTo("1970-01-01T00:00:00Z");
        assertThat(stored(LocalDate.of(2024, 2, 29))).isEqualTo("2024-02-29");
        assertThat(stored(Duration.ofMinutes(90))).isEqualTo("PT1H30M");
        assertThat(Statements.query(connection, Statement.of("SELECT ?", (Object) null))
                        .get(0)
                        .get(0))
                .isNull();
    }

    @Test
    void rejectsValuesThatSqliteWouldChange() {
        assertThatThrownBy(() -> stored(Double.NaN)).hasMessageContaining("NaN");
        assertThatThrownBy(() -> stored(BigInteger.ONE.shiftLeft(63))).hasMessageContaining("64 bits");
        assertThatThrownBy(() -> stored(new BigDecimal("1e999"))).hasMessageContaining("too large");
        assertThatThrownBy(() -> stored(List.of())).hasMessageContaining("cannot store a");
    }

    @Test
    void bindsNamedParametersOutsideLiteralsAndComments() throws SQLException {
        Row row = Statements.query(
                        connection,
                        Statement.of(
                                "SELECT :a AS x, @b, $a, ':a', \"?\" /* :c ; */ -- ? ;\n FROM (SELECT 1 AS \"?\");",
                                Map.of("a", 5, "b", "six")))
                .get(0);
        assertThat(row.values()).containsExactly(5L, "six", 5L, ":a", 1L);
        assertThat(row.get("X")).isEqualTo(5L);
    }

    @Test
    void bindsPositionalAndNumberedParameters() throws SQLException {
        Row row = Statements.query(connection, Statement.of("SELECT ?2, ?1, ?, ?1", 1, 2, 3))
                .get(0);
        assertThat(row.values()).containsExactly(2L, 1L, 3L, 1L);
    }

    @Test
    void reportsMissingAndSurplusParameters() {
        assertThatThrownBy(() -> query("SELECT ?, ?", 1)).hasMessageContaining("parameter 2 has no value");
        assertThatThrownBy(() -> query("SELECT ?", 1, 2)).hasMessageContaining("2 values were passed for 1 parameters");
        assertThatThrownBy(() -> query("SELECT ?0", 1)).hasMessageContaining("invalid parameter ?0");
        assertThatThrownBy(() -> Statements.query(connection, Statement.of("SELECT :a", Map.of("b", 1))))
                .hasMessageContaining(":a has no value");
        assertThatThrownBy(() -> Statements.query(connection, Statement.of("SELECT :a", Map.of("a", 1, "b", 1))))
                .hasMessageContaining("no parameter :b");
        assertThatThrownBy(() -> Statements.query(connection, Statement.of("SELECT :a, ?", Map.of("a", 1))))
                .hasMessageContaining("mixes ? and :name parameters");
    }

    private List<Row> query(String sql, Object... parameters) throws SQLException {
        return Statements.query(connection, Statement.of(sql, parameters));
    }

    @Test
    void countsChangedRowsWithAndWithoutReturning() throws SQLException {
        assertThat(execute("INSERT INTO t VALUES (1, 1), (2, 2), (3, 3)")).isEqualTo(3);
        assertThat(execute("UPDATE t SET b = 9 WHERE a > 1 RETURNING a")).isEqualTo(2);
        assertThat(execute("DELETE FROM t WHERE a = 99")).isZero();
        assertThat(execute("WITH x(n) AS (VALUES (4)) INSERT INTO t SELECT n, n FROM x"))
                .isEqualTo(1);
        assertThat(query("SELECT count(*) AS n FROM t WHERE b = 9").get(0).getLong("n"))
                .isEqualTo(2);
    }

    @Test
    void cachedStatementsWorkAfterAFailure() throws SQLException {
        PreparedStatements prepared = new PreparedStatements(connection);
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute("CREATE UNIQUE INDEX i ON t (a)");
        }
        for (int i = 0; i < 2 * PreparedStatements.CAPACITY; i++) {
            String sql = "INSERT INTO t VALUES (?, " + i + ") RETURNING a";
            assertThat(Statements.execute(prepared, Statement.of(sql, i), 1, false)
                            .rows())
                    .isEqualTo(1);
            assertThatThrownBy(() -> Statements.execute(prepared, Statement.of(sql, 0), 1, false))
                    .hasMessageContaining("UNIQUE");
            assertThat(Statements.execute(prepared, Statement.of(sql, -1 - i), 1, false)
                            .rows())
                    .isEqualTo(1);
        }
    }

    private long execute(String sql) throws SQLException {
        return UserWrite.execute(connection, Statement.of(sql));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "COMMIT",
                "  /* x */ begin",
                "ROLLBACK",
                "SAVEPOINT x",
                "PRAGMA recursive_triggers = OFF",
                "CREATE TABLE u (a)",
                "DROP TABLE t",
                "ATTACH 'x' AS y",
                "VACUUM",
                "SELECT 1",
                "INSERT INTO t VALUES (1, 1); COMMIT",
                ";",
                "INSERT INTO t VALUES ('open, 1)"
            })
    void rejectsOtherStatementsAsWrites(String sql) {
        assertThatThrownBy(() -> execute(sql)).isInstanceOf(CorrosionException.class);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO t VALUES (1, 1) RETURNING a",
                "PRAGMA query_only = OFF",
                "SELECT 1; SELECT 2",
                "COMMIT"
            })
    void rejectsOtherStatementsAsQueries(String sql) {
        assertThatThrownBy(() -> query(sql)).isInstanceOf(CorrosionException.class);
    }

    @Test
    void stopsReadingAtTheRowLimit() throws SQLException {
        Statement two = Statement.of("SELECT 1 UNION ALL SELECT 2");
        assertThat(Statements.query(connection, two, 2, false)).hasSize(2);
        Statement endless =
                Statement.of("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT i FROM n");
        assertThatThrownBy(() -> Statements.query(connection, endless, 2, false))
                .isInstanceOf(CorrosionException.class)
                .hasMessage("the result has more than 2 rows: add a WHERE or a LIMIT");
    }
}
