package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.JavaValues;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.UncheckedWrites;
import dev.corrosion.values.internal.TimeForms;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.sql.Types;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;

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
                CREATE TABLE k (at TIMESTAMP PRIMARY KEY, n INTEGER);
                CREATE TABLE d (day DATE PRIMARY KEY, n INTEGER, made DATE DEFAULT CURRENT_TIMESTAMP);
                CREATE TABLE x (id INTEGER PRIMARY KEY, at TEXT, ended TEXT, opens TIME);
                CREATE VIEW v AS SELECT * FROM t;
                """);
    }

    @AfterAll
    static void close() {
        node.close();
    }

    @BeforeEach
    void empty() throws SQLException {
        connection = node.connect();
        for (String table : List.of("t", "k", "d", "x")) {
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

    static Stream<Arguments> javaTimesBesideTexts() {
        Instant other = Instant.parse("2020-01-01T00:00:00Z");
        return Stream.of(
                Arguments.of("coalesce(at, ?) = '2026-03-01 00:00'", other),
                Arguments.of("coalesce(at, ?) = '2026-03-01T00:00+09:00'", other.atOffset(ZoneOffset.UTC)),
                Arguments.of("nullif(at, ?) <= '2026-03-01' AND coalesce(at, ?1) >= due", other),
                Arguments.of("nullif(paid, ?) IS NULL", MIDNIGHT),
                Arguments.of("paid IS NOT DISTINCT FROM ?", Timestamp.from(Instant.parse("2026-02-28T15:00:00Z"))),
                Arguments.of("CASE WHEN id = 1 THEN paid END = ?", DAY),
                Arguments.of("paid IN (?, '2026-03-01')", MIDNIGHT.plusDays(1)),
                Arguments.of("paid IN (?)", DAY),
                Arguments.of("CAST(paid AS DATE) IS ?", MIDNIGHT),
                Arguments.of("min(at, ?) < at", MIDNIGHT.minusHours(1)),
                Arguments.of("(at NOT IN (?, (SELECT at FROM k))) IS NULL", other));
    }

    @ParameterizedTest
    @MethodSource("javaTimesBesideTexts")
    void comparesAJavaTimeInAChoiceOrBesideTexts(String condition, Object value) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        run(
                "INSERT INTO t (id, at, paid, due) VALUES (1, ?, ?, ?)",
                Instant.parse("2026-02-28T15:00:00Z"),
                MIDNIGHT,
                DAY);
        String query = "SELECT id FROM t WHERE " + condition;

        assertThat(run(query, value)).containsExactly("1");
        assertThat(node.corrosion.live(Statement.of(query, value)).blockFirst()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at = CASE WHEN ?1 IS NULL THEN at ELSE ?1 END",
                "at <= iif(?1 IS NULL, at, ?1) AND at >= iif(?1 IS NULL, at, ?1)",
                "coalesce(ended, ?) = at",
                "at = CAST(? AS TIMESTAMP)"
            })
    void findsEachFormInATextColumnThroughAChoiceOrACast(String condition) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        Instant time = Instant.parse("2026-02-28T15:00:00Z");
        run("INSERT INTO x (id, at) VALUES (1, ?), (2, ?), (3, ?)", time, time.toString(), time.plusSeconds(1));
        String query = "SELECT id FROM x WHERE " + condition;

        for (Object value : List.of(time, MIDNIGHT)) {
            assertThat(run(query, value)).containsExactly("1", "2");
            assertThat(node.corrosion.live(Statement.of(query, value)).blockFirst())
                    .hasSize(2);
        }
    }

    @Test
    void convertsATextBesideAChoiceWithTheSameTimeInAList() throws SQLException {
        run("INSERT INTO x (id, opens) VALUES (2, ?)", LocalTime.NOON);
        Statement query = Statement.of(
                "SELECT id FROM x WHERE (id, opens) IN ((1, iif(id > 1, ?, opens)), (2, ?))",
                LocalTime.NOON,
                "12:00:00");

        assertThat(node.corrosion.query(query)).hasSize(1);
        assertThat(node.corrosion.live(query).blockFirst()).hasSize(1);
    }

    @Test
    void findsEachFormWithManyRangesAsWithOne() throws SQLException {
        Instant time = Instant.parse("2026-03-01T08:30:00Z");
        List<Object> forms = List.of(
                time,
                "2026-03-01T08:30Z",
                "2026-03-01 09:30:00 +01:00",
                "2026-03-01T08:30:00 ",
                "2026-03-01T08:30:00.5Z",
                "2026-03-01 08:30:00",
                "2026-03-02T02:30+18:00",
                "2026-03-01T09:30+01:00[Europe/Paris]",
                "2026-03-01T08:30",
                "2026-03-01",
                "2026-03-01T08:31:00Z",
                "+10000-01-01T00:00:00Z",
                time.toEpochMilli(),
                "soon");
        for (int i = 0; i < forms.size(); i++) {
            runAsOld("INSERT INTO t (id, at) VALUES (?, ?)", i, forms.get(i));
        }
        String range = "(at >= ?1 AND at < ?2)";
        String many = "SELECT id FROM t WHERE " + (range + " OR ").repeat(60) + "0 ORDER BY id";

        for (Object[] bounds : List.of(
                new Object[] {time, time.plusSeconds(1)},
                new Object[] {time.atOffset(ZoneOffset.UTC), time.plusSeconds(1).atOffset(ZoneOffset.UTC)},
                new Object[] {"2026-03-01T08:30:00Z", "2026-03-01T08:30:01Z"})) {
            assertThat(run(many, bounds))
                    .hasSizeGreaterThan(3)
                    .isEqualTo(run("SELECT id FROM t WHERE " + range + " ORDER BY id", bounds));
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
    void aLiveQueryGivesTheRowsOfTheQuery() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        List<Statement> queries = new ArrayList<>();
        for (String condition : List.of("at = ?", "at > ?", "? >= at", "at <> ?", "due = ?", "at BETWEEN ?1 AND ?1")) {
            queries.add(Statement.of("SELECT id FROM t WHERE " + condition + " ORDER BY id", DAY));
        }
        queries.add(Statement.of("SELECT id FROM v WHERE at = ? ORDER BY id", DAY));
        queries.add(Statement.of("SELECT id FROM t WHERE at > paid ORDER BY id"));
        queries.add(Statement.of("SELECT id FROM t WHERE at = paid ORDER BY id"));
        Map<Statement, List<Row>> latest = new ConcurrentHashMap<>();
        List<Disposable> live = queries.stream()
                .map(query -> node.corrosion.live(query).subscribe(rows -> latest.put(query, rows)))
                .toList();
        await().until(() -> latest.size() == queries.size());

        for (int i = 1; i <= 3; i++) {
            LocalDateTime time = MIDNIGHT.plusSeconds(i - 2);
            String insert = "INSERT INTO t (id, at, due, paid) VALUES (?, ?, ?, ?)";
            run(insert, i, time, DAY.plusDays(i - 2), Timestamp.valueOf(MIDNIGHT));
            run(insert, i + 3, Timestamp.valueOf(time), DAY.plusDays(i - 2), MIDNIGHT);
        }

        await().untilAsserted(
                        () -> assertThat(queries.stream().map(query -> latest.getOrDefault(query, List.of()).stream()
                                        .map(row -> String.valueOf(row.get(0)))
                                        .collect(Collectors.joining())))
                                .containsExactly("25", "36", "1245", "1346", "25", "25", "25", "36", "25"));
        live.forEach(Disposable::dispose);
    }

    /** Each list has times in their order, and all but the first two are after the year 9999. */
    static List<List<Object>> distantTimes() {
        LocalDateTime last = LocalDateTime.of(9999, 12, 31, 0, 0);
        List<LocalDateTime> times = List.of(
                MIDNIGHT,
                last,
                last.plusDays(3),
                last.plusYears(89_999),
                last.plusYears(90_001),
                LocalDate.MAX.atTime(1, 2, 3, 4_000_000).minusDays(3));
        List<List<Object>> all = new ArrayList<>();
        for (Object max : List.of(LocalDate.MAX, LocalDateTime.MAX, Instant.MAX, OffsetDateTime.MAX)) {
            List<Object> ofType = new ArrayList<>();
            for (LocalDateTime time : times) {
                OffsetDateTime offset = time.atOffset(ZoneOffset.ofHours(2));
                ofType.add(
                        max instanceof LocalDate
                                ? time.toLocalDate()
                                : max instanceof Instant
                                        ? offset.toInstant()
                                        : max instanceof OffsetDateTime ? offset : time);
            }
            ofType.add(max);
            all.add(ofType);
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("distantTimes")
    void timesAfterTheYear9999CompareByValueInBothForms(List<Object> times) throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        int count = times.size();
        List<String> columns = times.get(0) instanceof LocalDate ? List.of("due", "day", "at") : List.of("at", "paid");
        String insert = "INSERT INTO t (id, " + String.join(", ", columns) + ") VALUES (?1"
                + ", ?2".repeat(columns.size()) + ")";
        for (int i = 0; i < count; i++) {
            run(insert, i, times.get(i));
        }
        assertThat(run("SELECT id FROM t ORDER BY " + columns.get(0))).isSorted();
        for (int i = 0; i < count; i++) {
            runAsOld(insert, count + i, times.get(i).toString());
        }

        for (String column : columns) {
            for (int i = 0; i < count; i++) {
                int bound = i;
                Map<String, IntPredicate> tests = Map.of(
                        "< ?", n -> n < bound,
                        "<= ?", n -> n <= bound,
                        "= ?", n -> n == bound,
                        "<> ?", n -> n != bound,
                        "IN (?)", n -> n == bound,
                        ">= ?", n -> n >= bound,
                        "> ?", n -> n > bound);
                for (Map.Entry<String, IntPredicate> test : tests.entrySet()) {
                    assertThat(ids(column + " " + test.getKey(), times.get(i)))
                            .as("%s %s with %s", column, test.getKey(), times.get(i))
                            .isEqualTo(ids(count, test.getValue()));
                }
            }
            for (String time : List.of("datetime('2030-01-01')", "CURRENT_TIMESTAMP", "CURRENT_DATE")) {
                assertThat(ids(column + " > " + time))
                        .as("%s > %s", column, time)
                        .isEqualTo(ids(count, n -> n > 0));
            }
            assertThat(ids(column + " > ?", LocalDate.MIN)).isEqualTo(ids(count, n -> true));
            assertThat(ids("coalesce(" + column + ", 0) > ?", MIDNIGHT.plusDays(2)))
                    .isEqualTo(ids(count, n -> n > 0));
            assertThat(ids(column + " < CURRENT_TIMESTAMP")).isEqualTo(ids(count, n -> n == 0));
        }
        List<String> texts = run("SELECT " + columns.get(0) + " FROM t ORDER BY id");
        for (int i = 0; i < texts.size(); i++) {
            Object time = times.get(i % count);
            Object read = JavaValues.read(texts.get(i), time.getClass());
            assertThat(read instanceof OffsetDateTime offset ? offset.toInstant() : read)
                    .isEqualTo(time instanceof OffsetDateTime offset ? offset.toInstant() : time);
        }
        assertThat(run("SELECT count(DISTINCT sortable_time(" + columns.get(0) + ")) FROM t"))
                .containsExactly(String.valueOf(count));
    }

    @Test
    void pagesOverDatesHaveAnOldDistantOneOnce() throws SQLException {
        runAsOld(
                "INSERT INTO t (id, due) VALUES (1, ?), (2, ?), (3, ?), (4, ?)",
                LocalDate.MAX.toString(),
                DAY,
                DAY,
                LocalDate.MAX);
        String page = "SELECT id FROM t WHERE due > ?1 OR due = ?1 AND id > ?2 ORDER BY due, id";

        assertThat(run(page, LocalDate.MAX, 1)).containsExactly("2", "3", "4");
        assertThat(run(page, DAY, 2)).containsExactly("3", "4");
        assertThat(run(page, LocalDate.MAX, 4)).isEmpty();
    }

    private static String ids(int count, IntPredicate wanted) {
        return IntStream.range(0, 2 * count)
                .filter(id -> wanted.test(id % count))
                .mapToObj(String::valueOf)
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @MethodSource("distantTimes")
    void anOldKeyAfterTheYear9999StaysTheSameKey(List<Object> times) throws SQLException {
        String table = times.get(0) instanceof LocalDate ? "d (day, n)" : "k (at, n)";
        for (Object time : times) {
            runAsOld("INSERT INTO " + table + " VALUES (?, 0)", time.toString());

            assertThat(run("INSERT INTO " + table + " VALUES (?, 0) ON CONFLICT DO UPDATE SET n = 1 RETURNING n", time))
                    .containsExactly("1");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT ? + 1",
                "SELECT id FROM t WHERE due < ? - 1",
                "SELECT id FROM t WHERE at < 1 + coalesce(?, at)",
                "SELECT CAST(? AS DATE) + 1"
            })
    void arithmeticWithATimeAsAParameterIsRefused(String sql) {
        for (Object time : List.of(DAY, MIDNIGHT)) {
            assertThatThrownBy(() -> run(sql, time)).hasMessageContaining("date(x, '+1 day')");
        }
    }

    @Test
    void aDateColumnKeepsOnlyTheDay() throws SQLException {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        LocalDateTime early = MIDNIGHT.plusHours(1);
        for (Object time : List.of(early, Timestamp.valueOf(early), early.atOffset(ZoneOffset.ofHours(9)))) {
            for (String write : List.of(
                    "REPLACE INTO t (id, due) VALUES (1, ?)",
                    "REPLACE INTO t (id, due) SELECT 1, ?",
                    "REPLACE INTO t (id, due) SELECT * FROM (VALUES (1, ?))",
                    "UPDATE t SET due = coalesce(?, due)",
                    "UPDATE t SET (paid, due) = (SELECT ?1, ?1)",
                    "UPDATE t SET due = paid WHERE paid = ?",
                    "REPLACE INTO t (id, due) SELECT id, paid FROM t WHERE paid = ?")) {
                assertThat(run(write + " RETURNING due", time))
                        .as("%s with %s", write, time)
                        .containsExactly("2026-03-01");
            }
        }
        assertThat(run("INSERT INTO d (day) VALUES (CURRENT_TIMESTAMP) RETURNING (day = made) || (day = CURRENT_DATE)"))
                .containsExactly("11");
    }

    @Test
    void anOldTimeInADateColumnStays() throws SQLException {
        LocalDateTime noon = DAY.atTime(12, 0);
        runAsOld("INSERT INTO d VALUES (?1, 0, ?1)", noon.toString());
        run(
                "INSERT INTO d VALUES (?, 0, NULL) ON CONFLICT DO UPDATE SET n = 1, made = coalesce(excluded.made, made)",
                noon);

        run("INSERT INTO d (day) SELECT ? WHERE true ON CONFLICT DO UPDATE SET n = n + 1", noon);

        assertThat(run("SELECT day || n || made FROM d")).containsExactly(noon + "2" + noon);
    }

    @Test
    void aCalculatedTimeHasItsTypeInTheMetadata() throws SQLException {
        run("INSERT INTO t (id, at, due) VALUES (1, ?, ?)", MIDNIGHT, DAY);
        try (PreparedStatement query = connection.prepareStatement(
                        "SELECT max(due), coalesce(NULL, due), CAST(at AS DATE), CURRENT_DATE, min(at), (SELECT at FROM v),"
                                + " CURRENT_TIMESTAMP, due || '' FROM t");
                ResultSet rows = query.executeQuery()) {
            rows.next();
            for (int i = 1; i <= 8; i++) {
                assertThat(rows.getMetaData().getColumnType(i))
                        .as(rows.getMetaData().getColumnLabel(i))
                        .isEqualTo(i <= 4 ? Types.DATE : i <= 7 ? Types.TIMESTAMP : Types.VARCHAR);
            }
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
                "SELECT due + 1 FROM t",
                "SELECT (due) + 1 FROM t",
                "SELECT 1 + CASE WHEN id THEN due END FROM t",
                "SELECT nullif(due, '') - 1 FROM t",
                "SELECT CAST(due AS DATE) + 1 FROM t",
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
