package dev.corrosion.http.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.annotation.JsonValue;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.WriteException;
import dev.corrosion.http.template.Ways.Way;
import dev.corrosion.spring.CorrosionTemplate;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TimeZone;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Everyday statements, through the template with a node and with an agent. */
@NullUnmarked
@ParameterizedClass
@EnumSource(Way.class)
@ExtendWith(OutputCaptureExtension.class)
class ParameterTests {

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    private static Ways ways;

    @Parameter
    Way way;

    private CorrosionTemplate template;

    record Pair(String id, int n) {}

    record Reading(Instant at, String note) {}

    public static final class Moment {
        public Instant getAt() {
            return NOON;
        }
    }

    public record Code(@JsonValue String text) {}

    record Optionals(Optional<String> text, Optional<Instant> at, OptionalInt n) {}

    @BeforeAll
    static void start(@TempDir Path directory) {
        ways = new Ways(directory, """
                CREATE TABLE t (id TEXT PRIMARY KEY, n INTEGER, text TEXT, at TEXT, amount NUMERIC, end TEXT);
                CREATE INDEX t_at ON t (at);
                CREATE TABLE reading (at TEXT PRIMARY KEY, n INTEGER, note TEXT);""");
    }

    @AfterAll
    static void stop() {
        ways.close();
    }

    @BeforeEach
    void fill() {
        template = ways.of(way);
        execute("DELETE FROM t");
        execute(
                "INSERT INTO t (id, n, at) VALUES ('a', 1, ?), ('b', 2, ?), ('c', 3, ?)",
                NOON,
                NOON.plusMillis(500),
                NOON.plusSeconds(3600));
    }

    private void execute(String sql, Object... values) {
        template.execute(sql, values).block();
    }

    /** Returns the keys of the rows with a condition, after a comparison with those of a subscription. */
    private String ids(String condition, Object... values) {
        String sql = "SELECT id FROM t WHERE " + condition + " ORDER BY id";
        List<String> ids =
                template.query(String.class, sql, values).collectList().block();
        assertThat(template.live(String.class, sql, values).blockFirst()).isEqualTo(ids);
        return String.join("", ids);
    }

    private <T> T ofA(Class<T> type, String columns) {
        return template.queryOne(type, "SELECT " + columns + " FROM t WHERE id = 'a'")
                .block();
    }

    @Test
    void deletesOnlyRowsOutsideAList() {
        template.execute(Statement.of("DELETE FROM t WHERE id NOT IN (:ids)", Map.of("ids", List.of("a", "b"))))
                .block();

        assertThat(ids("true")).isEqualTo("ab");
    }

    @Test
    void findsTheElementsOfListsAndArrays() {
        assertThat(ids("id IN (?)", List.of("a", "b"))).isEqualTo("ab");
        assertThat(ids("id in/* ? */((?))", Optional.of(Set.of("b")))).isEqualTo("b");
        assertThat(ids("n IN (?) AND id <> ?", new int[] {1, 3}, "a")).isEqualTo("c");
        assertThat(ids("id IN (?, 'c', ?, lower(?))", List.of(), List.of("a"), "B"))
                .isEqualTo("abc");
        assertThat(ids("id IN (?)", List.of())).isEmpty();
        assertThat(ids("text NOT IN (?)", List.of())).isEqualTo("abc");
        assertThat(ids("id IN (SELECT id FROM t WHERE n IN (?2)) OR id = ?1", "c", List.of(1)))
                .isEqualTo("ac");
    }

    @Test
    void bindsListsWithoutTheTemplate() {
        String sql = "SELECT id FROM t WHERE id NOT IN (?)";

        assertThat(ways.jdbc
                        .sql(sql)
                        .params(List.of(List.of("a", "b")))
                        .query(String.class)
                        .list())
                .containsExactly("c");
        assertThat(template.corrosion().query(Statement.of(sql, List.of("a", "b"))))
                .containsExactly(Row.of(List.of("id"), "c"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"VALUES (?)", "SELECT ?", "lower(?)"})
    void refusesAListThatInWouldTakeForOneValue(String content) {
        assertThatThrownBy(() -> execute("DELETE FROM t WHERE id NOT IN (" + content + ")", List.of("a")))
                .hasMessageContainingAll("parameter 1", "only in IN (?)");
    }

    @Test
    void findsTuples() {
        assertThat(ids("(id, n) IN (?)", List.of(new Object[] {"a", 1}, List.of("b", 9), new Pair("c", 3))))
                .isEqualTo("ac");
        assertThat(ids("(id, n) NOT IN (?)", List.of())).isEqualTo("abc");
        assertThatThrownBy(() -> ids("(id, n) IN (?)", List.of("a", 1)))
                .hasMessageContainingAll("parameter 1", "2 values each");
    }

    @Test
    void keepsListsAsJsonElsewhere() {
        execute("UPDATE t SET text = ?1 WHERE id IN (?1)", List.of("a", "b"));

        assertThat(ofA(String.class, "text")).isEqualTo("[\"a\",\"b\"]");
        assertThat(ids("text = json(?)", List.of("a", "b"))).isEqualTo("ab");
        assertThat(ids("id IN (SELECT value FROM json_each(?))", List.of("c"))).isEqualTo("c");
    }

    @Test
    void findsTheTimesOfJsonEach() {
        assertThat(ids("EXISTS (SELECT 1 FROM json_each(?) WHERE value ->> 'at' = at)", List.of(new Moment())))
                .isEqualTo("a");

        execute("UPDATE t SET at = ? WHERE id = 'b'", NOON.plusMillis(500).toString());
        assertThat(ids("at IN (SELECT value FROM json_each(?))", List.of(NOON, NOON.plusMillis(500))))
                .isEqualTo("ab");
    }

    @Test
    void theTimesOfJsonEachAreTheSameKeys() {
        execute("DELETE FROM reading");
        execute(
                "INSERT INTO reading (at, n) VALUES (?, 0), (?, 0)",
                NOON,
                NOON.plusSeconds(1).toString());
        execute(
                "INSERT INTO reading SELECT value ->> 'at', 0, value ->> 'note' FROM json_each(?) WHERE true"
                        + " ON CONFLICT DO UPDATE SET n = 1",
                Stream.of(0, 1, 2)
                        .map(second -> new Reading(NOON.plusSeconds(second), "09:00"))
                        .toList());

        assertThat(template.query(String.class, "SELECT concat_ws(' ', at, n, note) FROM reading ORDER BY at")
                        .collectList()
                        .block())
                .containsExactly(
                        "2026-03-01T12:00:00.000000000Z 1",
                        "2026-03-01T12:00:01Z 1",
                        "2026-03-01T12:00:02.000000000Z 0 09:00");
    }

    @Test
    void sharesOneSubscriptionForEachOrderOfAList() {
        List<UUID> ids = new ArrayList<>();
        for (List<String> list : List.of(List.of("a", "b"), List.of("b", "a"))) {
            ids.add(template.corrosion()
                    .subscribe(
                            Statement.of("SELECT id FROM t WHERE id IN (?)", list),
                            SubscriptionOptions.DEFAULT.durable())
                    .ofType(SubscriptionEvent.Columns.class)
                    .blockFirst()
                    .subscription());
        }

        assertThat(ids.get(0)).isEqualTo(ids.get(1));
    }

    @Test
    void storesAndReadsTheContentOfOptionals() {
        execute("UPDATE t SET text = ?, n = ?", Optional.of("x"), OptionalInt.empty());

        assertThat(ids("text = 'x' AND n IS NULL")).isEqualTo("abc");
        assertThat(ofA(Optionals.class, "*"))
                .isEqualTo(new Optionals(Optional.of("x"), Optional.of(NOON), OptionalInt.empty()));
    }

    @Test
    void refusesWhatOnlyLeadsToAValue() {
        Supplier<String> lambda = () -> "a";
        for (Object value :
                List.of(Mono.just("a"), Flux.just("a"), new CompletableFuture<>(), Stream.of("a"), lambda)) {
            String type = value.getClass().getName();
            assertThatThrownBy(() -> ids("n = ? AND id = ?", 1, value)).hasMessageContainingAll("parameter 2", type);
            assertThatThrownBy(() -> execute("DELETE FROM t WHERE id NOT IN (:ids)", Map.of("ids", value)))
                    .hasMessageContainingAll("parameter :ids", type);
            assertThatThrownBy(() ->
                            ways.jdbc.sql("UPDATE t SET text = ?").param(value).update())
                    .hasMessageContainingAll("parameter 1", type);
        }
    }

    @Test
    void readsAndFindsTimeZonesAndCharsetsInBothForms() {
        TimeZone paris = TimeZone.getTimeZone("Europe/Paris");
        for (Object[] stored : new Object[][] {{paris, StandardCharsets.UTF_8}, {"\"Europe/Paris\"", "\"UTF-8\""}}) {
            execute("UPDATE t SET text = ?, end = ? WHERE id = 'a'", stored);

            assertThat(ofA(TimeZone.class, "text")).isEqualTo(paris);
            assertThat(ofA(Charset.class, "end")).isEqualTo(StandardCharsets.UTF_8);
            assertThat(ids("text = ? AND end IN (?)", paris, StandardCharsets.UTF_8))
                    .isEqualTo("a");
        }
    }

    @Test
    void readsValuesWhoseJsonIsAString() throws IOException {
        record Read(Code text, InetAddress end, ByteBuffer at) {}
        Read written = new Read(
                new Code("x"), InetAddress.getByAddress(new byte[] {127, 0, 0, 1}), ByteBuffer.wrap(new byte[] {1}));
        execute("UPDATE t SET text = ?, end = ?, at = ?", written.text(), written.end(), written.at());

        assertThat(ofA(Read.class, "*")).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "UPDATE t SET text = ?1, amount = ?1",
                "UPDATE t SET (text, amount) = (?1, ?1)",
                "UPDATE t SET n = (SELECT 1 FROM t), text = coalesce(?1, text), amount = ?1 WHERE n < ?1",
                "UPDATE t SET text = CASE WHEN end IS NULL THEN ?1 END, amount = ?1",
                "REPLACE INTO t (id, text, amount) VALUES ('a', ?1, ?1)",
                "REPLACE INTO t (id, text, amount) SELECT 'a', ?1, ?1",
                "INSERT INTO t (id) VALUES ('a') ON CONFLICT DO UPDATE SET text = ?1, amount = ?1"
            })
    void keepsAllDigitsOfDecimals(String sql) {
        execute(sql, new BigDecimal("19.90"));
        assertThat(ofA(String.class, "text")).isEqualTo("19.90");
        assertThat(ofA(String.class, "typeof(amount)")).isEqualTo("real");
        assertThat(ids("text = ?1 AND text IN (?1) AND amount = ?1", new BigDecimal("19.9")))
                .startsWith("a");

        BigDecimal large = new BigDecimal("12345678901234567.89");
        assertThatThrownBy(() -> execute(sql, large)).hasMessageContaining("would lose digits in the column t.amount");
        execute(sql.replace("amount", "at"), large);
        assertThat(ofA(String.class, "text")).isEqualTo(large.toString());
        assertThat(ids("text = ?1 AND text IN (?1)", large)).startsWith("a");
        assertThat(ids("text = ?", large.add(new BigDecimal("0.01")))).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "# = coalesce(?1, #)",
                "CASE WHEN ?1 IS NULL THEN # ELSE ?1 END = #",
                "# = nullif(?1, 0)",
                "# = round(-?1 * -1, 2)",
                "# = CAST(?1 AS TEXT)",
                "CASE # WHEN ?1 THEN 1 END",
                "?1 IS #",
                "?1 IN (#)",
                "# IN (?1, 'x')",
                "NOT # NOT IN (ifnull(?1, 0))",
                "# IN (SELECT ?1)",
                "# = coalesce((SELECT ?1), #)",
                "(#, 1) IN (VALUES (?1, 0), (?1, 1))",
                "id IN (WITH w (v) AS (VALUES (?1)) SELECT id FROM t JOIN w ON # = v)",
                "# BETWEEN coalesce(?1, 0) AND 19.95"
            })
    void findsDecimalsWithinExpressions(String condition) {
        execute("UPDATE t SET text = ?1, amount = ?1 WHERE id = 'a'", new BigDecimal("19.90"));
        execute("UPDATE t SET text = ?1, amount = ?1 WHERE id = 'b'", new BigDecimal("19.9"));
        execute("UPDATE t SET text = ?1, amount = ?1 WHERE id = 'c'", new BigDecimal("199"));

        for (String column : List.of("text", "amount")) {
            for (String digits : List.of("19.90", "19.9")) {
                assertThat(ids(condition.replace("#", column), new BigDecimal(digits)))
                        .as("%s in %s", digits, column)
                        .isEqualTo("ab");
            }
        }
    }

    @Test
    void tellsLongDecimalsApartWithinExpressions() {
        BigDecimal wanted = new BigDecimal("12345678901234567.89");
        execute("UPDATE t SET text = iif(id = 'a', ?, ?)", wanted, wanted.add(new BigDecimal("0.01")));

        assertThat(ids("text = coalesce(?, text)", wanted)).isEqualTo("a");
    }

    @Test
    void calculatesWithDecimalsAsNumbers() {
        BigDecimal twenty = new BigDecimal("20.00");
        execute("UPDATE t SET text = 'none', end = nullif(?, 20)", twenty);

        assertThat(ids("text = CASE WHEN n = 1 THEN ? ELSE 'none' END", twenty)).isEqualTo("bc");
        assertThat(ids("coalesce(text, ?) <> 'other'", twenty)).isEqualTo("abc");
        assertThat(ids("coalesce(text, ?) = ?", twenty, BigDecimal.ZERO)).isEmpty();
        assertThat(ids("end IS NULL AND text NOT IN (?)", BigDecimal.ZERO)).isEqualTo("abc");
        assertThat(ids("(SELECT count(*) FILTER (WHERE n > 1) * ? > 30 FROM t)", twenty))
                .isEqualTo("abc");
        assertThat(template.queryOne(Double.class, "WITH w (v) AS MATERIALIZED (SELECT ?) SELECT v / 8 FROM w", twenty)
                        .block())
                .isEqualTo(2.5);
    }

    @Test
    void findsBothFormsOfAUuidWithinExpressions() {
        UUID id = new UUID(1, 2);
        execute("UPDATE t SET text = iif(id = 'a', ?, x'00000000000000010000000000000002') WHERE id < 'c'", id);

        assertThat(template.query(String.class, "SELECT id FROM t WHERE text = coalesce(?, text)", id)
                        .collectList()
                        .block())
                .containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void subscriptionsWithInstantsAndDecimalsStayIncremental() {
        Statement query = Statement.of(
                "SELECT id FROM t WHERE at < coalesce(?, at) AND text IN (?) ORDER BY at",
                NOON,
                List.of(new BigDecimal("19.90")));

        assertThat(template.corrosion().explain(query).tier()).isEqualTo(1);
    }

    @Test
    void takesNamedValuesFromAMapARecordOrABean() {
        assertThat(ids("id IN (:ids) AND n > :n", Map.of("ids", List.of("a", "b"), "n", 1, "unused", 0)))
                .isEqualTo("b");
        assertThat(ids("id = :id OR n = :n", new Pair("a", 3))).isEqualTo("ac");
        assertThat(ids("id = :message", new IllegalStateException("b"))).isEqualTo("b");
        assertThatThrownBy(() -> execute("DELETE FROM t WHERE id = :typo", new Pair("a", 3)))
                .isInstanceOf(WriteException.class)
                .hasMessageContaining(":typo has no value");
    }

    @Test
    void mapsRowsToMaps() {
        Map<?, ?> row = ofA(Map.class, "id, n");

        assertThat(row).isEqualTo(Map.of("id", "a", "n", 1L));
        assertThat(row.get("ID")).isEqualTo("a");
        assertThat((Object) ofA(Map.class, "id")).isEqualTo(Map.of("id", "a"));
        assertThat((Object) ofA(Map.class, "json_object('k', id)")).isEqualTo(Map.of("k", "a"));
    }

    @Test
    void takesTheFirstOfTwoColumnsWithOneName() {
        String columns = "NULL AS id, id, n";

        assertThat(ofA(Row.class, columns).asMap()).containsEntry("id", null);
        assertThat(ofA(Pair.class, columns).id()).isNull();
        assertThat(ofA(Map.class, columns).get("id")).isNull();
    }

    @Test
    void queryOneOfNullIsEmpty() {
        assertThat(template.queryOne(Long.class, "SELECT max(n) FROM t WHERE false")
                        .blockOptional())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
            at >= ?1                                              | abc
            t."at">?1                                             | bc
            at > coalesce(?1, at)                                 | bc
            at <= (SELECT ?1)                                     | a
            NOT ?1 < at                                           | a
            (?1 IS NULL OR at <= (?1))                            | a
            at NOT BETWEEN ?1 AND ?1                              | bc
            json_object('k', at) ->> 'k' > ?1                     | bc
            n BETWEEN 1 AND 2 AND coalesce(end, at) > ?1          | b
            CASE WHEN end > ?1 THEN 0 WHEN at > ?1 THEN 1 END     | bc
            (SELECT min(at) FROM t WHERE at > ?1) > ?1 AND n = 1  | a
            """)
    void comparesInstantsWithinASecond(String condition, String expected) {
        assertThat(ids(condition, NOON)).isEqualTo(expected);
        assertThat(String.join(
                        "",
                        ways.jdbc
                                .sql("SELECT id FROM t WHERE " + condition + " ORDER BY id")
                                .param(Timestamp.from(NOON))
                                .query(String.class)
                                .list()))
                .isEqualTo(expected);
    }

    @Test
    void rangesOfInstantsUseTheIndex() {
        Row plan = template.query(Row.class, "EXPLAIN QUERY PLAN SELECT * FROM t WHERE at >= ?1 AND at < ?1", NOON)
                .blockFirst();

        assertThat(plan.getString("detail")).contains("USING INDEX t_at (at>? AND at<?)");
        assertThat(ids("at BETWEEN ? AND ?", Instant.MIN, Instant.MAX)).isEqualTo("abc");
        assertThat(ids("at < ?", LocalDate.MAX)).isEqualTo("abc");
    }

    @Test
    void findsAnInstantThatSqliteHasWritten() {
        execute("UPDATE t SET at = strftime('%Y-%m-%dT%H:%M:%fZ', at)");

        assertThat(ids("at = ?1 AND at <= ?1 AND at >= ?1", NOON)).isEqualTo("a");
    }

    @Test
    void warnsOnceOfComparisonsThatMayBeWrong(CapturedOutput output) {
        record Case(String condition, Object value, String remedy) {}
        OffsetDateTime time = OffsetDateTime.parse("2026-03-01T14:01+02:00");
        for (Case one :
                List.of(new Case("id = ?", List.of("a"), "IN (?)"), new Case("text = ?", new Code("a"), "Converter"))) {
            String condition = one.condition() + " /* " + way + " */";
            ids(condition, one.value());

            assertThat(output.getAll().lines().filter(line -> line.contains(condition)))
                    .singleElement()
                    .asString()
                    .contains(one.remedy());
        }
        assertThat(ids("unixepoch(at, 'subsec') > unixepoch(?, 'subsec')", time))
                .isEqualTo("c");
        execute("UPDATE t SET at = ? WHERE id = 'a'", time.plusHours(1).atZoneSameInstant(ZoneId.of("America/Lima")));
        assertThat(ids(
                        "unixepoch(substr(at, 1, instr(at || '[', '[') - 1), 'subsec') > unixepoch(?, 'subsec')",
                        time.toInstant()))
                .isEqualTo("ac");
        assertThat(output).doesNotContain("WHERE unixepoch");
    }
}
