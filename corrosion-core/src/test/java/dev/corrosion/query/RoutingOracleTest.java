package dev.corrosion.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A write must reach each query whose result it changes. {@code -Drouting.seeds=SEED..SEED} repeats a seed. */
@Tag("medium")
class RoutingOracleTest {

    private final Map<String, Integer> counts = new TreeMap<>();

    @Test
    void missesNoChange() throws SQLException {
        runGenerated(Seeds.few("routing", 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 41));
    }

    @LongerAtNight
    @Test
    void missesNoChangeWithManySeeds() throws SQLException {
        runGenerated(Seeds.upTo("routing", 100, 2000));
    }

    @Test
    void missesNoChangeOfUnusualQueries() throws IOException, SQLException {
        try (InputStream file = RoutingOracleTest.class.getResourceAsStream("/query/unusual.sql")) {
            String text = new String(Objects.requireNonNull(file).readAllBytes(), StandardCharsets.UTF_8);
            run(
                    Seeds.few("routing", 1, 2),
                    text.lines().filter(line -> !line.startsWith("--")).toList());
        }
        assertThat(counts).doesNotContainKey("rejected");
    }

    private void run(LongStream seeds, List<String> texts) throws SQLException {
        Map<Long, AssertionError> failures = new TreeMap<>();
        for (long seed : seeds.toArray()) {
            try (RoutingRun run = new RoutingRun(seed, counts)) {
                run.run(texts);
            } catch (AssertionError e) {
                System.out.println("routing.seeds=" + seed + ".." + seed + " fails: " + e.getMessage());
                failures.put(seed, e);
            }
        }
        System.out.println("routing oracle: " + counts);
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    "these seeds fail: " + failures.keySet(),
                    failures.values().iterator().next());
        }
    }

    private void runGenerated(LongStream seeds) throws SQLException {
        run(seeds, List.of());
        if (Seeds.areFixed("routing")) {
            assertThat(percent("rejected", "queries")).isLessThan(10);
            assertThat(percent("with rows", "checks")).isGreaterThan(45);
            assertThat(percent("changed", "checks")).isGreaterThan(5);
            assertThat(percent("reached", "checks")).isLessThan(55);
            assertThat(percent("further AND", "checks")).isGreaterThan(50);
            assertThat(counts).containsKeys("tier 1", "tier 2", "tier 3", "tier 4");
        }
    }

    private double percent(String part, String all) {
        return 100.0 * counts.getOrDefault(part, 0) / counts.getOrDefault(all, 1);
    }
}
