package dev.corrosion.postgres.server;

import static dev.corrosion.postgres.server.TestNode.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Date;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Time;
import java.sql.Timestamp;
import java.util.List;
import java.util.TimeZone;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.postgresql.PGConnection;
import org.postgresql.copy.CopyManager;

/** Tests that settings, above all the time zone, are honoured or refused. */
@NullUnmarked
class SettingsTests {

    private static TestNode node;
    private Connection connection;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = new TestNode(directory, PostgresOptions.local(0), """
            CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, tz TIMESTAMPTZ, ts TIMESTAMP WITHOUT TIME ZONE, d DATE, tm TIME,
              price NUMERIC(4,2), code VARCHAR(5));
            """);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void connect() throws SQLException {
        connection = node.connect();
        assertThat(answer(
                        connection,
                        "SET TIME ZONE 'UTC'; DELETE FROM t; INSERT INTO t (id, tz) VALUES (1, '2024-06-01 23:00Z')"))
                .isEmpty();
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            SET TIME ZONE 'europe/berlin'; SHOW timezone | Europe/Berlin
            SET TIME ZONE 'Europe/Berlin'; SELECT tz FROM t | 2024-06-02 01:00:00+02
            SET TIME ZONE -3.5; SELECT tz FROM t | 2024-06-01 19:30:00-03:30
            SET TIME ZONE 'GMT+02:00'; SELECT tz FROM t | 2024-06-01 21:00:00-02
            SET TIME ZONE 2; SHOW timezone | <+02>-02
            SET TIME ZONE 'Mars/Olympus' | 22023
            BEGIN; SET TIME ZONE 2; ROLLBACK; SHOW timezone | UTC
            BEGIN; SAVEPOINT s; SET TIME ZONE 2; ROLLBACK TO s; SHOW timezone | UTC
            BEGIN; SET LOCAL a.b = 1; SET a.b = 2; COMMIT; SHOW a.b | 2
            BEGIN; SELECT set_config('timezone', 'Asia/Tokyo', true); COMMIT; SHOW timezone | UTC
            BEGIN ISOLATION LEVEL SERIALIZABLE; SHOW transaction_isolation | serializable
            BEGIN; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE, READ ONLY; DELETE FROM t | 25006
            BEGIN; SET transaction_read_only = true; DELETE FROM t | 25006
            BEGIN READ ONLY; SELECT id FROM t FOR UPDATE | 25006
            SET default_transaction_read_only = t; COMMIT; DELETE FROM t | 25006
            SET default_transaction_read_only = on; COMMIT; BEGIN READ WRITE; DELETE FROM t RETURNING id | 1
            BEGIN; SELECT id FROM t; SET TRANSACTION ISOLATION LEVEL SERIALIZABLE | 25001
            SET default_transaction_isolation = 'snapshot' | 22023
            SET time_zone = 'UTC' | 42704
            SET enable_seqscan = off; SHOW enable_seqscan | off
            SET search_path = tenant, public; SHOW search_path | tenant, public
            SET search_path = tenant | 0A000
            SET intervalstyle = iso_8601 | 0A000
            SET bytea_output = 'escape' | 0A000
            SET extra_float_digits = 0 | 0A000
            SET transform_null_equals = on | 0A000
            SET array_nulls = off | 0A000
            SET session_authorization = guest | 55P02
            """)
    void settingIsHonouredOrRefused(String sql, String expected) {
        assertThat(answer(connection, sql)).isEqualTo(expected);
    }

    @Test
    void startupParametersAreHonouredOrRefused() throws IOException {
        try (RawClient client = new RawClient(node.port());
                RawClient refused = new RawClient(node.port())) {
            client.startup(3 << 16, "user", "test", "TimeZone", "Asia/Kolkata");
            client.answers();
            client.send(RawClient.message('Q', "SET TIME ZONE 1; RESET ALL; SELECT tz FROM t"));
            refused.startup(3 << 16, "user", "test", "options", "-c timezone=Nowhere");

            assertThat(client.answers()).contains("D 2024-06-02 04:30:00+05:30");
            assertThat(refused.answer()).startsWith("E FATAL 22023");
        }
    }

    @Test
    void queryThatArrivesWithTerminateIsAnswered() throws IOException {
        try (RawClient client = new RawClient(node.port())) {
            client.startup(3 << 16, "user", "test");
            client.send(RawClient.message('Q', "SELECT 7"), RawClient.message('X'));

            assertThat(client.answers()).endsWith("Z I");
            assertThat(client.answers()).contains("D 7");
        }
    }

    @ParameterizedTest
    @CsvSource({"UTC, 0", "Europe/Berlin, 0", "Europe/Berlin, -1", "GMT-03:30, 0"})
    void datesOfJdbcComeBackInEveryZoneOfTheJvm(String zone, String prepareThreshold) throws SQLException {
        TimeZone before = TimeZone.getDefault();
        TimeZone.setDefault(TimeZone.getTimeZone(zone));
        try (Connection local = node.connect("prepareThreshold", prepareThreshold);
                PreparedStatement update =
                        local.prepareStatement("UPDATE t SET d = ?, tm = ?, ts = ?, tz = ? RETURNING d, tm, ts, tz")) {
            Date date = Date.valueOf("2024-06-01");
            Time time = Time.valueOf("00:30:00");
            Timestamp timestamp = Timestamp.valueOf("2024-06-01 00:30:00.123456");
            update.setDate(1, date);
            update.setTime(2, time);
            update.setTimestamp(3, timestamp);
            update.setTimestamp(4, timestamp);
            ResultSet row = update.executeQuery();

            assertThat(row.next()).isTrue();
            assertThat(List.of(row.getDate(1), row.getTime(2), row.getTimestamp(3), row.getTimestamp(4)))
                    .containsExactly(date, time, timestamp, timestamp);
            assertThat(answer(connection, "SELECT ts FROM t")).isEqualTo("2024-06-01 00:30:00.123456");
        } finally {
            TimeZone.setDefault(before);
        }
    }

    @Test
    void copyUsesTheZone() throws Exception {
        answer(connection, "SET TIME ZONE 'Europe/Berlin'; DELETE FROM t");
        CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
        StringWriter out = new StringWriter();

        copy.copyIn("COPY t (id, tz) FROM STDIN", new StringReader("1\t2024-03-31 02:30\n2\t2024-10-27 02:30\n"));
        copy.copyOut("COPY t (tz) TO STDOUT", out);

        assertThat(out).hasToString("2024-03-31 03:30:00+02\n2024-10-27 02:30:00+01\n");
    }

    @Test
    void preparedStatementFollowsTheZone() throws IOException {
        try (RawClient client = RawClient.connect(node.port())) {
            short none = 0;
            client.send(RawClient.message('P', "day", "SELECT tz::date FROM t", none), RawClient.message('S'))
                    .answers();
            client.send(RawClient.message('Q', "SET TIME ZONE 'Asia/Tokyo'"));
            client.answers();
            client.send(
                    RawClient.message('B', "", "day", none, none, none),
                    RawClient.message('E', "", 0),
                    RawClient.message('S'));

            assertThat(client.answers()).contains("D 2024-06-02");
        }
    }

    @Test
    void copyKeepsDeclaredSizes() throws Exception {
        CopyManager copy = connection.unwrap(PGConnection.class).getCopyAPI();
        String sql = "COPY t (id, price, code) FROM STDIN CSV";

        copy.copyIn(sql, new StringReader("2,23.7881,abcde  \n"));

        assertThat(answer(connection, "SELECT code FROM t WHERE price = 23.79")).isEqualTo("abcde");
        assertThatThrownBy(() -> copy.copyIn(sql, new StringReader("3,99.995,a\n")))
                .hasFieldOrPropertyWithValue("SQLState", "22003");
        assertThatThrownBy(() -> copy.copyIn(sql, new StringReader("3,1,abcdef\n")))
                .hasFieldOrPropertyWithValue("SQLState", "22001");
    }
}
