package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.UncheckedWrites;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TimeZone;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;

/** A literal, a {@code String} and the present are times where they meet a column of times. The zone is nine hours ahead of UTC. */
class TimeTextsTest {

    private static final Instant EIGHT = Instant.parse("2026-03-01T08:30:00Z");
    private static final Pattern LITERAL = Pattern.compile("'([^']*)'");

    private static TestNode node;
    private static final TimeZone zone = TimeZone.getDefault();

    @BeforeAll
    static void open(@TempDir Path directory) {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        node = TestNode.withSchema(directory, """
                CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMP, wall TIMESTAMP, due DATE, opens TIME, note TEXT);
                CREATE INDEX by_at ON t (at);
                CREATE INDEX far ON t (id) WHERE due >= '9999-01-01';
                CREATE TABLE k (at TIMESTAMP PRIMARY KEY, n INTEGER);
                CREATE TABLE event (id INTEGER PRIMARY KEY, at TIMESTAMP, note TEXT);
                CREATE INDEX event_at ON event (at);
                CREATE TABLE log (id INTEGER PRIMARY KEY, at TIMESTAMP DEFAULT '2026-03-01 08:30+00');
                CREATE VIEW late AS SELECT id, at FROM t WHERE at >= '2026-03-01T08:30:00Z';
                CREATE TRIGGER added INSTEAD OF INSERT ON late BEGIN INSERT INTO log VALUES (new.id, new.at); END;
                CREATE TRIGGER logged AFTER UPDATE OF note ON t WHEN new.at = '2026-03-01 17:30' BEGIN
                    INSERT INTO log VALUES (new.id, '2026-03-01 08:30:00Z');
                END;
                """);
    }

    @AfterAll
    static void close() {
        node.close();
        TimeZone.setDefault(zone);
    }

    @BeforeEach
    void fill() {
        List.of("t", "k", "event", "log").forEach(table -> write("DELETE FROM " + table));
        for (int id = 1; id <= 3; id++) {
            insert(id);
        }
    }

    private static void insert(int id) {
        LocalDateTime wall = LocalDateTime.parse("2026-03-01T08:30").plusMinutes(id - 2);
        write(
                "INSERT INTO t VALUES (?, ?, ?, ?, ?, '2026-03-01 08:30')",
                id,
                EIGHT.plusSeconds(60L * (id - 2)),
                wall,
                wall.toLocalDate().plusDays(id - 2),
                LocalTime.from(wall));
    }

    private static void write(String sql, Object... values) {
        node.corrosion.write(Statement.of(sql, values));
    }

    private static String text(List<Row> rows) {
        return rows.stream().map(row -> String.valueOf(row.get(0))).collect(Collectors.joining(" "));
    }

    private static String query(String sql, Object... values) {
        return text(node.corrosion.query(Statement.of(sql, values)));
    }

    /** Returns a statement as it is, and with parameters in place of its literals. */
    private static List<Statement> bothWays(String sql) {
        Matcher literals = LITERAL.matcher(sql);
        Object[] values = literals.results().map(literal -> literal.group(1)).toArray();
        return List.of(Statement.of(sql), Statement.of(literals.replaceAll("?"), values));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '~', textBlock = """
            wall BETWEEN '2026-03-01' || ' 08:30:00' AND '2026-03-01' || ' 23:59:59'   ; 2 3
            wall <> date(wall) || ' ' || '08:30'                                       ; 1 3
            wall = strftime('%Y-%m-%d %H:30:00', wall)                                 ; 2
            at <= strftime('%Y-%m-%d %H:30:00', '2026-03-01 08:10')                    ; 1 2
            at = '2026-03-01' || 'T08:30:00Z'                                          ; 2
            at IN (SELECT value FROM json_each('["2026-03-01T08:30:00Z", "none"]'))    ; 2
            at NOT IN (SELECT value FROM json_each('["2026-03-01 17:30", "none"]'))    ; 1 3
            at IN (SELECT value FROM json_each('["2026-03-01T08:30:00.000000000Z"]'))  ; 2
            EXISTS (SELECT 1 FROM json_each('["08:30"]') j WHERE j.value = opens)      ; 2
            id IN (SELECT id FROM (SELECT id, date(at) AS day FROM t) WHERE day > '2026-03') ; 1 2 3
            """)
    void aCalculatedTextFindsTheRowsThatItsLiteralHasWritten(String condition, String ids) {
        assertThat(query("SELECT id FROM t WHERE " + condition + " ORDER BY id"))
                .isEqualTo(ids);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            at = '2026-03-01T08:30:00Z'                                      | 2
            at IS '2026-03-01 10:30:00+02'                                   | 2
            at <> '2026-03-01 17:30:00.0'                                    | 1 3
            '2026-03-01T08:30Z' <= at                                        | 2 3
            at < '2026-03-01 17:30'                                          | 1
            at BETWEEN '2026-03-01 00:00:00' AND '2026-03-01 17:30:00'       | 1 2
            at > '2026-03-01' AND at < '9999-12-31 23:59:59'                 | 1 2 3
            at IN ('2026-03-01T08:29:00.000000000Z', '2026-03-01T08:30:00Z') | 1 2
            at NOT IN ('2026-03-01T08:30:00Z')                               | 1 3
            at NOT IN ('2026-03-01T08:30:00Z', NULL)                         | ~~
            at IN (SELECT '2026-03-01T08:30:00Z')                            | 2
            (at, id) > ('2026-03-01T08:30:00Z', 1)                           | 2 3
            (id, at) IN ((1, '2026-03-01T08:30:00Z'), (2, '2026-03-01T08:30:00Z')) | 2
            at > coalesce('2026-03-01T08:30:00Z', at)                        | 3
            at = (SELECT x FROM (SELECT '2026-03-01T08:30:00Z' AS x))        | 2
            CASE at WHEN '2026-03-01T08:30:00Z' THEN 1 END                   | 2
            id IN (SELECT id FROM late WHERE at <= '2026-03-01T08:30:00Z')   | 2
            wall = '2026-03-01 08:30'                                        | 2
            wall > '2026-03-01 08:30:00'                                     | 3
            due = '2026-03-01 00:00:00'                                      | 2
            due < '2026-03-01 12:00'                                         | 1 2
            due >= '2026-03-01'                                              | 2 3
            opens = '08:30'                                                  | 2
            opens <= '08:30:00'                                              | 1 2
            opens < '08:30:00'                                               | 1
            nullif(at, '2026-03-01T08:30:00Z') IS NULL                       | 2
            nullif(opens, '08:30') IS NULL                                   | 2
            opens = iif(id > 1, CAST('08:30' AS TIME), opens)                | 1 2
            at = CAST('2026-03-01 08:30+00' AS TIMESTAMP)                    | 2
            CAST(wall AS TIMESTAMP) = '2026-03-01 08:30'                     | 2
            CAST(due AS TIMESTAMP) IN ('2026-03-01 00:00')                   | 2
            '2026-03-01 17:30' <= CASE WHEN at > '2026-01-01' THEN at END    | 2 3
            CASE iif(at > '2026-01-01', at, NULL) WHEN '2026-03-01 17:30' THEN 1 END | 2
            coalesce(CAST(due AS TIMESTAMP), NULL) <= '2026-03-01'           | 1 2
            wall IN (SELECT max(coalesce(wall, CAST(due AS TIMESTAMP))) FROM t) | 3
            at LIKE '2026-03-01T08:3%'                                       | 2 3
            note = '2026-03-01 08:30' AND note <> '2026-03-01T08:30'         | 1 2 3
            at IN (datetime('2026-03-01T08:30:00Z'))                         | 2
            """)
    void aTextIsComparedAsATime(String condition, String ids) {
        for (Statement query : bothWays("SELECT id FROM t WHERE " + condition + " ORDER BY id")) {
            assertThat(text(node.corrosion.query(query))).as(query.sql()).isEqualTo(ids);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            UPDATE t SET at = '2026-03-01 23:00:00Z' WHERE id = 1 RETURNING at                   | 2026-03-01T23:00:00.000000000Z
            UPDATE t SET at = coalesce('2026-03-01 23:00', at) WHERE id = 1 RETURNING at         | 2026-03-01T23:00:00.000000000
            UPDATE t SET (id, at) = (SELECT 1, '2026-03-01') WHERE id = 1 RETURNING at           | 2026-03-01T00:00:00.000000000
            REPLACE INTO t (id, at) VALUES (1, '2026-03-01T10:30+02:00') RETURNING at            | 2026-03-01T08:30:00.000000000Z
            REPLACE INTO t (id, at) SELECT * FROM (VALUES (1, '2026-03-01T08:30Z')) RETURNING at | 2026-03-01T08:30:00.000000000Z
            REPLACE INTO t (id, due) VALUES (1, '2026-03-01 23:00') RETURNING due                | 2026-03-01
            UPDATE t SET due = coalesce(at, '2026-03-02 23:00') WHERE id = 1 RETURNING due       | 2026-03-01
            UPDATE t SET wall = due WHERE id = 2 RETURNING wall                                  | 2026-03-01T00:00:00.000000000
            REPLACE INTO t (id, wall) SELECT 1, due FROM t WHERE id = 2 RETURNING wall           | 2026-03-01T00:00:00.000000000
            REPLACE INTO log (id) VALUES (1) RETURNING at                                        | 2026-03-01T08:30:00.000000000Z
            REPLACE INTO t (id, opens) VALUES (1, '08:30') RETURNING opens                       | 08:30:00.000000000
            REPLACE INTO t (id, note) VALUES (1, '2026-03-01 23:00') RETURNING note              | 2026-03-01 23:00
            REPLACE INTO t (id, at) VALUES (1, nullif('', '')) RETURNING at                      | null
            REPLACE INTO t (id, at) VALUES (1, '1772353800000') RETURNING at                     | 1772353800000
            """)
    void aTextIsStoredAsATime(String sql, String stored) {
        for (Statement write : bothWays(sql)) {
            assertThat(text(node.corrosion.write(write).returned().get(0)))
                    .as(write.sql())
                    .isEqualTo(stored);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "DELETE FROM k WHERE at > 'yesterday'",
                "DELETE FROM t WHERE due IN ('2026-02-30')",
                "DELETE FROM t WHERE opens = '2026-03-01'",
                "INSERT INTO k VALUES ('', 1)",
                "INSERT INTO k SELECT '01.03.2026', 1",
                "UPDATE t SET at = '08:30'"
            })
    void aTextThatIsNoTimeIsRefused(String sql) {
        for (Statement write : bothWays(sql)) {
            assertThatThrownBy(() -> node.corrosion.write(write)).hasMessageContaining("column; write one such as '");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"2026-03-01 08:30:00.0", "2026-03-01T08:30:00.12Z", "2026-03-01 08:30:00+00:00", "2026-03-01"})
    void aKeyThatWasStoredAsATextStaysTheSameKey(String text) {
        write(UncheckedWrites.mark("INSERT INTO k VALUES (?, 0)"), text);

        for (String rows :
                List.of("VALUES ('%s', 0)", "VALUES ('%s', 0), ('2030-01-01', 0)", "SELECT '%s', 0 WHERE true")) {
            bothWays("INSERT INTO k " + rows.formatted(text) + " ON CONFLICT DO UPDATE SET n = n + 1")
                    .forEach(node.corrosion::write);
        }

        assertThat(query("SELECT at || ' ' || n FROM k WHERE at = ?1 AND at >= ?1 AND at <= ?1", text))
                .isEqualTo(text + " 6");
    }

    @Test
    void aJoinTakesADateForItsLocalMidnight() {
        write("UPDATE t SET at = '2026-02-28T15:00:00Z' WHERE id = 1");

        assertThat(query("SELECT d.id FROM t JOIN t d ON t.at = d.due")).isEqualTo("2");
        assertThat(query("SELECT t.id FROM t JOIN t d ON d.id = 2 AND d.due > t.at"))
                .isEmpty();
    }

    @Test
    void eachLiteralOfAListIsATime() {
        assertThat(
                        query(
                                "SELECT id FROM t WHERE at IN ('2026-03-01T08:29:00.000000000Z', '2026-03-01 17:30') ORDER BY id"))
                .isEqualTo("1 2");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            2026-03-01 08:00:00 | VALUES (strftime('%Y-%m-%d %H:00:00', '2026-03-01 08:30'), 0)
            2026-03-01 08:00:00 | VALUES (concat('2026-03-01', ' 08:00:00'), 0), (0, 0)
            2026-03-01          | SELECT date(wall), 0 FROM t WHERE id = 1
            """)
    void aCalculatedTextFindsTheKeyThatAStringHasWritten(String key, String rows) {
        write("INSERT INTO k VALUES (?, 0)", key);

        write("INSERT INTO k " + rows + " ON CONFLICT DO UPDATE SET n = n + 1");

        assertThat(query("SELECT n FROM k WHERE at > 0")).isEqualTo("1");
    }

    @Test
    void aDateFindsItsMidnightThroughAChoice() {
        LocalDate day = LocalDate.of(2026, 3, 5);
        write("INSERT INTO k VALUES (?, 1)", day);

        assertThat(query("SELECT n FROM k WHERE at = coalesce(?1, at) AND at = (SELECT ?1)", day))
                .isEqualTo("1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(at, note) > (?1, ?2) ORDER BY at, note",
                "at > ?1 OR at = ?1 AND note > ?2 ORDER BY at, note",
                "at < ?1 AND ?2 ORDER BY at DESC"
            })
    void aPageThatStartsAtAStoredTextFollowsTheOrderOfTheTexts(String next) {
        for (String time : List.of("T08:30:00Z", "T08:30:00.5Z", "T08:30:00.250000000Z", "T09:00+02:00", " 23:00:00")) {
            write(
                    UncheckedWrites.mark("INSERT INTO event VALUES ((SELECT count(*) FROM event), ?, 1)"),
                    "2026-03-01" + time);
        }
        List<String> all =
                node
                        .corrosion
                        .query(Statement.of("SELECT at FROM event " + next.substring(next.indexOf("ORDER"))))
                        .stream()
                        .map(row -> String.valueOf(row.get(0)))
                        .toList();

        for (int i = 0; i < all.size(); i++) {
            assertThat(query("SELECT at FROM event WHERE " + next + " LIMIT 9", all.get(i), "1"))
                    .isEqualTo(String.join(" ", all.subList(i + 1, all.size())));
        }
    }

    @Test
    void aLiteralDateKeepsAPartialIndex() {
        assertThat(query("SELECT id FROM t INDEXED BY far WHERE due >= '9999-01-01'"))
                .isEmpty();
    }

    @Test
    void aTriggerReadsItsLiteralsAsTimes() {
        write("UPDATE t SET note = 'x'");

        assertThat(query("SELECT id || ' ' || at FROM log")).isEqualTo("2 2026-03-01T08:30:00.000000000Z");
    }

    @Test
    void aTextReachesATableThroughAViewAsATime() {
        write("INSERT INTO late VALUES (1, ?)", "2026-03-01 08:30Z");

        assertThat(query("SELECT at FROM log")).isEqualTo("2026-03-01T08:30:00.000000000Z");
    }

    @Test
    void aRangeOfTextsKeepsItsIndex() {
        for (Statement plan : bothWays(
                "EXPLAIN QUERY PLAN SELECT note FROM event WHERE (at, id) > ('2026-03-01 08:30', 1) ORDER BY at, id")) {
            assertThat(node.corrosion.query(plan).stream().map(row -> row.getString("detail")))
                    .anyMatch(step -> step.startsWith("SEARCH event USING INDEX event_at"))
                    .noneMatch(step -> step.contains("B-TREE"));
        }
    }

    @Test
    void theFormsOfAJavaTimeAreNoTimesOfTheirOwn() {
        // As a local time, the form '2026-03-01 17:30:00' of this instant would be that of the second row.
        assertThat(query("SELECT id FROM t WHERE at = ?1 OR at IN (?1)", EIGHT.plusSeconds(9 * 3600)))
                .isEmpty();
    }

    @Test
    void aLiveQueryFindsTheRowsOfAText() {
        write("DELETE FROM t");
        List<Statement> queries = new ArrayList<>(bothWays("SELECT id FROM t WHERE at = '2026-03-01T08:30:00Z'"));
        queries.add(Statement.of(
                "SELECT id FROM t WHERE at IN (?" + ", ?".repeat(1100) + ")",
                Collections.nCopies(1101, "2026-03-01 17:30").toArray()));
        Map<Statement, String> latest = new ConcurrentHashMap<>();
        List<Disposable> live = queries.stream()
                .map(query -> node.corrosion.live(query).subscribe(rows -> latest.put(query, text(rows))))
                .toList();
        await().until(() -> latest.size() == queries.size());

        insert(1);
        insert(2);

        await().untilAsserted(() -> assertThat(latest.values()).containsExactly("2", "2", "2"));
        live.forEach(Disposable::dispose);
    }

    @ParameterizedTest
    @ValueSource(strings = {"at", "wall"})
    void thePresentInAChoiceIsThePresent(String column) throws SQLException {
        Instant before = Instant.now().minusSeconds(60);
        LocalDateTime local =
                LocalDateTime.now(TimeZone.getDefault().toZoneId()).minusSeconds(60);
        write("UPDATE t SET at = iif(id = 1, NULL, ?), wall = iif(id = 1, NULL, ?) WHERE id < 3", before, local);
        String end = "coalesce(" + column + ", CURRENT_TIMESTAMP)";

        assertThat(query("SELECT id FROM t ORDER BY " + end)).isEqualTo("3 2 1");
        assertThat(query("SELECT id, " + end + " AS e FROM t ORDER BY e")).isEqualTo("3 2 1");
        assertThat(query("SELECT id FROM t WHERE " + end + " > ?", local)).isEqualTo("1");
        assertThat(query("SELECT id FROM t WHERE " + end + " > ?", local.toString()))
                .isEqualTo("1");
        try (Connection connection = node.connect();
                java.sql.Statement statement = connection.createStatement()) {
            for (String value : List.of(end, "max(" + end + ")", "(SELECT x FROM (SELECT CURRENT_TIMESTAMP AS x))")) {
                var rows = statement.executeQuery("SELECT " + value + " FROM t WHERE id < 3 ORDER BY id");
                rows.next();
                assertThat(rows.getTimestamp(1).toInstant()).as(value).isBetween(before.plusSeconds(30), Instant.now());
            }
        }
    }
}
