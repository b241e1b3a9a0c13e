package dev.corrosion.http.template;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.http.template.Ways.Way;
import dev.corrosion.spring.CorrosionTemplate;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Pages that continue after a row, over values whose texts sort otherwise than the values. */
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class PagingTests {

    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");
    private static final List<Integer> MILLIS = List.of(0, 100, 200, 1100, 1200, 2000);

    /** A query with the place of its condition, and the condition of the pages after the first. */
    private static final String WITH_KEY = """
            SELECT id, # FROM t WHERE @ ORDER BY #, id                      | # > ?1 OR # = ?1 AND id > ?2
            SELECT id, # FROM t x WHERE @ ORDER BY x.# DESC, x.id DESC      | (x.# < ?1 OR x.# = ?1 AND x.id < ?2)
            SELECT id, # FROM t WHERE @ ORDER BY 2 NULLS LAST, 1            | # >= ?1 AND (?1 < # OR id > ?2)
            SELECT id, #, id / 4 g FROM t WHERE @ ORDER BY #, g, id         | # > ?1 OR # = ?1 AND (g, id) > (?2 / 4, ?2)
            SELECT id, # FROM t x WHERE @ ORDER BY #, lower(x.id)           | # > ?1 OR # = ?1 AND x.id > ?2
            SELECT id, # FROM t WHERE @ ORDER BY #, id COLLATE NOCASE       | # > ?1 OR # = ?1 AND id > ?2 COLLATE NOCASE
            SELECT id, # FROM t WHERE @ ORDER BY #, id                      | (#, id) > (?1, ?2)
            SELECT id, # AS v FROM t WHERE @ ORDER BY v DESC, id DESC       | (#, id) < (?1, ?2)
            SELECT id, max(#) m FROM t GROUP BY 1 HAVING @ ORDER BY m, id   | max(#) > ?1 OR m = ?1 AND id > ?2
            SELECT id, # FROM t WHERE @ ORDER BY "#" DESC, id DESC          | (#, id) < (coalesce(?1, 'z'), ?2)
            SELECT * FROM (SELECT id, # FROM t WHERE @) ORDER BY #, id      | id > ?2 AND # = ?1 OR (# > ?1 OR # IS NULL)
            SELECT id, # FROM t WHERE @ UNION SELECT 0, 0 WHERE 0 ORDER BY 2, 1 | # >= ?1 AND NOT (# = ?1 AND id <= ?2)
            SELECT id, # FROM t WHERE @ ORDER BY #, id                      | CASE WHEN ?2 < 0 THEN 1 ELSE # > ?1 OR # = ?1 AND id > ?2 END
            SELECT id, #, id / 4 g FROM t WHERE @ ORDER BY g, #, id         | g > ?2 / 4 OR g = ?2 / 4 AND # > ?1 OR g = ?2 / 4 AND # = ?1 AND id > ?2
            SELECT id, #, id / 4 g FROM t WHERE @ ORDER BY g, #, id         | g > ?2 / 4 OR g = ?2 / 4 AND (# > ?1 OR # = ?1 AND id > ?2)
            """;

    private static Ways ways;
    private static CorrosionTemplate template;

    @BeforeAll
    static void start(@TempDir Path directory) {
        ways = new Ways(directory, """
                CREATE TABLE t (id INTEGER PRIMARY KEY, at TEXT, price TEXT, amount NUMERIC);
                CREATE INDEX t_at ON t (at);
                CREATE INDEX t_price ON t (price);
                CREATE INDEX t_value ON t (CAST(price AS NUMERIC), id);
                CREATE INDEX t_amount ON t (amount);""");
        template = ways.of(Way.EMBEDDED);
    }

    @AfterAll
    static void stop() {
        ways.close();
    }

    @BeforeEach
    void fill() {
        execute("DELETE FROM t");
        List<String> prices = List.of("9.50", "19.9", "19.90", "100", "20.00", "-3.10");
        for (int id = 0; id < MILLIS.size(); id++) {
            execute(
                    "INSERT INTO t VALUES (?1, ?2, ?3, ?4)",
                    id,
                    NOON.plusMillis(MILLIS.get(id)).toString(), // as earlier releases wrote it
                    new BigDecimal(prices.get(id)),
                    new BigDecimal(id * 7 + ".10"));
        }
    }

    private static void execute(String sql, Object... values) {
        template.execute(sql, values).block();
    }

    private static List<Long> ids(String sql, Object... values) {
        return template.query(Row.class, sql, values)
                .map(row -> (Long) row.values().get(0))
                .collectList()
                .block();
    }

    private static void assertPages(String column, String query, String next, int size, Consumer<Long> afterRow) {
        String sql = query.replace("#", column);
        List<Long> whole = ids(sql.replace("@", "true"));
        List<Long> found = new ArrayList<>();
        Statement page = Statement.of(sql.replace("@", "true") + " LIMIT " + size);
        for (List<Row> rows = template.corrosion().query(page);
                !rows.isEmpty() && found.size() <= whole.size();
                rows = template.corrosion().query(page)) {
            for (Row row : rows) {
                Long id = (Long) row.values().get(0);
                String text = row.values().get(1).toString();
                Object value = column.equals("at") ? Instant.parse(text) : new BigDecimal(text);
                page = Statement.of(sql.replace("@", next.replace("#", column)) + " LIMIT " + size, value, id);
                found.add(id);
                afterRow.accept(id);
            }
        }
        assertThat(found).as("%s in pages of %d", column, size).isNotEmpty().isEqualTo(whole);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = WITH_KEY)
    void pagesGiveEachRowOnce(String query, String next, CapturedOutput log) {
        for (String column : List.of("at", "price", "amount")) {
            assertPages(column, query, next, 1, id -> {});
            assertPages(column, query, next, 2, id -> {});
        }
        assertThat(log).doesNotContain("is compared as text");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = WITH_KEY)
    void pagesContinueAfterInstantsThatSqliteHasWritten(String query, String next) {
        execute("UPDATE t SET at = strftime('%Y-%m-%dT%H:%M:%fZ', at)");

        assertPages("at", query, next, 1, id -> {});
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = WITH_KEY)
    void pagesContinueAfterADeletedRow(String query, String next) {
        assertPages("at", query, next, 1, id -> execute("DELETE FROM t WHERE id = ?", id));
        fill();
        execute("UPDATE t SET at = strftime('%Y-%m-%dT%H:%M:%fZ', at)");
        assertPages("at", query, next, 1, id -> execute("DELETE FROM t WHERE id = ?", id));
        fill();
        execute("UPDATE t SET at = sortable_time(at)");
        assertPages("at", query, next, 2, id -> execute("DELETE FROM t WHERE id = ? AND id % 2 = 1", id));
    }

    @Test
    void pagesThatAreSortedByValueContinueByValue() {
        assertPages(
                "at",
                "SELECT id, # FROM t WHERE @ ORDER BY rtrim(#, 'Z'), id",
                "# > ?1 OR # = ?1 AND id > ?2",
                1,
                id -> {});
        assertPages("price", "SELECT id, # FROM t WHERE @ ORDER BY # + 0, id", "(#, id) > (?1, ?2)", 1, id -> {});
    }

    @Test
    void rangesOfSortedQueriesAreExact() {
        Instant second = NOON.plusSeconds(1);

        assertThat(ids("SELECT id FROM t WHERE at >= ? ORDER BY at LIMIT 9", NOON))
                .hasSameSizeAs(MILLIS);
        assertThat(ids("SELECT id FROM t WHERE at > ? ORDER BY at", NOON)).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(ids("SELECT id FROM t WHERE at > ? ORDER BY at LIMIT 9", second))
                .containsExactly(3L, 4L, 5L);
        assertThat(ids("SELECT id FROM t WHERE at >= ? AND at < ? ORDER BY at DESC LIMIT 9", NOON, second))
                .containsExactlyInAnyOrder(0L, 1L, 2L);
        assertThat(ids("SELECT id FROM t WHERE at > ? ORDER BY id, at LIMIT 2", NOON))
                .containsExactly(1L, 2L);
        assertThat(ids("SELECT id FROM t WHERE at < ? ORDER BY at LIMIT 9", NOON))
                .isEmpty();
        assertThat(ids("SELECT id FROM t WHERE at > ?1 OR at = ?1 ORDER BY at, id", NOON))
                .hasSameSizeAs(MILLIS);
        assertThat(ids("SELECT id FROM t WHERE price > ? ORDER BY price LIMIT 9", new BigDecimal("19.95")))
                .containsExactly(3L, 4L);
    }

    @Test
    void aPollerGetsTheRestOfAWholeSecond() {
        assertThat(ids("SELECT id FROM t WHERE at > ? ORDER BY at LIMIT 9", NOON))
                .containsExactly(1L, 2L, 3L, 4L, 5L);
        execute("UPDATE t SET at = sortable_time(at)");
        assertPages("at", "SELECT id, # FROM t WHERE @ ORDER BY #", "# > ?1 AND ?2 >= 0", 1, id -> {});
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            price > ?1                                               | price      | 20.00 | [3]
            ?1 < t.price                                             | price, id  | 9.50  | [3, 1, 2, 4]
            price < ?1                                               | price DESC | 100   | [0, 4, 2, 1, 5]
            price >= ?1 AND price <> ?1 AND id > -1                  | price, id  | 20.00 | [3]
            (price > ?1 OR price = ?1) AND id > -1                   | price, id  | 20.00 | [3, 4]
            price >= ?1 AND (price > ?1 OR price = ?1 AND id > 1)    | price, id  | 19.9  | [2, 4]
            price BETWEEN ?1 AND '99' AND (price > ?1 OR price = ?1 AND id > 1) | price, id | 19.9 | [2, 4]
            """)
    void aComparisonOutsideAKeysetIsByValue(String filter, String order, BigDecimal value, String expected) {
        assertThat(ids("SELECT id FROM t WHERE " + filter + " ORDER BY " + order + " LIMIT 9", value))
                .hasToString(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = WITH_KEY)
    void pagesContinueAfterDecimalsOfAnySize(String query, String next) {
        int id = MILLIS.size();
        for (String digits : List.of(
                "0.00",
                "0.000010",
                "0.00010",
                "0.30000000000000004",
                "1.99999999999999999999",
                "12345678.50",
                "1E+30")) {
            for (String sign : List.of("", "-")) {
                execute("INSERT INTO t VALUES (?1, NULL, ?2, CAST(?2 AS REAL))", id++, new BigDecimal(sign + digits));
            }
        }

        assertPages("price", query, next, 1, row -> {});
        assertPages("amount", query, next, 1, row -> {});
    }

    @Test
    void recursiveQueriesTakeInstants() {
        String sql = """
                WITH chain (id, at) AS (
                    SELECT 0, '' UNION ALL SELECT t.id, t.at FROM chain JOIN t ON t.id = chain.id + 1 WHERE t.at > ?)
                SELECT id FROM chain ORDER BY at LIMIT 3""";

        assertThat(ids(sql, NOON)).containsExactly(0L, 1L, 2L);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            at > ?1                                  | at, id                     | t_at (at>?)
            (at, id) > (?1, 0)                       | at, id                     | t_at (at>?)
            at >= ?1 AND (at > ?1 OR id > 0)         | at, id                     | t_at (at>?)
            at > ?1 OR at = ?1 AND id > 0            | at, id                     | t_at (at>?)
            amount > ?1                              | amount                     | t_amount (amount>?)
            amount > max(?1, 0)                      | amount                     | t_amount (amount>?)
            (amount, id) > (?1, 0)                   | amount, id                 | t_amount (amount>?)
            amount < ?1 OR amount = ?1 AND id < 0    | amount DESC, id DESC       | t_amount (amount<?)
            (price, id) > (?1, 0)                    | price, id                  | t_price (price>?)
            CAST(price AS NUMERIC) > ?1              | CAST(price AS NUMERIC), id | t_value (<expr>>?)
            """)
    void pagesUseTheIndex(String next, String order, String index) {
        List<String> plan = template.query(
                        Row.class,
                        "EXPLAIN QUERY PLAN SELECT id FROM t WHERE " + next + " ORDER BY " + order + " LIMIT 2",
                        next.contains("at") ? NOON : new BigDecimal("19.90"))
                .map(row -> row.getString("detail"))
                .collectList()
                .block();

        assertThat(plan.get(0)).contains("SEARCH t", index);
        assertThat(plan).noneMatch(step -> step.contains("B-TREE FOR ORDER BY"));
    }
}
