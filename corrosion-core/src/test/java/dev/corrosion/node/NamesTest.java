package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.sql.SqlNames;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * Table and column names that are keywords, need quotes or occur in the node's own SQL. Each is the name of a table, of
 * a key column and of another column.
 */
class NamesTest {

    private static final List<String> NAMES = Stream.concat(
                    Stream.of(
                                    // names that SQLite resolves without a declaration
                                    "excluded new old rowid oid _rowid_ main temp true false null current_timestamp"
                                            + " raise",
                                    "order group values default select index key table trigger begin end where on as"
                                            + " from",
                                    "replace check unique primary constraint foreign generated natural count sqlite",
                                    // aliases and columns of the node's own SQL
                                    "t r c o n w p s a i present k0 cl cv col seq ts actor version id name pk cid val"
                                            + " tbl",
                                    // names that need quotes, or differ only in case
                                    "a.b a\"b a'b a`b [ab] a]b a;b a--b a/*b a,b (a) ? ?1 :a $a 1 %s a% a_b * \\ MiXeD",
                                    "Gr\u00f6\u00dfe gr\u00d6\u00dfe \u00c4 \u00e4 \u65e5\u672c \ud83d\ude00")
                            .flatMap(names -> Arrays.stream(names.split(" "))),
                    Stream.of("", " ", "a b", "a\nb"))
            .toList();

    private static final List<Names> ALL = tables(NAMES);

    /** Fewer names, for operations that are slow with many tables. */
    private static final List<Names> SOME = tables(Stream.concat(
                    Stream.of(
                            "excluded new old rowid oid _rowid_ main temp true null order a.b a\"b a'b [ab] a;b ? * \u00c4 \u00e4"
                                    .split(" ")),
                    Stream.of("", " "))
            .toList());

    private static final String ROWS = "SELECT * FROM {t} ORDER BY {k}";

    /** Queries that are maintained in different ways, with their final results. */
    private static final Map<String, Set<List<Object>>> QUERIES = Map.of(
            "SELECT {k}, {v} FROM {t} WHERE {v} <> 'x'", Set.of(List.of("1", "changed"), List.of("4", "four")),
            "SELECT {k}, {v} FROM {t} AS main WHERE {k} = '1'", Set.of(List.of("1", "changed")),
            "SELECT u.{k}, {t}.{v} FROM {t} JOIN {t} u ON u.{k} = {t}.{k}",
                    Set.of(List.of("1", "changed"), List.of("4", "four")),
            "SELECT {v}, count(*) FROM {t} GROUP BY {v}", Set.of(List.of("changed", 1L), List.of("four", 1L)),
            "SELECT DISTINCT {v} FROM {t}", Set.of(List.of("changed"), List.of("four")));

    private final TestCluster cluster;

    NamesTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Uses each name once for a table, once for a key and once for another column. */
    private static List<Names> tables(List<String> names) {
        int count = names.size();
        return IntStream.range(0, count)
                .mapToObj(i -> new Names(names.get(i), names.get((i + 1) % count), names.get((i + 2) % count), i))
                .toList();
    }

    private record Names(String table, String key, String value, int number) {

        String sql(String sql) {
            return sql.replace("{t}", SqlNames.quote(table))
                    .replace("{k}", SqlNames.quote(key))
                    .replace("{v}", SqlNames.quote(value));
        }
    }

    private Corrosion start(String node, List<Names> tables, Function<Names, String> columns) {
        StringBuilder schema = new StringBuilder();
        tables.forEach(names ->
                schema.append(names.sql("CREATE TABLE {t} ({k} TEXT PRIMARY KEY, " + columns.apply(names) + ");\n")));
        return cluster.start(cluster.withoutSchema(node, TestCluster.NO_SECRET)
                .allowDestructiveSchema(true)
                .schema("names", schema.toString()));
    }

    private static void write(Corrosion node, List<Names> tables, String sql) {
        tables.forEach(names -> node.write(Statement.of(names.sql(sql))));
    }

    private static List<List<Object>> values(List<Row> rows) {
        return rows.stream().map(row -> List.copyOf(row.values())).toList();
    }

    private static void assertRows(Corrosion node, List<Names> tables, String sql, List<List<Object>> expected) {
        Map<String, Object> found = new TreeMap<>();
        tables.forEach(names -> found.put(names.table(), values(node.query(Statement.of(names.sql(sql))))));
        assertAll(found, expected);
    }

    /** Requires the expected value for each name. A failure lists only the names that differ. */
    private static void assertAll(Map<String, ?> found, Object expected) {
        assertThat(found).isNotEmpty();
        assertThat(found.entrySet())
                .filteredOn(entry -> !entry.getValue().equals(expected))
                .isEmpty();
    }

    @Tag("medium")
    @Test
    void replicatesAndMaintainsQueriesUnderAnyName() {
        Corrosion a = start("a", ALL, names -> "{v} TEXT");
        Corrosion b = start("b", ALL, names -> "{v} TEXT");
        TestCluster.awaitCluster(a, b);
        Map<String, Map<String, Set<List<Object>>>> live = new ConcurrentHashMap<>();
        Set<String> updated = ConcurrentHashMap.newKeySet();
        Disposable.Composite subscriptions = Disposables.composite();
        for (Names names : ALL) {
            Map<String, Set<List<Object>>> results = new ConcurrentHashMap<>();
            live.put(names.table(), results);
            QUERIES.keySet()
                    .forEach(query -> subscriptions.add(b.live(Statement.of(names.sql(query)))
                            .subscribe(rows -> results.put(query, Set.copyOf(values(rows))))));
            subscriptions.add(b.updates(names.table()).subscribe(update -> updated.add(names.table())));
        }

        write(a, ALL, "INSERT INTO {t} ({k}, {v}) VALUES ('1', 'one'), ('2', 'two'), ('3', 'three')");
        write(a, ALL, "UPDATE {t} SET {v} = 'changed' WHERE {k} = '1'");
        write(a, ALL, "DELETE FROM {t} WHERE {k} = '2'");
        write(a, ALL, "UPDATE {t} SET {k} = '4' WHERE {k} = '3'");
        write(a, ALL, "INSERT INTO {t} ({k}, {v}) VALUES ('4', 'x') ON CONFLICT DO UPDATE SET {v} = 'four'");

        List<List<Object>> expected = List.of(List.of("1", "changed"), List.of("4", "four"));
        assertRows(a, ALL, ROWS, expected);
        await().untilAsserted(() -> assertRows(b, ALL, ROWS, expected));
        await().untilAsserted(() -> assertAll(live, QUERIES));
        await().untilAsserted(() -> assertThat(updated).containsExactlyInAnyOrderElementsOf(NAMES));
        subscriptions.dispose();
        assertThat(Verifications.run(b, a))
                .hasSize(ALL.size())
                .allMatch(verification -> verification.rows() > 0 && verification.diverged() == 0);
        assertThat(b.status().problems()).isEmpty();
    }

    @Test
    void keepsRowsWhenSchemaChanges() {
        Corrosion before = start("a", SOME, names -> "{v} TEXT, gone TEXT");
        write(before, SOME, "INSERT INTO {t} ({k}, {v}) VALUES ('1', 'one')");
        write(before, SOME, "INSERT INTO {t} ({k}) VALUES ('2')");
        cluster.stop(before);

        // Every second table is rebuilt, since its default changes; the others are altered.
        Corrosion after = start(
                "a",
                SOME,
                names -> names.number() % 2 == 0 ? "{v} TEXT DEFAULT 'x', added TEXT" : "{v} TEXT, added TEXT");
        assertRows(
                after,
                SOME,
                "SELECT {k}, {v} FROM {t} WHERE added IS NULL AND {v} = 'one'",
                List.of(List.of("1", "one")));
        write(after, SOME, "UPDATE {t} SET {v} = 'two', added = 'new' WHERE {k} = '2'");
        assertRows(after, SOME, "SELECT {v}, added FROM {t} WHERE {k} = '2'", List.of(List.of("two", "new")));
        assertThat(after.query(Statement.of("SELECT \"table\", json_extract(pk, '$[0]'), cid FROM corrosion_changes"
                        + " WHERE val = 'two'")))
                .extracting(Row::values)
                .containsExactlyInAnyOrderElementsOf(SOME.stream()
                        .map(names -> Arrays.<Object>asList(names.table(), "2", names.value()))
                        .toList());
    }
}
