package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Times that are written as one type and compared as another. */
class MixedTimesTest {

    private static final LocalDate DAY = LocalDate.of(2026, 3, 1);
    private static final LocalDateTime MIDNIGHT = DAY.atStartOfDay();

    private static TestNode node;
    private Connection connection;
    private final TimeZone zone = TimeZone.getDefault();

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, """
                CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMP, due DATE, paid TIMESTAMP,
                    made TIMESTAMP DEFAULT CURRENT_TIMESTAMP, day DATE DEFAULT CURRENT_DATE);
                CREATE INDEX by_at ON t (at);
                CREATE INDEX by_due ON t (due);
                """);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void empty() throws SQLException {
        connection = node.connect();
        run("DELETE FROM t");
    }

    @AfterEach
    void disconnect() throws SQLException {
        TimeZone.setDefault(zone);
        connection.close();
    }

    private List<String> run(String sql, Object... values) throws SQLException {
        try (PreparedStatement statement = connection.prepareStatement(sql)) {
            for (int i = 0; i < values.length; i++) {
                statement.setObject(i + 1, values[i]);
            }
            List<String> found = new ArrayList<>();
            if (statement.execute()) {
                ResultSet rows = statement.getResultSet();
                while (rows.next()) {
                    found.add(rows.getString(rows.getMetaData().getColumnCount()));
                }
            }
            return found;
        }
    }

    private String ids(String condition, Object... values) throws SQLException {
        return String.join("", run("SELECT id FROM t WHERE " + condition + " ORDER BY id", values));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTC", "America/Los_Angeles", "Asia/Tokyo"})
    void eachTypeFindsTheRowsOfTheOthers(String name) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone(name));
        for (int i = 1; i <= 3; i++) {
            LocalDateTime time = MIDNIGHT.plusSeconds(i - 2);
            run("INSERT INTO t (id, at, due) VALUES (?, ?, ?)", i, time, DAY.plusDays(i - 2));
            run("INSERT INTO t (id, at, due) VALUES (?, ?, ?)", i + 3, Timestamp.valueOf(time), DAY.plusDays(i - 2));
        }
        Map<String, String> expected =
                Map.of("<", "14", "<=", "1245", "=", "25", "<>", "1346", ">=", "2356", ">", "36");

        for (Object value : List.of(DAY, java.sql.Date.valueOf(DAY), MIDNIGHT, Timestamp.valueOf(MIDNIGHT))) {
            for (String column : List.of("at", "due")) {
                for (Map.Entry<String, String> one : expected.entrySet()) {
                    String condition = column + " " + one.getKey() + " ?";
                    assertThat(ids(condition, value))
                            .as("%s with %s", condition, value)
                            .isEqualTo(one.getValue());
                }
                assertThat(ids("? < " + column, value)).isEqualTo("36");
                assertThat(ids(column + " NOT BETWEEN ? AND ?", value, value)).isEqualTo("1346");
                assertThat(run("EXPLAIN QUERY PLAN SELECT paid FROM t WHERE " + column + " > ?", value))
                        .anyMatch(step -> step.startsWith("SEARCH t USING INDEX by_" + column));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"America/Los_Angeles", "Asia/Tokyo"})
    void aLocalTimeIsComparedWithAnInstantInTheZoneOfTheProcess(String name) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone(name));
        Timestamp made = Timestamp.valueOf(MIDNIGHT);
        run("INSERT INTO t (id, paid, made) VALUES (1, ?, ?)", MIDNIGHT.minusHours(1), made);
        run("INSERT INTO t (id, paid, made) VALUES (2, ?, ?)", MIDNIGHT.plusHours(1), made);

        assertThat(ids("paid > made")).isEqualTo("2");
        assertThat(ids("paid > (SELECT time_as_local(made) FROM t)")).isEqualTo("2");
        assertThat(ids("made < time_as_local(paid)")).isEqualTo("2");
        assertThat(run("SELECT a.id FROM t a JOIN t b ON a.paid > b.made WHERE b.id = 1"))
                .containsExactly("2");
    }

    @Test
    void thePresentIsTheSameInstantAsEachType() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        try (PreparedStatement query = connection.prepareStatement("SELECT CURRENT_TIMESTAMP");
                ResultSet rows = query.executeQuery()) {
            rows.next();
            assertThat(rows.getTimestamp("CURRENT_TIMESTAMP").toInstant()).isEqualTo(rows.getObject(1, Instant.class));
        }
    }

    /** At any moment, one of these zones has another day than UTC. */
    @ParameterizedTest
    @ValueSource(strings = {"GMT+14", "GMT-12"})
    void todayIsInTheZoneOfTheProcess(String name) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone(name));

        // One statement has one present.
        assertThat(run("""
                INSERT INTO t (id, paid) VALUES (1, time_as_local(datetime('subsec') || 'Z'))
                RETURNING (day = CAST(made AS DATE)) || (CURRENT_DATE = day) || (date(made) = CURRENT_DATE)
                    || (date(paid) = CURRENT_DATE) || (made >= CURRENT_DATE) || (time(paid) = CURRENT_TIME)
                """)).containsExactly("111111");
    }

    @Test
    void aTimeAfterTheYear9999IsABound() throws SQLException {
        run("INSERT INTO t (id, at) VALUES (1, ?)", MIDNIGHT);
        for (Object never : List.of(LocalDate.MAX, LocalDateTime.MAX, Instant.MAX, OffsetDateTime.MAX)) {
            assertThat(ids("at < ?", never)).isEqualTo("1");
        }
    }

    @Test
    void arithmeticWithANumberAsTextWorks() throws SQLException {
        run("INSERT INTO t (id) VALUES (1)");

        assertThat(ids("(SELECT max(n) FROM (SELECT '5' AS n)) + 1 = 6 AND coalesce(due, '2') - 1 = 1"))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT max(due) - min(due) FROM t",
                "SELECT date(due) + 1 FROM t",
                "SELECT coalesce(paid, due) + 1 FROM t",
                "SELECT lag(due, 0) OVER (ORDER BY id) - 1 FROM t",
                "SELECT (SELECT due FROM t) + 1",
                "SELECT latest + 1 FROM (SELECT max(due) AS latest FROM t)"
            })
    void arithmeticWithACalculatedDateIsRefused(String sql) throws SQLException {
        run("INSERT INTO t (id, due) VALUES (1, ?)", DAY);

        assertThatThrownBy(() -> run(sql)).hasMessageContaining("write datetime(x, '+1 day')");
    }
}
