package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.values.internal.TimeForms;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements for which SQLite has other rules than PostgreSQL, on rows that applications have stored. */
@Tag("medium")
class SqlRulesTests {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, n INTEGER, price NUMERIC(10,2), exact NUMERIC, code VARCHAR(5),
              j JSONB, at TIMESTAMPTZ DEFAULT CURRENT_TIMESTAMP, day DATE, u UUID, note TEXT);
            CREATE INDEX t_at ON t (at);
            CREATE INDEX t_day ON t (day);
            CREATE INDEX t_price ON t (price);
            CREATE INDEX t_u ON t (u);
            CREATE INDEX t_code ON t (code);
            CREATE VIEW v AS SELECT id, n + 1 AS more, n / 2.0 AS half, upper(code) AS big, coalesce(at, 0) AS seen FROM t;
            CREATE TABLE event (id INTEGER NOT NULL PRIMARY KEY, kind INTEGER, at TIMESTAMP);
            CREATE INDEX event_at ON event (kind, at);
            CREATE TABLE slot (at TIMESTAMPTZ PRIMARY KEY, n INTEGER, begins TIME, length INTERVAL);
            CREATE TABLE tag (name TEXT PRIMARY KEY, n INTEGER);
            """;

    private static TestNode node;
    private static Connection client;

    @BeforeAll
    static void start(@TempDir Path directory) throws SQLException {
        node = new TestNode(directory, PostgresOptions.local(0), SCHEMA);
        store("""
                INSERT INTO t VALUES
                  (1, 1, 10.5, 0.1, 'a', '{"b":1,"a":10}', '2024-06-01 12:00:00', '2024-06-01 00:00:00',
                    x'12345678123412341234123456789012', '2024-06-01 12:00:00'),
                  (2, 1, 9, 0.2, 'b', '{"a": 10.0, "b": 1}', '2024-06-01T14:00+02:00', '2024-06-01', NULL, NULL),
                  (3, 1, NULL, NULL, NULL, '{"a":1}', '2024-06-01T12:00:00.500Z', NULL, NULL, NULL)""");
        client = node.connect();
        TestNode.answer(client, "SET TIME ZONE 'UTC'");
    }

    @AfterAll
    static void stop() throws SQLException {
        client.close();
        node.close();
    }

    @Test
    void writesSortableTimesAndKeepsOldKeys() throws SQLException {
        store(
                "INSERT INTO slot VALUES ('2024-06-01T12:00:00Z', 0, '08:00', ?)",
                TimeForms.sortable(Duration.ofSeconds(-90)));
        TestNode.answer(client, """
                INSERT INTO slot VALUES ('2024-06-01 14:00+02', 0, NULL, NULL), ('2024-06-01 12:00:00.2', 0, '9:00', '1 hour')
                ON CONFLICT (at) DO UPDATE SET n = slot.n + 1""");

        assertThat(node.corrosion.query(dev.corrosion.Statement.of("SELECT at, n, begins FROM slot ORDER BY n")))
                .map(row -> row.values().toString())
                .containsExactly(
                        "[2024-06-01T12:00:00.200000000Z, 0, 09:00:00.000000000]", "[2024-06-01T12:00:00Z, 1, 08:00]");
        assertThat(TestNode.answer(client, "SELECT string_agg(length::text, ' ' ORDER BY length) FROM slot"))
                .isEqualTo("-00:01:30 01:00:00");
    }

    /** Stores texts as they are, as an import does. */
    private static void store(String sql, Object... parameters) throws SQLException {
        try (Connection connection = node.corrosion.dataSource().getConnection();
                PreparedStatement insert = connection.prepareStatement(UncheckedWrites.mark(sql))) {
            for (int i = 0; i < parameters.length; i++) {
                insert.setObject(i + 1, parameters[i]);
            }
            insert.execute();
        }
    }

    @ParameterizedTest
    @CsvFileSource(resources = "rules.txt", delimiterString = " => ", quoteCharacter = '`')
    void followsPostgres(String sql, String expected) {
        String answer = TestNode.answer(client, "BEGIN; " + sql);
        TestNode.answer(client, "ROLLBACK");
        assertThat(answer).as(sql).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "* FROM t WHERE id = 1 + 1",
                "* FROM t WHERE id = 2.0",
                "* FROM t WHERE id = 2::float8",
                "* FROM t WHERE id > extract(epoch FROM now())",
                "* FROM t WHERE id = ANY('{1,2}')",
                "* FROM t WHERE code LIKE 'a%'",
                "* FROM t WHERE price = 10.50",
                "* FROM t WHERE price > 2 * 1.5",
                "* FROM t WHERE price = ANY('{1.5}')",
                "* FROM t WHERE u = '12345678-1234-1234-1234-123456789012'",
                "* FROM t WHERE at > now() - interval '1 hour'",
                "* FROM t WHERE at = '2024-06-01'",
                "* FROM t WHERE day IN ('2024-06-01', '2024-07-01')",
                "* FROM t WHERE day = ANY('{2024-06-01}')",
                "* FROM t WHERE day > now()",
                "* FROM t ORDER BY at DESC LIMIT 5",
                "max(at) FROM t",
                "* FROM event WHERE kind = 1 AND at > now()",
                "* FROM event WHERE kind = 1 ORDER BY at DESC LIMIT 1"
            })
    void usesAnIndex(String query) throws SQLException {
        List<String> plan = new ArrayList<>();
        try (Statement statement = client.createStatement();
                ResultSet rows = statement.executeQuery("EXPLAIN SELECT " + query)) {
            while (rows.next()) {
                plan.add(rows.getString(4));
            }
        }
        assertThat(plan)
                .anyMatch(step -> step.startsWith("SEARCH"))
                .noneMatch(step -> step.matches("SCAN (t|event)\\b.*|.*\\(kind=\\?\\)"));
    }

    @Test
    void findsAndSortsTimesInEveryStoredForm() throws SQLException {
        Random random = new Random(1);
        List<Instant> times = new ArrayList<>();
        for (int id = 0; id < 120; id++) {
            Instant time = Instant.ofEpochSecond(
                    1_717_200_000 + 7200L * random.nextInt(120), 250_000_000L * random.nextInt(2));
            times.add(time);
            Object form =
                    switch (id % 5) {
                        case 0 -> time.toString();
                        case 1 -> time.toString().replace('T', ' ').replace("Z", "");
                        case 2 -> time.toEpochMilli();
                        default ->
                            time.atOffset(ZoneOffset.ofHours(random.nextInt(27) - 12))
                                    .toString();
                    };
            store("INSERT INTO event VALUES (?, 1, ?)", id, form);
        }
        Collections.sort(times);
        for (int i = 0; i < times.size(); i += 3) {
            Instant time = times.get(i);
            String count = "SELECT count(*) FROM event WHERE kind = 1 AND '" + time + "' ";
            assertThat(TestNode.answer(client, count + "> at")).asInt().isEqualTo(times.indexOf(time));
            assertThat(TestNode.answer(client, count + "<= at")).asInt().isEqualTo(times.size() - times.indexOf(time));
            assertThat(TestNode.answer(client, count + "= at")).asInt().isEqualTo(Collections.frequency(times, time));
            String sorted = "SELECT at = '" + time + "' FROM event WHERE kind = 1 ORDER BY at ";
            assertThat(TestNode.answer(client, sorted + "LIMIT 1 OFFSET " + i)).isEqualTo("t");
            assertThat(TestNode.answer(client, sorted + "DESC LIMIT 1 OFFSET " + (times.size() - 1 - i)))
                    .isEqualTo("t");
        }
    }

    @Tag("long")
    @Test
    void runsLargeStatementsAndRefusesThoseThatExplode() {
        assertThat(TestNode.answer(client, "SELECT 0" + "+1".repeat(400))).isEqualTo("400");
        assertThat(TestNode.answer(client, "SELECT cardinality(ARRAY[0" + ",1".repeat(2000) + "])"))
                .isEqualTo("2001");
        assertThat(TestNode.answer(client, "SELECT " + "(SELECT ".repeat(20) + 1 + ")".repeat(20)))
                .isEqualTo("1");
        assertThat(TestNode.answer(client, "SELECT 0" + "+1".repeat(20_000))).isEqualTo("54001");
        assertThat(TestNode.answer(
                        client, "SELECT " + "(".repeat(40) + "n" + " BETWEEN n AND n)::int".repeat(40) + " FROM t"))
                .isEqualTo("54001");
    }
}
