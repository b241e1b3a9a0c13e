package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Live queries that calculate with decimals or letters follow writes, whichever plan maintains them. */
class LiveDecimalsTest {

    private static final String SCHEMA = """
            CREATE TABLE item (id INTEGER PRIMARY KEY, name TEXT, price NUMERIC(9,2), qty INTEGER, share NUMERIC(9,2) AS (price / qty));
            CREATE VIEW quarters AS SELECT id, price / 4 AS quarter FROM item;
            """;

    private static final List<Statement> QUERIES = List.of(
            Statement.of("SELECT id, price FROM item ORDER BY id"),
            Statement.of("SELECT id FROM item WHERE price / 4 > 2 ORDER BY id"),
            Statement.of("SELECT id FROM item WHERE price * qty = ? ORDER BY id", new BigDecimal("0.30")),
            Statement.of("SELECT id FROM item WHERE price = ? + 0.2 ORDER BY id", new BigDecimal("0.10")),
            Statement.of("SELECT id, price / qty FROM item ORDER BY 2, id LIMIT 3"),
            Statement.of("SELECT qty, sum(price) FROM item GROUP BY qty HAVING sum(price) / 4 > 0 ORDER BY qty"),
            Statement.of("SELECT price / 4, count(*) FROM item GROUP BY price / 4 ORDER BY 1"),
            Statement.of("SELECT a.id, b.id FROM item a JOIN item b ON a.price = b.price * 3 ORDER BY 1, 2"),
            Statement.of("SELECT * FROM item WHERE share = 2.5 ORDER BY id"),
            Statement.of("SELECT id FROM quarters WHERE quarter = 2.5 ORDER BY id"),
            Statement.of("SELECT id FROM item WHERE upper(name) = upper(?) ORDER BY id", "müller"));

    @Test
    void followWrites(@TempDir Path directory) {
        Random random = new Random(1);
        try (TestNode node = TestNode.withSchema(directory, SCHEMA)) {
            Map<Statement, List<Row>> latest = new ConcurrentHashMap<>();
            QUERIES.forEach(query -> node.corrosion
                    .live(query)
                    .subscribe(rows -> latest.put(query, rows), failure -> latest.remove(query)));
            for (int i = 0; i < 25; i++) {
                node.corrosion.write(Statement.of(
                        "INSERT INTO item VALUES (?1, ?2, ?3, ?4) ON CONFLICT DO UPDATE SET name = ?2, price = ?3, qty = ?4",
                        random.nextInt(5),
                        List.of("MÜLLER", "Miller").get(random.nextInt(2)),
                        new BigDecimal(List.of("0.10", "0.30", "10.00", "1.00").get(random.nextInt(4))),
                        3 + random.nextInt(2)));
                await().untilAsserted(() -> QUERIES.forEach(query -> assertThat(numbers(latest.get(query)))
                        .as(query.sql())
                        .isEqualTo(numbers(node.corrosion.query(query)))));
            }
            assertThat(latest.get(QUERIES.get(0)))
                    .allSatisfy(row -> assertThat(row.decimal(1)).hasScaleOf(2));
        }
    }

    private static String numbers(@Nullable List<Row> rows) {
        return rows == null
                ? "no result"
                : rows.stream().map(Row::values).toList().toString();
    }
}
