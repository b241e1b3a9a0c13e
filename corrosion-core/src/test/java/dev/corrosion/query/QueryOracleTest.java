package dev.corrosion.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import java.sql.SQLException;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Compares the incremental evaluation of queries with full runs: the reported changes must always add up to the result.
 * To repeat a seed that failed, pass {@code -Dquery.seeds=SEED..SEED}, and add it to {@code query/seeds.txt}.
 */
class QueryOracleTest {

    private static final long[] FEW = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
    private static final int IN_CI = 15;
    private static final int NIGHTLY = 40;

    /** Smallest share of the queries that each tier must have, in percent. */
    private static final int MIN_PERCENT_PER_TIER = 5;

    private static final int MAX_PERCENT_REJECTED = 25;
    private static final int MAX_PERCENT_CHANGED_TIER = 10;

    private static final int REJECTED = 0;
    private static final int CHANGED_TIER = 9;

    @Test
    void reportsChangesThatAddUpToResult() throws SQLException {
        run(Seeds.few("query", FEW));
    }

    @LongerAtNight
    @Test
    void reportsChangesThatAddUpWithManySeeds() throws SQLException {
        run(Seeds.many("query", IN_CI, NIGHTLY));
    }

    private static void run(LongStream seeds) throws SQLException {
        Map<Integer, Integer> tiers = new TreeMap<>();
        for (long seed : seeds.toArray()) {
            try (OracleRun oracleRun = new OracleRun(seed)) {
                oracleRun.run();
                oracleRun.tiers().forEach((tier, count) -> tiers.merge(tier, count, Integer::sum));
            } catch (AssertionError e) {
                throw new AssertionError("query.seeds=" + seed + ".." + seed + ": " + e.getMessage(), e);
            }
        }
        System.out.println("queries by tier (0: rejected by SQLite, 9: changed the tier during the run): " + tiers);

        if (!Seeds.areFixed("query")) {
            return;
        }
        int queries = tiers.values().stream().mapToInt(Integer::intValue).sum();
        for (int tier = 1; tier <= 4; tier++) {
            assertThat(100 * tiers.getOrDefault(tier, 0))
                    .as("tier %s", tier)
                    .isGreaterThan(MIN_PERCENT_PER_TIER * queries);
        }
        assertThat(100 * tiers.getOrDefault(REJECTED, 0)).isLessThan(MAX_PERCENT_REJECTED * queries);
        assertThat(100 * tiers.getOrDefault(CHANGED_TIER, 0)).isLessThan(MAX_PERCENT_CHANGED_TIER * queries);
    }
}
