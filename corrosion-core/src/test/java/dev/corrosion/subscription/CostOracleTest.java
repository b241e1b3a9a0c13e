package dev.corrosion.subscription;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.subscription.CostWorkload.Batch;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Routing must not cost more than it saves. {@code -Dcost.seeds=SEED..SEED} repeats a seed. */
@Tag("medium")
class CostOracleTest {

    private static final String LATEST =
            "SELECT id FROM messages m WHERE " + CostWorkload.IN_MY_ROOMS + " ORDER BY id DESC LIMIT 20";

    @Test
    void largeDeleteTakesNoMemoryForPairsOfQueryAndRow() throws SQLException {
        try (CostRun run = new CostRun(new CostWorkload(new Random(1), 300), 10)) {
            run.follow(LATEST);
            run.write(Batch.delete(1, 10_000));

            run.checkMemory();
            run.updateAndCheckWork();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {LATEST, "SELECT id FROM messages WHERE room IN (:rooms) AND id > 19900"})
    void queriesThatStayBehindTakeNoMemoryForEachStep(String sql) throws SQLException {
        try (CostRun run = new CostRun(new CostWorkload(new Random(1), 200), 10)) {
            run.follow(sql);
            for (int step = 0; step < 100; step++) {
                run.write(Batch.delete(1 + 80 * step, 80));
            }

            run.checkMemory();
        }
    }

    @ParameterizedTest
    @CsvSource({"3000, owner = :me, 4, 50", "200, (owner = :me OR reader = :me), 8, 51"})
    void optionalFiltersReachNoOtherUsers(int users, String condition, int filters, int owners) throws SQLException {
        String sql =
                "SELECT id, text FROM messages m WHERE " + condition + " AND " + CostWorkload.optionalFilters(filters);
        try (CostRun run = new CostRun(new CostWorkload(new Random(1), users), 0)) {
            run.follow(sql);

            assertThat(run.write(Batch.update("text", "'new'", 1, 50)).get(sql)).isBetween(1, owners);
            run.updateAndCheckWork();
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "1000 | SELECT id / 10, max(text) FROM messages WHERE f0 > 0 GROUP BY id / 10",
                "1 | SELECT s.message, m.id FROM stars s LEFT JOIN messages m ON m.f0 = s.usr AND m.text = 'new' WHERE s.message < 2000"
            })
    void groupsWithoutAnIndexAreNotEachFoundByAScan(int rows, String sql) throws SQLException {
        try (CostRun run = new CostRun(new CostWorkload(new Random(1), 1), 0)) {
            run.follow(sql);
            run.write(Batch.update("text", "'new'", 1, rows));

            run.updateAndCheckWork();
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void generatedWritesAreCheap(long seed) throws SQLException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        CostWorkload workload =
                new CostWorkload(random, List.of(3, 60, 200, 400).get(random.nextInt(4)));
        String select = workload.select();
        String condition = workload.condition();
        String further = workload.furtherCondition();
        String wide = select.replace("%s", condition);
        String narrow = select.replace(
                "%s", random.nextBoolean() ? condition + " AND " + further : further + " AND " + condition);
        try (CostRun run = new CostRun(workload, random.nextInt(1, 11))) {
            run.follow(wide);
            run.follow(narrow);
            for (int most : new int[] {1, 10, 100, 2000, CostWorkload.MESSAGES}) {
                Batch batch = workload.batch(random.nextInt(most / 10, most) + 1);
                long skipped = run.skippedLookups();
                Map<String, Integer> reached = run.write(batch);

                // The manual states the exception: a join is not followed if that costs more than it saves.
                boolean joins = wide.contains("members") || wide.contains("FROM stars");
                if (!joins || batch.rows() == 1 || run.skippedLookups() == skipped) {
                    assertThat(reached.getOrDefault(narrow, 0))
                            .as("queries that %s reaches with a further AND", batch)
                            .isLessThanOrEqualTo(reached.getOrDefault(wide, 0));
                }
                run.checkMemory();
                run.updateAndCheckWork();
            }
        } catch (AssertionError e) {
            throw new AssertionError(
                    "seed " + seed + ", " + workload.users + " users of " + narrow + ": " + e.getMessage(), e);
        }
    }

    @LongerAtNight
    @ParameterizedTest
    @MethodSource("manySeeds")
    void generatedWritesAreCheapWithManySeeds(long seed) throws SQLException {
        generatedWritesAreCheap(seed);
    }

    static LongStream seeds() {
        return Seeds.range("cost", 1, 3);
    }

    static LongStream manySeeds() {
        return Seeds.upTo("cost", 30, 500);
    }
}
