package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.LocalDateTime;
import java.util.List;
import java.util.TimeZone;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A column with both instants and local times is sorted by value, and any other by its index. */
class TimeOrderTest {

    private static final String SCHEMA = """
            CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMP DEFAULT CURRENT_TIMESTAMP);
            CREATE INDEX by_at ON t (at);
            CREATE VIEW v AS SELECT id, at AS made FROM t;
            """;

    private static final String SORTED = "SELECT id FROM t ORDER BY at";
    private static final LocalDateTime NOON = LocalDateTime.of(2026, 3, 1, 12, 0);

    private final TimeZone zone = TimeZone.getDefault();
    private final Path directory;

    TimeOrderTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void restoreZone() {
        TimeZone.setDefault(zone);
    }

    private TestNode open(String zoneName, String name, String... seeds) {
        TimeZone.setDefault(TimeZone.getTimeZone(zoneName));
        return TestNode.withSchema(directory.resolve(name), SCHEMA, seeds);
    }

    /** Rows with an even number get an instant. */
    private static void insert(TestNode node, int... ids) {
        for (int id : ids) {
            LocalDateTime time = NOON.plusMinutes(id);
            node.corrosion.write(
                    Statement.of("INSERT INTO t VALUES (?, ?)", id, id % 2 == 0 ? Timestamp.valueOf(time) : time));
        }
    }

    private static String text(List<Row> rows) {
        return rows.stream().map(row -> String.valueOf(row.get(0))).collect(Collectors.joining());
    }

    private static String query(TestNode node, String sql, Object... values) {
        return text(node.corrosion.query(Statement.of(sql, values)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"Asia/Tokyo", "America/Los_Angeles"})
    void aColumnIsSortedByValueOnceItIsMixed(String zoneName) {
        try (TestNode node = open(zoneName, "a")) {
            insert(node, 1, 3);
            AtomicReference<String> live = new AtomicReference<>();
            node.corrosion
                    .live(Statement.of(SORTED + " LIMIT 3"))
                    .subscribe(rows -> live.set(text(rows)), failure -> {});
            await().until(() -> "13".equals(live.get()));
            assertThat(node.corrosion.query(Statement.of("EXPLAIN QUERY PLAN " + SORTED)))
                    .noneMatch(step -> step.toString().contains("B-TREE"));

            insert(node, 2, 4);

            for (String sql : List.of(
                    SORTED,
                    "SELECT * FROM v ORDER BY 2",
                    "SELECT id, at AS made FROM t ORDER BY made",
                    "SELECT group_concat(id, '' ORDER BY made) FROM v",
                    "SELECT row_number() OVER (ORDER BY at) FROM t ORDER BY id",
                    "SELECT id, at FROM t WHERE id < 3 UNION SELECT id, at FROM t ORDER BY at")) {
                assertThat(query(node, sql)).as(sql).isEqualTo("1234");
            }
            assertThat(query(node, "SELECT id, min(at) FROM t") + query(node, "SELECT id, max(at) FROM t"))
                    .isEqualTo("14");
            assertThat(query(node, "SELECT id FROM t WHERE at = (SELECT min(at) FROM t)"))
                    .isEqualTo("1");
            for (int id = 1; id <= 4; id++) {
                for (String after : List.of("(at, id) > (?1, ?2)", "at > ?1 OR at = ?1 AND id > ?2")) {
                    assertThat(query(
                                    node,
                                    "SELECT id FROM t WHERE " + after + " ORDER BY at, id",
                                    NOON.plusMinutes(id),
                                    id))
                            .isEqualTo("1234".substring(id));
                }
            }
            await().until(() -> "123".equals(live.get()));
        }
        try (TestNode node = open(zoneName, "a")) {
            assertThat(query(node, SORTED)).isEqualTo("1234");
        }
    }

    @Test
    void eachColumnOfAWideTableHasItsOwnKinds() {
        TimeZone.setDefault(TimeZone.getTimeZone("Asia/Tokyo"));
        String columns =
                IntStream.range(0, 33).mapToObj(i -> ", c" + i + " TIMESTAMP").collect(Collectors.joining());
        try (TestNode node =
                TestNode.withSchema(directory, "CREATE TABLE w (id INTEGER PRIMARY KEY" + columns + ");")) {
            for (String column : List.of("c1", "c30", "c32")) {
                String insert = "INSERT INTO w (id, " + column + ") VALUES (?, ?)";
                String sorted = "SELECT id FROM w ORDER BY " + column;
                node.corrosion.write(Statement.of("DELETE FROM w"), Statement.of(insert, 1, NOON));
                assertThat(query(node, sorted)).isEqualTo("1");

                node.corrosion.write(Statement.of(insert, 2, Timestamp.valueOf(NOON.plusMinutes(1))));

                assertThat(query(node, sorted)).as(column).isEqualTo("12");
            }
        }
    }

    @Test
    void aTransactionSortsItsOwnRowsBesideADefault() throws SQLException {
        try (TestNode node = open("Asia/Tokyo", "a");
                Connection connection = node.begin()) {
            assertThat(TestNode.query(connection, SORTED)).isEmpty();
            TestNode.execute(connection, "INSERT INTO t (id) VALUES (2)");
            TestNode.execute(
                    connection,
                    "INSERT INTO t VALUES (1, '"
                            + LocalDateTime.now(TimeZone.getDefault().toZoneId())
                                    .minusHours(1) + "')");

            assertThat(TestNode.query(connection, SORTED)).containsExactly("1", "2");
        }
    }

    @Test
    void anInstantIsJoinedWithTheLocalTimeThatItIs() {
        try (TestNode node = open("Asia/Tokyo", "a")) {
            insert(node, 1, 2, 3);
            node.corrosion.write(Statement.of("INSERT INTO t VALUES (4, ?)", Timestamp.valueOf(NOON.plusMinutes(1))));

            assertThat(query(node, "SELECT b.id FROM t a JOIN t b ON a.at = b.at WHERE a.id = 1 ORDER BY 1"))
                    .isEqualTo("14");
            assertThat(query(node, "SELECT id FROM t WHERE at > (SELECT at FROM t WHERE id = 1) ORDER BY 1"))
                    .isEqualTo("23");
        }
    }

    @Test
    void anExtremeIsTheValueOfItsRow() {
        try (TestNode node = open("Asia/Tokyo", "a")) {
            insert(node, 1, 2, 3);

            assertThat(query(node, "SELECT id FROM t WHERE at IN (SELECT max(at) FROM t GROUP BY id > 2) ORDER BY 1"))
                    .isEqualTo("23");
            assertThat(query(node, "SELECT id FROM t JOIN (SELECT min(at) AS at FROM t) USING (at)"))
                    .isEqualTo("1");
            assertThat(query(node, "SELECT min(at) OVER () FROM t LIMIT 1")).isEqualTo("2026-03-01T12:01:00.000000000");
        }
    }

    @Test
    void rowsThatARollbackBringsBackCount() throws SQLException {
        try (TestNode node = open("Asia/Tokyo", "a")) {
            insert(node, 1, 2);
        }
        try (TestNode node = open("Asia/Tokyo", "a");
                Connection connection = node.begin()) {
            TestNode.execute(connection, "DELETE FROM t");
            assertThat(TestNode.query(connection, SORTED)).isEmpty();
            connection.rollback();

            assertThat(query(node, SORTED)).isEqualTo("12");
        }
    }

    @Test
    void theRowsOfAnotherNodeMixAColumnToo() {
        try (TestNode first = open("Asia/Tokyo", "a");
                TestNode second = open("Asia/Tokyo", "b", first.address())) {
            insert(first, 1, 3);
            assertThat(query(first, SORTED)).isEqualTo("13");

            insert(second, 2);

            await().until(() -> query(first, SORTED).length() == 3);
            assertThat(query(first, SORTED)).isEqualTo("123");
        }
    }

    @Test
    void aLiveQuerySortsTheLocalTimesThatClocksSkip() {
        try (TestNode node = open("Europe/Berlin", "a")) {
            node.corrosion.write(Statement.of(
                    "INSERT INTO t VALUES (1, '2026-03-29 01:59'), (2, '2026-03-29 02:30'), (3, '2026-03-29 03:15')"));

            assertThat(node.corrosion
                            .live(Statement.of(SORTED))
                            .map(TimeOrderTest::text)
                            .blockFirst())
                    .isEqualTo("123");
        }
    }
}
