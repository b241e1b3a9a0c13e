package dev.corrosion.http.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertAll;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.http.template.Ways.Way;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.sql.SqlValues;
import java.lang.reflect.RecordComponent;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Compares the template, with a node and with an agent, and JDBC with Spring's {@link JdbcClient} on H2: each Java type in
 * each place of a statement. Pages that continue after a row must add up to the whole result, a filter must not
 * depend on ORDER BY, and an index must serve a Java value as it serves the stored one.
 */
@NullUnmarked
@Tag("long")
@ExtendWith(OutputCaptureExtension.class)
class TemplateOracleTests {

    private static final int ROWS = 12;

    private static final List<String> CONDITIONS = List.of(
            "# = :a",
            ":a <> #",
            "# < :a",
            "# <= :a",
            "# > :a",
            "NOT # >= :a",
            ":a > #",
            "# BETWEEN :a AND :b",
            "# NOT BETWEEN :a AND :b",
            ":a BETWEEN # AND #",
            "# IN (:list)",
            "# NOT IN (:list)",
            "# IN (:a, :b)",
            "# NOT IN (:list, :nothing)",
            "(id, #) IN (:tuples)",
            "# = :nothing",
            "# IS NOT DISTINCT FROM :nothing",
            "# IS DISTINCT FROM :a",
            "id IN (SELECT id FROM t WHERE # >= :a ORDER BY id LIMIT :limit)");

    /** Parameters within expressions, by the condition that means the same. H2 cannot infer the types of most of them. */
    private static final Map<String, List<String>> EXPRESSIONS = new TreeMap<>(Map.of(
            "# = :a",
            List.of(
                    "# = coalesce(:a, #)",
                    "ifnull(:a, #) = #",
                    "# = coalesce(:nothing, (:a))",
                    "# = iif(id < 0, :b, :a)",
                    "# = CASE WHEN :a IS NULL THEN # ELSE :a END",
                    "# = nullif(:a, '-')",
                    "# = max(:a, :a)",
                    "(:a IS NULL OR # = :a)",
                    "CASE # WHEN :a THEN 1 END",
                    "CASE :a WHEN # THEN 1 END",
                    ":a IS #",
                    "# = (SELECT :a)",
                    "# = coalesce((SELECT :a AS wanted), #)",
                    "# IN (SELECT :a)",
                    "# IN (coalesce(:a, #))",
                    "(#, 1) = (:a, 1)",
                    "(#, 1) IN (VALUES (:a, 1))",
                    "id IN (SELECT id FROM t, (SELECT :a AS wanted) WHERE # = wanted)"),
            "# IN (:a, :b)",
            List.of(
                    "# IN (VALUES (:a), (:b))",
                    "# IN (SELECT :a UNION ALL SELECT :b)",
                    "id IN (WITH w(v) AS (VALUES (:a), (:b)) SELECT id FROM t JOIN w ON # = v)"),
            "# <> :a",
            List.of("# <> coalesce(:a, #)", "# NOT IN (SELECT :a)"),
            "# >= :a",
            List.of("# >= coalesce(:a, #)", "# >= (SELECT :a)", "iif(id < 0, #, :a) <= #"),
            "# BETWEEN :a AND :b",
            List.of("# BETWEEN coalesce(:a, #) AND coalesce(:b, #)")));

    /**
     * How the page after the row with the value {@code :a} and the key {@code :id} begins.
     *
     * @param unique whether it needs values that differ
     */
    private record Paging(String order, String next, boolean unique) {}

    private static final List<Paging> PAGINGS = List.of(
            new Paging("#, id", "# > :a OR # = :a AND id > :id", false),
            new Paging("# DESC, id DESC", "# < :a OR # = :a AND id < :id", false),
            new Paging("t.# DESC, id", ":a > # OR (:a = # AND :id < id)", false),
            new Paging("2, 1", "# >= :a AND (# > :a OR id > :id)", false),
            new Paging("v DESC, id DESC", "# <= :a AND NOT (# = :a AND id >= :id)", false),
            new Paging("#, id", "(#, id) > (:a, :id)", false),
            new Paging("# DESC, id DESC", "(#, id) < (:a, :id)", false),
            new Paging("id / 4, #", "id / 4 > :id / 4 OR id / 4 = :id / 4 AND # > :a", true));

    /** Further conditions that are no keysets, and for which SQLite can use an index. */
    private static final List<String> FILTERS = List.of(
            "# > coalesce(:a, :b)",
            "# < coalesce(:nothing, :a)",
            "# > CASE WHEN :nothing IS NULL THEN :a ELSE :b END",
            "# >= :a AND # <> :a AND id >= 0");

    private static final List<String> ORDERS = List.of("#", "# DESC", "t.#, id", "# DESC, id DESC");

    private static final Pattern NAME = Pattern.compile(":(\\w+)");

    private static Ways ways;
    private static SingleConnectionDataSource database;
    private static JdbcClient h2;

    @BeforeAll
    static void start(@TempDir Path directory) {
        ways = new Ways(directory, """
                CREATE TABLE t (id INTEGER PRIMARY KEY, v_text TEXT, v_integer INTEGER, v_real REAL, v_numeric NUMERIC, v_blob BLOB);
                CREATE INDEX t_text ON t (v_text);
                CREATE INDEX t_integer ON t (v_integer);
                CREATE INDEX t_real ON t (v_real);
                CREATE INDEX t_numeric ON t (v_numeric);
                CREATE INDEX t_blob ON t (v_blob);""");
        database = new SingleConnectionDataSource("jdbc:h2:mem:", true);
        h2 = JdbcClient.create(database);
    }

    @AfterAll
    static void stop() {
        ways.close();
        database.destroy();
    }

    @ParameterizedTest
    @MethodSource("dev.corrosion.http.template.OracleType#all")
    void givesTheRowsOfH2(OracleType type, CapturedOutput log) throws ReflectiveOperationException {
        for (long seed : Seeds.few("template", 1).toArray()) {
            Random random = new Random(Objects.hash(seed, type.toString()));
            List<Object> rows = rows(type, random);
            insert(type, rows, Optional::of);
            readBack(type, rows);
            List<String> conditions = new ArrayList<>(CONDITIONS);
            if (type.h2Type().equals("VARCHAR")) {
                conditions.addAll(List.of("# LIKE :a", "# LIKE :a || '%'"));
            }
            for (String condition : conditions) {
                String label = "/* " + type + ", condition " + conditions.indexOf(condition) + " */";
                String sql = "SELECT id " + label + " FROM t WHERE " + condition.replace("#", type.column())
                        + " ORDER BY id";
                long choice = random.nextLong();
                Map<String, Object> values = parameters(type, rows, new Random(choice), value -> value);
                if (!type.takes(condition)) {
                    readers(Integer.class).values().forEach(reader -> assertThatThrownBy(
                                    () -> reader.apply(positional(sql, values)))
                            .hasStackTraceContaining("a " + type.type().getSimpleName()));
                    continue;
                }
                List<Integer> found = queryOnEachWay(sql, values);
                List<Integer> expected = h2.sql(sql)
                        .params(parameters(type, rows, new Random(choice), type.forH2()))
                        .query(Integer.class)
                        .list();

                assertThat(log.getAll()).as("warnings").doesNotContain(label);
                assertThat(found)
                        .as("seed %d: %s with %s over %s", seed, sql, values, rows)
                        .isEqualTo(expected);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("dev.corrosion.http.template.OracleType#all")
    void findsValuesWithinExpressions(OracleType type) {
        for (long seed : Seeds.few("template", 1).toArray()) {
            Random random = new Random(Objects.hash(seed, type.toString()));
            List<Object> rows = rows(type, random);
            insert(type, rows, value -> value);
            List<Executable> checks = new ArrayList<>();
            EXPRESSIONS.forEach((plain, expressions) -> {
                long choice = random.nextLong();
                Map<String, Object> values = parameters(type, rows, new Random(choice), value -> value);
                List<Integer> expected = h2.sql(select(type, plain))
                        .params(parameters(type, rows, new Random(choice), type.forH2()))
                        .query(Integer.class)
                        .list();
                for (String expression :
                        expressions.stream().filter(type::takes).toList()) {
                    Statement query = positional(select(type, expression), values);
                    readers(Integer.class)
                            .forEach((way, reader) -> checks.add(() -> assertThat(reader.apply(query))
                                    .as(
                                            "seed %d, %s, %s: %s with %s over %s",
                                            seed, type, way, expression, values, rows)
                                    .isEqualTo(expected)));
                }
            });
            assertAll(checks);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.corrosion.http.template.OracleType#all")
    void pagesGiveEachRowOnce(OracleType type) {
        for (long seed : Seeds.few("template", 1).toArray()) {
            Random random = new Random(Objects.hash(seed, type.toString()));
            List<Object> rows = rows(type, random);
            insert(type, rows, value -> value);
            List<Executable> checks = new ArrayList<>();
            for (Paging paging : pagings(type)) {
                String select = "SELECT id, # AS v FROM t WHERE # IS NOT NULL AND "
                        + (paging.unique() ? "id IN (SELECT min(id) FROM t GROUP BY #) AND " : "");
                String sql = (select + "(%s) ORDER BY " + paging.order() + " LIMIT %d");
                int size = 1 + random.nextInt(3);
                readers(Entry.class).forEach((way, reader) -> {
                    Function<String, String> text =
                            next -> String.format(Locale.ROOT, sql, next, size).replace("#", type.column());
                    Statement whole = Statement.of(
                            String.format(Locale.ROOT, sql, "true", ROWS).replace("#", type.column()));
                    checks.add(() -> assertThat(pages(reader, text.apply("true"), text.apply(paging.next()), rows))
                            .as("seed %d, %s, %s: %s with pages of %d over %s", seed, type, way, paging, size, rows)
                            .isNotEmpty()
                            .isEqualTo(reader.apply(whole)));
                });
            }
            assertAll(checks);
        }
    }

    @ParameterizedTest
    @MethodSource("dev.corrosion.http.template.OracleType#all")
    void filtersMeanTheSameInEachOrder(OracleType type) {
        for (long seed : Seeds.few("template", 1).toArray()) {
            Random random = new Random(Objects.hash(seed, type.toString()));
            List<Object> rows = rows(type, random);
            insert(type, rows, value -> value);
            for (String filter : filters(type)) {
                Map<String, Object> values = parameters(type, rows, random, value -> value);
                List<Integer> expected = ways.jdbc
                        .sql(select(type, filter))
                        .params(values)
                        .query(Integer.class)
                        .list();
                for (String order : ORDERS) {
                    String sql = page(type, filter, order);
                    assertThat(ways.jdbc
                                    .sql(sql)
                                    .params(values)
                                    .query(Entry.class)
                                    .list())
                            .as("seed %d: %s with %s over %s", seed, sql, values, rows)
                            .map(Entry::id)
                            .containsExactlyInAnyOrderElementsOf(expected);
                }
            }
        }
    }

    @ParameterizedTest
    @MethodSource("dev.corrosion.http.template.OracleType#all")
    void keepsTheIndexOfPlainSql(OracleType type) {
        List<String> queries = new ArrayList<>();
        pagings(type).forEach(paging -> queries.add(page(type, paging.next(), paging.order())));
        // The index of a TEXT column does not have decimals in the order of their values.
        if (type.type() != BigDecimal.class || !type.column().equals("v_text")) {
            for (String order : List.of("+id", "id", "#", "# DESC")) {
                filters(type).forEach(filter -> queries.add(page(type, filter, order)));
            }
        }
        for (long seed : Seeds.few("template", 1).toArray()) {
            Random random = new Random(Objects.hash(seed, type.toString()));
            List<Object> rows = rows(type, random);
            assertAll(queries.stream().map(sql -> () -> {
                long choice = random.nextLong();
                String plain = plan(sql, parameters(type, rows, new Random(choice), SqlValues::stored));
                Map<String, Object> values = parameters(type, rows, new Random(choice), value -> value);
                String bound = plan(sql, values);
                if (searchesIndex(plain)) {
                    assertThat(bound)
                            .as("seed %d: %s with %s; plain SQL has %s", seed, sql, values.get("a"), plain)
                            .matches(TemplateOracleTests::searchesIndex, "searches the index")
                            .matches(
                                    plan -> sorts(plain) || !sorts(plan) || !hasRange(plain), "reads a range in order");
                }
            }));
        }
    }

    private static boolean searchesIndex(String plan) {
        return plan.contains("(v_") && !plan.contains("SCAN t");
    }

    private static boolean hasRange(String plan) {
        return plan.contains(">?") || plan.contains("<?");
    }

    private static boolean sorts(String plan) {
        return plan.contains("B-TREE FOR ORDER BY");
    }

    private static String plan(String sql, Map<String, Object> values) {
        values.put("id", 1);
        return ways.of(Way.EMBEDDED)
                .query(Row.class, "EXPLAIN QUERY PLAN " + sql, values)
                .map(row -> row.getString("detail"))
                .collect(Collectors.joining("; "))
                .block();
    }

    private static List<Paging> pagings(OracleType type) {
        return type.refusesRanges() ? List.of() : PAGINGS;
    }

    private static List<String> filters(OracleType type) {
        return Stream.concat(Stream.of(CONDITIONS, FILTERS), EXPRESSIONS.values().stream())
                .flatMap(List::stream)
                .filter(type::takes)
                .toList();
    }

    private static String page(OracleType type, String filter, String order) {
        return ("SELECT id, # AS v FROM t WHERE " + filter + " ORDER BY " + order + " LIMIT 20")
                .replace("#", type.column());
    }

    record Entry(int id) {}

    private static List<Entry> pages(
            Function<Statement, List<Entry>> reader, String first, String next, List<Object> rows) {
        List<Entry> all = new ArrayList<>();
        List<Entry> page = reader.apply(Statement.of(first));
        while (!page.isEmpty() && all.size() <= ROWS) {
            all.addAll(page);
            int id = page.get(page.size() - 1).id();
            page = reader.apply(positional(next, Map.of("a", rows.get(id), "id", id)));
        }
        return all;
    }

    private static <T> Map<String, Function<Statement, List<T>>> readers(Class<T> type) {
        Map<String, Function<Statement, List<T>>> readers = new TreeMap<>();
        readers.put("JDBC", query -> ways.jdbc
                .sql(query.sql())
                .params(query.parameters())
                .query(type)
                .list());
        for (Way way : Way.values()) {
            readers.put(
                    "query " + way,
                    query -> ways.of(way).query(type, query).collectList().block());
            readers.put("live " + way, query -> ways.of(way).live(type, query).blockFirst());
        }
        return readers;
    }

    /** Gives each occurrence of a name a parameter of its own, as JPA and jOOQ do. */
    private static Statement positional(String sql, Map<String, Object> values) {
        Object[] inOrder = NAME.matcher(sql)
                .results()
                .map(name -> values.get(name.group(1)))
                .toArray();
        return Statement.of(NAME.matcher(sql).replaceAll("?"), inOrder);
    }

    private static String select(OracleType type, String condition) {
        return "SELECT id FROM t WHERE " + condition.replace("#", type.column()) + " ORDER BY id";
    }

    private static List<Object> rows(OracleType type, Random random) {
        return Stream.generate(() -> type.values().apply(random)).limit(ROWS).toList();
    }

    /** @param wrapper wraps some of the values that the template writes */
    private static void insert(OracleType type, List<Object> rows, UnaryOperator<Object> wrapper) {
        h2.sql("DROP TABLE IF EXISTS t").update();
        h2.sql("CREATE TABLE t (id INTEGER PRIMARY KEY, " + type.column() + " " + type.h2Type() + ")")
                .update();
        ways.jdbc.sql("DELETE FROM t").update();
        String sql = "INSERT INTO t (id, " + type.column() + ") VALUES (?, ?)";
        for (int id = 0; id <= ROWS; id++) {
            Object value = id < ROWS ? rows.get(id) : null;
            h2.sql(sql)
                    .params(id, value == null ? null : type.forH2().apply(value))
                    .update();
            if (id % 3 == 2) {
                ways.jdbc.sql(sql).params(id, value).update();
            } else {
                ways.of(id % 3 == 0 ? Way.EMBEDDED : Way.AGENT)
                        .execute(sql, id, id % 2 == 0 ? value : wrapper.apply(value))
                        .block();
            }
        }
    }

    private static void readBack(OracleType type, List<Object> rows) throws ReflectiveOperationException {
        List<RecordComponent> components = List.of(OracleType.Values.class.getRecordComponents());
        RecordComponent own = components.stream()
                .filter(one -> one.getType() == type.type())
                .findFirst()
                .orElseThrow();
        String columns = components.stream()
                .map(one -> (one.equals(own) ? type.column() : "NULL") + " AS " + one.getName())
                .collect(Collectors.joining(", "));
        for (Way way : Way.values()) {
            List<OracleType.Values> read = ways.of(way)
                    .query(OracleType.Values.class, "SELECT " + columns + " FROM t ORDER BY id")
                    .collectList()
                    .block();
            for (int id = 0; id <= ROWS; id++) {
                Object value = own.getAccessor().invoke(read.get(id));
                assertThat((Object) ways.of(way)
                                .queryOne(type.type(), "SELECT " + type.column() + " FROM t WHERE id = ?", id)
                                .block())
                        .isEqualTo(value);
                if (value instanceof BigDecimal decimal && !type.column().equals("v_text")) {
                    value = decimal.setScale(2); // a number has no trailing zeros
                }
                assertThat(value).isEqualTo(id < ROWS ? inUtc(rows.get(id)) : null);
            }
        }
    }

    private static Object inUtc(Object value) {
        if (value instanceof OffsetDateTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC);
        }
        if (value instanceof OffsetTime time) {
            return time.withOffsetSameInstant(ZoneOffset.UTC);
        }
        return value instanceof ZonedDateTime time ? time.withZoneSameInstant(ZoneOffset.UTC) : value;
    }

    private static Map<String, Object> parameters(
            OracleType type, List<Object> rows, Random random, UnaryOperator<Object> conversion) {
        Supplier<Object> any = () ->
                conversion.apply(random.nextInt(4) == 0 ? type.values().apply(random) : rows.get(random.nextInt(ROWS)));
        Map<String, Object> values = new HashMap<>();
        values.put("a", any.get());
        values.put("b", any.get());
        values.put("nothing", null);
        values.put("list", Stream.generate(any).limit(1 + random.nextInt(5)).toList());
        values.put(
                "limit",
                List.of(0, 1L, (short) 2, BigInteger.TEN, new BigDecimal("3")).get(random.nextInt(5)));
        values.put(
                "tuples",
                random.ints(4, 0, ROWS)
                        .mapToObj(id -> new Object[] {id, id % 2 == 0 ? any.get() : conversion.apply(rows.get(id))})
                        .toList());
        return values;
    }

    private static List<Integer> queryOnEachWay(String sql, Map<String, Object> values) {
        List<Integer> found =
                ways.jdbc.sql(sql).params(values).query(Integer.class).list();
        for (Way way : Way.values()) {
            CorrosionTemplate template = ways.of(way);
            assertThat(template.query(Integer.class, sql, values).collectList().block())
                    .as("query, %s: %s with %s", way, sql, values)
                    .isEqualTo(found);
            assertThat(template.live(Integer.class, sql, values).blockFirst())
                    .as("live, %s: %s with %s", way, sql, values)
                    .isEqualTo(found);
        }
        return found;
    }
}
