package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.JavaValues;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.values.internal.TimeForms;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TimeZone;
import java.util.function.IntPredicate;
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
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Times sort and compare by value. A row of an earlier release is one that has the {@code toString()} of its time. */
class TimesTest {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMP, plain TEXT, g INTEGER DEFAULT 1);
            CREATE INDEX by_at ON t (at);
            CREATE TABLE reading (sensor TEXT, at TIMESTAMP, n INTEGER, PRIMARY KEY (sensor, at));
            CREATE TABLE remark (id INTEGER PRIMARY KEY, sensor TEXT, at TIMESTAMP, FOREIGN KEY (sensor, at) REFERENCES reading);
            CREATE TABLE ev (id INTEGER PRIMARY KEY, created TIMESTAMP DEFAULT CURRENT_TIMESTAMP,
                ends TEXT DEFAULT (datetime('now', '+1 hour')), advised TEXT DEFAULT (strftime('%Y-%m-%dT%H:%M:%fZ')));
            CREATE TABLE polled (id INTEGER PRIMARY KEY, at TEXT);
            CREATE INDEX by_time ON polled (rtrim(at, 'Z'), id);
            CREATE VIEW valid AS SELECT id FROM t WHERE at > CURRENT_TIMESTAMP;
            """;

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final String FORM = "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d\\.\\d{9}Z";
    private static final Map<String, IntPredicate> OPERATORS = Map.of(
            "<",
            c -> c < 0,
            "<=",
            c -> c <= 0,
            ">",
            c -> c > 0,
            ">=",
            c -> c >= 0,
            "=",
            c -> c == 0,
            "<>",
            c -> c != 0);

    /** Makes a value from a distance to noon. */
    enum Type {
        INSTANT,
        LOCAL,
        OFFSET,
        ZONED,
        TIME,
        OFFSET_TIME,
        DURATION;

        Object at(Duration distance, Random random) {
            Instant instant = NOON.plus(distance);
            OffsetDateTime offset = instant.atOffset(
                    ZoneOffset.ofTotalSeconds(List.of(0, 7200, -18_000, 20_700).get(random.nextInt(4))));
            return switch (this) {
                case INSTANT -> instant;
                case LOCAL -> LocalDateTime.ofInstant(instant, ZoneOffset.UTC);
                case OFFSET -> offset;
                case ZONED -> instant.atZone(ZoneId.of(random.nextBoolean() ? "Europe/Berlin" : "America/New_York"));
                case TIME -> LocalTime.ofInstant(instant, ZoneOffset.UTC);
                case OFFSET_TIME -> offset.toOffsetTime();
                case DURATION -> distance;
            };
        }
    }

    private static TestNode node;
    private Connection connection;
    private final TimeZone zone = TimeZone.getDefault();

    @BeforeAll
    static void open(@TempDir Path directory) {
        node = TestNode.withSchema(directory, SCHEMA);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void empty() throws SQLException {
        connection = node.connect();
        for (String table : List.of("t", "remark", "reading", "ev")) {
            run("DELETE FROM " + table);
        }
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

    /** Stores texts as they are, as an import does, and as earlier releases did. */
    private List<String> runAsOld(String sql, Object... values) throws SQLException {
        return run(
                UncheckedWrites.mark(sql),
                Stream.of(values)
                        .map(value -> TimeForms.isTime(value) ? TimeForms.sortable(value) : value)
                        .toArray());
    }

    /** Inserts times that lie close together, each twice. */
    private List<Object> fill(Type type, IntPredicate old) throws SQLException {
        Random random = new Random(1);
        List<Object> values = new ArrayList<>();
        for (String distance : "PT0S PT0.2S PT0.200001S PT0.999999999S PT9S PT1M PT1H -PT0.5S -PT9S -PT3H PT5H7M0.25S"
                .split(" ", -1)) {
            values.add(type.at(Duration.parse(distance), random));
            values.add(random.nextInt(values.size()), type.at(Duration.parse(distance), random));
        }
        connection.setAutoCommit(false);
        for (int id = 0; id < values.size(); id++) {
            runAsOld(
                    "INSERT INTO t (id, at, plain) VALUES (?1, ?2, ?2)",
                    id,
                    old.test(id) ? values.get(id).toString() : values.get(id));
        }
        connection.setAutoCommit(true);
        return values;
    }

    @SuppressWarnings("unchecked") // both have the same type
    private static int compare(Object one, Object other) {
        return ((Comparable<Object>) value(one)).compareTo(value(other));
    }

    private static Object value(Object time) {
        if (time instanceof OffsetTime offset) {
            return offset.withOffsetSameInstant(ZoneOffset.UTC);
        }
        return time instanceof OffsetDateTime offset
                ? offset.toInstant()
                : time instanceof ZonedDateTime zoned ? zoned.toInstant() : time;
    }

    private static List<String> ids(List<Object> values, IntPredicate wanted) {
        return IntStream.range(0, values.size())
                .filter(wanted)
                .mapToObj(String::valueOf)
                .toList();
    }

    @ParameterizedTest
    @EnumSource
    void newAndConvertedRowsSortByValueAndAreReadBack(Type type) throws SQLException {
        List<Object> values = fill(type, id -> id % 2 == 0);
        run("UPDATE t SET at = sortable_time(at) WHERE id % 2 = 0");

        List<Object> read = run("SELECT at FROM t ORDER BY at").stream()
                .map(text -> value(JavaValues.read(text, values.get(0).getClass())))
                .toList();
        assertThat(read)
                .isEqualTo(values.stream()
                        .sorted(TimesTest::compare)
                        .map(TimesTest::value)
                        .toList());
    }

    @ParameterizedTest
    @EnumSource
    void oldAndNewRowsCompareByValue(Type type) throws SQLException {
        List<Object> values = fill(type, id -> id % 3 != 0);
        for (Object bound : values) {
            for (Map.Entry<String, IntPredicate> operator : OPERATORS.entrySet()) {
                List<String> expected = ids(values, id -> operator.getValue().test(compare(values.get(id), bound)));
                for (String condition : List.of("at # ?", "plain # coalesce(?, plain)", "(g, at) # (1, ?)")) {
                    String sql = "SELECT id FROM t WHERE " + condition.replace("#", operator.getKey());
                    assertThat(run(sql, bound))
                            .as("%s with %s", sql, bound)
                            .containsExactlyInAnyOrderElementsOf(expected);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "ZONED")
    void listsFindOldAndNewRows(Type type) throws SQLException {
        List<Object> values = fill(type, id -> id % 2 == 0);
        for (Object time : values) {
            List<String> expected = ids(values, id -> compare(values.get(id), time) == 0);
            for (String condition : List.of(
                    "at IN (?)",
                    "(g, at) IN ((1, ?), (2, NULL))",
                    "at IS ?",
                    "NOT at IS DISTINCT FROM ?",
                    "at BETWEEN ?1 AND ?1")) {
                assertThat(run("SELECT id FROM t WHERE " + condition, time))
                        .as("%s with %s", condition, time)
                        .containsExactlyInAnyOrderElementsOf(expected);
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void pagesOverOldAndNewRowsHaveEachOnce(Type type) throws SQLException {
        Class<?> read = fill(type, id -> id % 3 != 0).get(0).getClass();
        for (String next : List.of(
                "(at, id) > (?1, ?2) ORDER BY at, id",
                "g = 1 AND (at < ?1 OR at = ?1 AND id < ?2) ORDER BY at DESC, id DESC")) {
            List<String> whole = run("SELECT id || ' ' || at FROM t " + next.substring(next.indexOf("ORDER")));
            for (int i = 0; i < whole.size(); i++) {
                String[] last = whole.get(i).split(" ", -1);
                assertThat(run(
                                "SELECT id || ' ' || at FROM t WHERE " + next,
                                JavaValues.read(last[1], read),
                                Integer.valueOf(last[0])))
                        .as("%s after %s", next, whole.get(i))
                        .isEqualTo(whole.subList(i + 1, whole.size()));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void anOldKeyStaysTheSameKey(Type type) throws SQLException {
        Object time = type.at(Duration.ofMinutes(5), new Random(1));
        runAsOld("INSERT INTO reading VALUES ('a', ?, 0)", time.toString());

        String upsert = " ON CONFLICT DO UPDATE SET n = n + 1, at = excluded.at";
        run("INSERT INTO reading VALUES ('a', ?1, 0), ('b', ?1, 0)" + upsert, time);
        run("INSERT INTO reading (at, sensor) SELECT * FROM (VALUES (?, 'a')) WHERE true" + upsert, time);
        run("UPDATE reading SET at = ?1, n = n + 1 WHERE sensor = 'a' AND at = ?1", time);
        run("INSERT INTO remark VALUES (1, 'a', ?1), (2, 'b', ?1)", time);

        assertThat(run("SELECT sensor || n || (CAST(at AS TEXT) = ?) FROM reading ORDER BY sensor", time.toString()))
                .containsExactly("a31", "b00");
        assertThat(run("SELECT id FROM remark JOIN reading USING (sensor, at) ORDER BY id"))
                .containsExactly("1", "2");
        assertThatThrownBy(() -> run("INSERT INTO reading VALUES ('a', ?, 0)", time))
                .hasMessageContaining("UNIQUE");

        run("DELETE FROM remark");
        run("UPDATE reading SET at = sortable_time(at) WHERE at <> sortable_time(at)");
        assertThat(run("SELECT count(DISTINCT at) || count(*) FROM reading")).containsExactly("12");
    }

    @Test
    void aKeyIsTheSameWithAnotherOffsetAndJoinsNewRows() throws SQLException {
        runAsOld("INSERT INTO reading VALUES ('a', '2026-03-01T14:00+02:00', 0), ('b', '2026-03-01T12:00:00Z', 0)");
        run("REPLACE INTO reading VALUES ('a', ?, 1)", NOON.atOffset(ZoneOffset.ofHours(-5)));
        run("INSERT INTO t (id, at) VALUES (1, ?)", NOON);

        assertThat(run("SELECT n FROM reading WHERE sensor = 'a'")).containsExactly("1");
        assertThat(run("SELECT sensor FROM t JOIN reading r ON r.at = t.at AND sensor = 'b'"))
                .containsExactly("b");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id FROM t WHERE at > CURRENT_TIMESTAMP",
                "SELECT id FROM t WHERE NOT current_timestamp >= plain",
                "SELECT id FROM t WHERE at BETWEEN datetime('now') AND datetime('now', '+1 day')",
                "SELECT id FROM t WHERE g = 1 AND at >= coalesce(NULL, (SELECT datetime()))",
                "SELECT id FROM t WHERE datetime(plain, '-1 second') > strftime('%Y-%m-%dT%H:%M:%fZ') AND id NOT IN (2, 12) OR id = 12",
                "SELECT id FROM t WHERE at > corrosion_time(time_as_instant(CURRENT_TIMESTAMP))",
                "SELECT id FROM valid"
            })
    void thePresentComparesByValueWithEachForm(String query) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        for (int future = 0; future < 2; future++) {
            Instant time = Instant.now().plusSeconds(future == 0 ? -60 : 1800);
            List<Object> forms = List.of(
                    time,
                    time.toString(),
                    LocalDateTime.ofInstant(time, ZoneId.systemDefault()),
                    time.atOffset(ZoneOffset.ofHours(future == 0 ? 14 : -12)).toString(),
                    time.toString().substring(0, 19).replace('T', ' '));
            for (int i = 0; i < forms.size(); i++) {
                runAsOld("INSERT INTO t (id, at, plain) VALUES (?1, ?2, ?2)", 10 * future + i, forms.get(i));
            }
        }

        assertThat(run(query)).containsExactlyInAnyOrder("10", "11", "12", "13", "14");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "INSERT INTO ev (id) VALUES (1), (2)",
                "INSERT INTO ev (id) SELECT 1 UNION SELECT 2",
                "INSERT INTO ev DEFAULT VALUES",
                "INSERT INTO ev SELECT 1, CURRENT_TIMESTAMP, datetime('now', '+1 hour'), datetime()",
                "INSERT INTO ev VALUES (1, coalesce(NULL, current_timestamp), datetime(CURRENT_TIMESTAMP, '+1 hour'), (datetime()))"
            })
    void thePresentIsStoredAsAnInstant(String insert) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        Instant before = Instant.ofEpochMilli(System.currentTimeMillis());
        run(insert);
        run(
                "DELETE FROM ev WHERE created < ? OR created < ?",
                before,
                LocalDateTime.ofInstant(before, ZoneId.systemDefault()));

        assertThat(
                        run(
                                "SELECT created || ends || advised FROM ev WHERE created <= datetime('now') AND ends > CURRENT_TIMESTAMP"))
                .isNotEmpty()
                .allMatch(text -> text.matches(FORM.repeat(3)));
    }

    @Test
    void aTimeCalculatedFromAnOldCurrentTimestampStaysInUtc() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        runAsOld(
                "INSERT INTO t (id, at) VALUES (1, ?)",
                run("SELECT CURRENT_TIMESTAMP").get(0));
        run("UPDATE t SET at = datetime(at, '+1 hour')");

        assertThat(run("SELECT id FROM t WHERE at > CURRENT_TIMESTAMP")).containsExactly("1");
    }

    /** The first condition fails for the rows an hour outside the range. */
    @Test
    void anInstantOfStrftimeNarrowsTheIndex() throws SQLException {
        runAsOld(
                "INSERT INTO t (id, at) VALUES (0, ?), (1, ?), (2, ?)", NOON.minusSeconds(3600), NOON, NOON.toString());
        run("INSERT INTO t (id, at) VALUES (3, ?)", NOON.plusSeconds(3600));
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        String noon = "strftime('%Y-%m-%dT%H:%M:%fZ', '2026-03-01 11:00', '+1 hour')";

        assertThat(run("SELECT id FROM t WHERE json(iif(id % 3, 1, 'x')) AND at BETWEEN " + noon + " AND " + noon))
                .containsExactly("1", "2");
        assertThat(
                        run(
                                "SELECT id FROM t WHERE at > strftime('%Y-%m-%dT%H:%M:%SZ', (SELECT max(at) FROM t), '-1 hour')"))
                .containsExactly("3");
    }

    /** The first condition fails for the rows an hour outside the range. */
    @Test
    void aRangeReadsBeyondItsBoundsOnlyIfRowsNearThemHaveOffsets() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("UTC"));
        runAsOld(
                "INSERT INTO t (id, at) VALUES (0, ?), (1, ?), (2, ?)", NOON.minusSeconds(3600), NOON, NOON.toString());
        runAsOld("INSERT INTO t (id, at) VALUES (3, ?), (6, '2026-02-01T12:00+02:00')", NOON.plusSeconds(3600));
        String query = "SELECT id FROM t WHERE json(iif(id % 3, 1, 'x')) AND at ";

        for (Object noon : List.of(NOON.atOffset(ZoneOffset.ofHours(2)), NOON.atZone(ZoneId.of("Asia/Tokyo")))) {
            assertThat(run(query + "BETWEEN ?1 AND ?1", noon)).containsExactly("1", "2");
            assertThat(run(query + "= ?", noon)).containsExactly("1", "2");
        }
        assertThat(run(query + "BETWEEN datetime(?1) AND datetime(?1)", NOON.toString()))
                .containsExactly("1", "2");
    }

    /** The first condition fails for the row before the range. */
    @Test
    void aPollerThatSortsWithoutTheZoneNarrowsItsIndex() throws SQLException {
        runAsOld(
                "INSERT INTO polled VALUES (0, ?), (1, ?), (2, ?), (3, ?)",
                NOON.minusSeconds(60),
                NOON,
                NOON.plusMillis(200),
                NOON.toString());

        assertThat(run(
                        "SELECT id FROM polled WHERE json(iif(id, 1, 'x')) AND at >= ?1 AND (at > ?1 OR id > 1)"
                                + " ORDER BY rtrim(at, 'Z'), id LIMIT 100",
                        NOON))
                .containsExactly("3", "2");
    }

    @Test
    void rowsThatSqliteHasWrittenAreFoundThroughAnIndex() throws SQLException {
        runAsOld(
                "INSERT INTO reading VALUES ('a', '2026-03-01 11:00:00', 1), ('a', '2026-03-01 13:00:00', 2), ('a', ?, 3)",
                NOON);
        String query = "SELECT n FROM reading WHERE sensor = ? AND at ";

        assertThat(run(query + ">= ?", "a", NOON)).containsExactly("2", "3");
        assertThat(run(query + "< ?", "a", NOON)).containsExactly("1");
        assertThat(run(query + "= ?", "a", NOON.plusSeconds(3600))).containsExactly("2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            SELECT datetime('2026-03-01T12:00:00.000000000Z', '+1 day')                  | 2026-03-02 12:00:00
            SELECT datetime('2026-03-01 12:00') = '2026-03-01T14:00+02:00'               | 1
            SELECT datetime('2026-03-01 12:00') < '2026-03-01T12:00:00.2Z'               | 1
            SELECT '2026-03-01T11:00:00Z' >= datetime('2026-03-01 12:00')                | 0
            SELECT datetime('2026-03-01 12:00') > '2026-03-01T11:00:00Z'                 | 1
            SELECT datetime('2026-03-01 12:00') > '2026-03'                              | 1
            SELECT CAST('2026-03-01 12:30' AS DATE)                                      | 2026-03-01
            SELECT CAST('2026-03-01 12:30' AS TIME)                                      | 12:30:00.000000000
            SELECT CAST('2026-03-01 12:30' AS TIMESTAMP) < '2026-03-01T12:30:01'         | 1
            INSERT INTO t (id, at) VALUES (1, '2026-03-01 12:00') RETURNING at           | 2026-03-01T12:00:00.000000000
            INSERT INTO t (id, at) VALUES (1, datetime('2026-03-01T12:00')) RETURNING at | 2026-03-01T12:00:00.000000000
            INSERT INTO t (id, at) VALUES (1, 1000) RETURNING at + 1                     | 1001
            """)
    void expressions(String sql, String expected) throws SQLException {
        assertThat(run(sql)).containsExactly(expected);
    }

    @Test
    void theNodeDoesNotCompareABoundTimeOnceMore() throws SQLException {
        try (PreparedStatement explain = connection.prepareStatement("EXPLAIN SELECT id FROM t WHERE at > ?")) {
            explain.setObject(1, NOON);
            ResultSet steps = explain.executeQuery();
            List<String> operands = new ArrayList<>();
            while (steps.next()) {
                operands.add(String.valueOf(steps.getString("p4")));
            }
            assertThat(operands).contains("rtrim(2)").noneMatch(operand -> operand.startsWith("time_as"));
        }
    }

    @Test
    void aRangeFindsRowsWithTheLargestOffsets() throws SQLException {
        runAsOld("INSERT INTO t (id, at) VALUES (1, '2026-02-28T18:00-18:00'), (2, '2026-03-02T06:00+18:00')");
        OffsetDateTime noon = NOON.atOffset(ZoneOffset.UTC);

        assertThat(run("SELECT id FROM t WHERE at BETWEEN ?1 AND ?1", noon)).containsExactly("1", "2");
        assertThat(run("SELECT id FROM t WHERE at = datetime('2026-03-01T12:00:00Z')"))
                .containsExactly("1", "2");
    }

    /** The index has another column first, and so cannot tell by itself whether there are such rows. */
    @Test
    void aJoinFindsOldRowsThatSortElsewhere() throws SQLException {
        run("INSERT INTO t (id, plain) VALUES (1, 'a')");
        runAsOld("INSERT INTO reading VALUES ('a', ?, 1), ('a', '2026-03-01T08:00-05:00', 2)", Instant.MAX.toString());

        assertThat(run(
                        "SELECT n FROM t CROSS JOIN reading r ON sensor = plain WHERE r.at > ?",
                        NOON.atOffset(ZoneOffset.UTC)))
                .containsExactly("1", "2");
    }

    @Test
    void aSubqueryAndAnUpsertFindOldRowsThatSortElsewhere() throws SQLException {
        runAsOld("INSERT INTO t (id, at) VALUES (1, ?)", Instant.MAX.toString());
        assertThat(run("SELECT id FROM (SELECT id, at AS ends FROM t) WHERE ends > ?", NOON))
                .containsExactly("1");

        run("UPDATE t SET at = NULL");
        assertThat(run("INSERT INTO t (id, at) VALUES (1, '2026-03-01T08:00-05:00') ON CONFLICT DO UPDATE SET g = 2"
                        + " WHERE excluded.at > datetime('2026-03-01T12:00:00Z') RETURNING g"))
                .containsExactly("2");
    }

    @Test
    void rewritingKeepsNamesAndFindsTimesInJson() throws SQLException {
        runAsOld("INSERT INTO t (id, at, plain) VALUES (1, ?, json_object('at', ?))", NOON, NOON.toString());

        assertThat(run("SELECT id FROM t WHERE at = plain ->> 'at'")).containsExactly("1");
        assertThat(run("SELECT main.valid.id FROM main.valid")).isEmpty();
        try (PreparedStatement select = connection.prepareStatement("SELECT g*?, g*? twice FROM t")) {
            select.setObject(1, BigDecimal.ONE);
            select.setObject(2, BigDecimal.TEN);
            ResultSet row = select.executeQuery();
            assertThat(row.getMetaData().getColumnLabel(1)).isEqualTo("g*?");
            assertThat(row.getMetaData().getColumnLabel(2)).isEqualTo("twice");
        }
    }

    @Test
    void arithmeticWithTheTextOfATimeIsRefused() throws SQLException {
        run("INSERT INTO t (id, at) VALUES (1, ?)", NOON);

        assertThatThrownBy(() -> run("SELECT at + 1 FROM t")).hasMessageContaining("write datetime(x, '+1 day')");
    }

    @ParameterizedTest
    @EnumSource(names = {"INSTANT", "LOCAL", "OFFSET", "TIME", "DURATION"})
    void comparisonsUseTheIndex(Type type) throws SQLException {
        Object time = type.at(Duration.ofMinutes(5), new Random(1));
        for (String condition : List.of(
                "at = ?",
                "at > ? ORDER BY at",
                "at <= ? ORDER BY at DESC",
                "(at, id) > (?, 0) ORDER BY at, id",
                "at > ?1 OR at = ?1 AND id > 0 ORDER BY at, id",
                "at < CURRENT_TIMESTAMP AND ? NOTNULL")) {
            List<String> plan = run("EXPLAIN QUERY PLAN SELECT plain FROM t WHERE " + condition, time);
            assertThat(plan.stream()
                            .sorted(Comparator.comparing(step -> !step.startsWith("SEARCH t")))
                            .findFirst()
                            .orElseThrow())
                    .as(condition)
                    .startsWith("SEARCH t USING INDEX by_at");
            assertThat(plan)
                    .as(condition)
                    .noneMatch(step -> step.startsWith("SCAN t") || step.contains("B-TREE FOR ORDER"));
        }
    }
}
