package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Calendar;
import java.util.List;
import java.util.TimeZone;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each Java type has one form in SQLite, whatever API writes it, and is read from this form and others in use. */
class ValuesTest {

    private static final String SCHEMA =
            "CREATE TABLE v (id INTEGER PRIMARY KEY, free, text TEXT, number NUMERIC, whole INTEGER)";

    private static final UUID UUID_VALUE = UUID.fromString("01234567-89ab-cdef-0123-456789abcdef");

    private static TestNode node;

    private final TimeZone zone = TimeZone.getDefault();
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
    void connect() throws SQLException {
        connection = node.connect();
        TestNode.execute(connection, "DELETE FROM v");
    }

    @AfterEach
    void disconnect() throws SQLException {
        TimeZone.setDefault(zone);
        connection.close();
    }

    private static Stream<Object> values() {
        return Stream.of(
                "text",
                'c',
                true,
                (byte) 1,
                (short) 2,
                3,
                4L,
                0.5f,
                0.1,
                new BigDecimal("12.5"),
                new BigDecimal("9007199254740993"),
                new BigInteger("9223372036854775807"),
                UUID_VALUE,
                Month.MAY,
                DayOfWeek.FRIDAY,
                Instant.parse("2026-01-02T03:04:05.678901Z"),
                OffsetDateTime.parse("2026-01-02T03:04:05Z"),
                ZonedDateTime.parse("2026-01-02T03:04:05Z"),
                LocalDateTime.parse("2026-01-02T03:04"),
                LocalDate.parse("2026-03-01"),
                LocalTime.parse("03:04:05.000000001"),
                OffsetTime.parse("03:04Z"),
                Year.of(2026),
                YearMonth.of(2026, 5),
                MonthDay.of(2, 29),
                Duration.ofMillis(1500),
                Period.ofMonths(3),
                ZoneId.of("Asia/Tokyo"),
                ZoneOffset.ofHours(-5),
                Date.valueOf("2026-03-01"),
                Time.valueOf("03:04:05"),
                Timestamp.valueOf("2026-01-02 03:04:05.678901"),
                java.util.Date.from(Instant.ofEpochMilli(1_700_000_000_123L)));
    }

    @ParameterizedTest
    @MethodSource("values")
    void roundTripsEveryTypeInTheFormOfWrite(Object value) throws SQLException {
        node.corrosion.write(Statement.of("INSERT INTO v VALUES (1, ?, ?, ?, 0)", value, value, value));
        try (PreparedStatement insert = connection.prepareStatement("INSERT INTO v VALUES (2, ?, ?, ?, 0)")) {
            for (int i = 1; i <= 3; i++) {
                insert.setObject(i, value);
            }
            insert.executeUpdate();
        }
        assertThat(query("""
                SELECT count(*) FROM v a JOIN v b ON a.id = 1 AND b.id = 2 AND a.free = b.free AND a.text = b.text
                  AND a.number = b.number AND typeof(a.free) = typeof(b.free)""")).isEqualTo(1);
        Class<?> type = value instanceof ZoneId && !(value instanceof ZoneOffset) ? ZoneId.class : value.getClass();
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT free, text, number FROM v")) {
            assertThat(row.next()).isTrue();
            for (String column : List.of("free", "text", "number")) {
                assertThat((Object) row.getObject(column, type)).isEqualTo(value);
            }
        }
        assertThat(query("SELECT count(*) FROM v WHERE free = ? AND number = ? AND text = ?", value, value, value))
                .isEqualTo(2);
    }

    private @Nullable Object query(String sql, @Nullable Object... parameters) throws SQLException {
        try (PreparedStatement select = connection.prepareStatement(sql)) {
            for (int i = 0; i < parameters.length; i++) {
                select.setObject(i + 1, parameters[i]);
            }
            try (ResultSet row = select.executeQuery()) {
                return row.next() ? row.getObject(1) : null;
            }
        }
    }

    @Test
    void decimalsCompareAsNumbers() throws SQLException {
        TestNode.execute(connection, "INSERT INTO v (id, number) VALUES (1, 10), (2, 0.5), (3, 9007199254740992)");
        String atLeast = "SELECT count(*) FROM (SELECT id FROM v GROUP BY id HAVING sum(number) %s ?)";
        assertThat(query(atLeast.formatted(">"), new BigDecimal("9.99"))).isEqualTo(2);
        assertThat(query(atLeast.formatted("="), new BigDecimal("10.00"))).isEqualTo(1);
        assertThat(query(atLeast.formatted(">"), new BigDecimal("0.5"))).isEqualTo(2);
        assertThat(query(atLeast.formatted(">="), new BigDecimal("9007199254740993.00")))
                .isEqualTo(0);
        assertThat(query(atLeast.formatted(">"), new BigDecimal("3.33333333333333333333333333")))
                .isEqualTo(2);
        assertThat(query(atLeast.formatted("<"), new BigDecimal("1E+300"))).isEqualTo(3);
        assertThat(query("SELECT 10 / ?", new BigDecimal("4.00"))).isEqualTo(new BigDecimal("2.5000000000000000"));
    }

    @Test
    void keepsAllDigitsOfDecimalsInTextColumns() throws SQLException {
        BigDecimal wei = new BigDecimal("1234567890.123456789012345678");
        for (String sql : List.of(
                "INSERT INTO v (id, text, number) VALUES (1, ?, round(?, 2))",
                "UPDATE v SET text = ?, number = round(?, 2) WHERE id = 1")) {
            try (PreparedStatement write = connection.prepareStatement(sql)) {
                write.setBigDecimal(1, wei);
                write.setBigDecimal(2, wei);
                write.executeUpdate();
            }
            try (java.sql.Statement statement = connection.createStatement();
                    ResultSet row = statement.executeQuery("SELECT text, number FROM v")) {
                assertThat(row.getBigDecimal(1)).isEqualTo(wei);
                assertThat(row.getObject(2)).isEqualTo(new BigDecimal("1234567890.12"));
            }
        }
    }

    @Test
    void localDatesAndTimesDoNotDependOnTheTimeZone() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO v (id, free, text, number) VALUES (1, ?, ?, ?)")) {
            insert.setDate(1, Date.valueOf("2026-03-01"));
            insert.setTime(2, Time.valueOf("08:30:00"));
            insert.setObject(3, LocalDateTime.parse("2026-03-01T08:30"));
            insert.executeUpdate();
        }
        TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT free, text, number FROM v")) {
            assertThat(row.getString(1)).isEqualTo("2026-03-01");
            assertThat(row.getDate(1)).isEqualTo(Date.valueOf("2026-03-01"));
            assertThat(row.getTime(2)).isEqualTo(Time.valueOf("08:30:00"));
            assertThat(row.getTimestamp(3)).isEqualTo(Timestamp.valueOf("2026-03-01 08:30:00"));
        }
        assertThat(query("SELECT count(*) FROM v WHERE free = ?", Date.valueOf("2026-03-01")))
                .isEqualTo(1);
    }

    @Test
    void timestampIsAnInstant() throws SQLException {
        Timestamp now = Timestamp.from(Instant.parse("2026-03-01T00:30:00Z"));
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (PreparedStatement insert =
                connection.prepareStatement("INSERT INTO v (id, free, text) VALUES (1, ?, ?)")) {
            insert.setTimestamp(1, now);
            insert.setTimestamp(2, now, Calendar.getInstance(TimeZone.getTimeZone("UTC")));
            insert.executeUpdate();
        }
        TimeZone.setDefault(TimeZone.getTimeZone("America/New_York"));
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT free, text FROM v")) {
            assertThat(row.getString(1))
                    .isEqualTo("2026-03-01T00:30:00.000000000Z")
                    .isEqualTo(row.getString(2));
            assertThat(row.getTimestamp(1)).isEqualTo(now).isEqualTo(row.getTimestamp(2));
            assertThat(row.getObject(1, java.util.Date.class)).isEqualTo(java.util.Date.from(now.toInstant()));
        }
    }

    /** The driver stores dates and times as milliseconds, and Hibernate stores a UUID as 16 bytes. */
    @Test
    void readsFormsOfTheDriverAndHibernate() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        long millis = LocalDateTime.parse("2026-03-01T08:30")
                .atZone(ZoneId.systemDefault())
                .toInstant()
                .toEpochMilli();
        TestNode.execute(
                connection,
                "INSERT INTO v (id, free, number) VALUES (1, X'0123456789abcdef0123456789abcdef', " + millis + ")");
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT free, number FROM v")) {
            assertThat(row.getObject(1, UUID.class)).isEqualTo(UUID_VALUE);
            assertThat(row.getDate(2)).isEqualTo(Date.valueOf("2026-03-01"));
            assertThat(row.getTimestamp(2)).isEqualTo(Timestamp.valueOf("2026-03-01 08:30:00"));
            assertThat(row.getObject(2, LocalDate.class)).isEqualTo("2026-03-01");
            assertThat(row.getObject(2, LocalTime.class)).isEqualTo("08:30");
            assertThat(row.getObject(2, Instant.class)).isEqualTo("2026-02-28T23:30:00Z");
        }
    }

    @Test
    void findsRowsByUuidInEitherForm() throws SQLException {
        UUID other = UUID.randomUUID();
        TestNode.execute(connection, "INSERT INTO v (id, free) VALUES (1, X'0123456789abcdef0123456789abcdef')");
        query("INSERT INTO v (id, free) VALUES (2, ?) RETURNING id", other);
        assertThat(query("SELECT id FROM v WHERE free = ? AND id < ?", UUID_VALUE, 5))
                .isEqualTo(1);
        assertThat(query("SELECT id FROM v WHERE free=?", other)).isEqualTo(2);
        assertThat(query("SELECT count(*) FROM v WHERE id < ? AND free IN (?, ?)", 5, UUID_VALUE, other))
                .isEqualTo(2);
        assertThat(query("SELECT count(*) FROM v WHERE free <= ?", new UUID(0, 0)))
                .isEqualTo(0);
        assertThat(query("UPDATE v SET free = ?, text = ? WHERE free = ? RETURNING free", other, "x", UUID_VALUE))
                .isEqualTo(other.toString());
        assertThat(query("SELECT typeof(?)", UUID_VALUE)).isEqualTo("text");
    }

    @Test
    void reportsValuesThatCannotBeConverted() throws SQLException {
        TestNode.execute(connection, "INSERT INTO v (id, free, whole) VALUES (1, 'soon', 5000000000)");
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT free, whole FROM v")) {
            assertThatThrownBy(() -> row.getDate("free"))
                    .isInstanceOf(SQLDataException.class)
                    .hasMessageContaining("the column free cannot be read as Date: ");
            assertThatThrownBy(() -> row.getObject(1, LocalDate.class)).hasMessageContaining("'soon' is no LocalDate");
            assertThatThrownBy(() -> row.getInt("whole")).hasMessageContaining("5000000000");
            assertThat(row.getLong("whole")).isEqualTo(5_000_000_000L);
        }
        assertThatThrownBy(() -> query("SELECT ?", new int[] {1})).hasMessageContaining("cannot store");
    }
}
