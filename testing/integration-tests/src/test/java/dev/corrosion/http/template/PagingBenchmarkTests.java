package dev.corrosion.http.template;

import static org.assertj.core.api.Assertions.assertThat;

import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prints the time of a page near the end of 200 000 indexed rows, with a decimal and with a plain number. */
@Tag("benchmark")
class PagingBenchmarkTests {

    private static final List<String> FILTERS = List.of(
            "price > :a", "(price, id) > (:a, 0)", "price > :a OR price = :a AND id > 0", "price IN (:a, 1999.5)");

    @Test
    void readsALatePage(@TempDir Path directory) {
        try (Ways ways = new Ways(
                directory,
                "CREATE TABLE t (id INTEGER PRIMARY KEY, price NUMERIC); CREATE INDEX t_price ON t (price);")) {
            ways.jdbc.sql("""
                    WITH n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 200000)
                    INSERT INTO t SELECT i, i / 100.0 FROM n""").update();
            for (String filter : FILTERS) {
                String sql = "SELECT id FROM t WHERE " + filter + " ORDER BY price, id LIMIT 20";
                System.out.printf(
                        Locale.ROOT,
                        "%s: %.2f ms with a BigDecimal, %.2f ms with a double%n",
                        filter,
                        medianMillis(ways, sql, new BigDecimal("1990.10")),
                        medianMillis(ways, sql, 1990.1));
            }
        }
    }

    private static double medianMillis(Ways ways, String sql, Object value) {
        long[] nanos = new long[201];
        for (int i = 0; i < nanos.length; i++) {
            long begun = System.nanoTime();
            List<?> page = ways.jdbc.sql(sql).param("a", value).query().singleColumn();
            nanos[i] = System.nanoTime() - begun;
            assertThat(page).isNotEmpty();
        }
        Arrays.sort(nanos);
        return nanos[nanos.length / 2] / 1e6;
    }
}
