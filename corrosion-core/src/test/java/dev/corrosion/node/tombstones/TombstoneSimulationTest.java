package dev.corrosion.node.tombstones;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Seeds;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Random histories, in which deleted rows must not reappear. {@code -Dtombstone.seeds=FROM..TO} selects the seeds,
 * {@code -Dtombstone.steps=N} the length of each history.
 */
class TombstoneSimulationTest {

    private static final int STEPS = Integer.getInteger("tombstone.steps", 300);

    @Tag("medium")
    @Tag("nightly")
    @Test
    void keepsRowsDeletedAndNodesEqual() throws SQLException {

        long collected = 0;
        long restarts = 0;
        long generations = 0;
        long forgotten = 0;
        for (long seed : Seeds.upTo("tombstone", 3, 12).toArray()) {
            try (TombstoneWorld world = new TombstoneWorld(seed, TombstoneWorld.Fault.NONE)) {
                world.run(STEPS);
                List<List<String>> results = world.results();
                assertThat(results)
                        .as("seed %d of %s", seed, world.log)
                        .allMatch(rows -> rows.equals(results.get(results.size() - 1)));
                collected += world.collected;
                forgotten += world.forgotten.size();
                generations += world.generations;
                restarts += world.restarts;
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
        System.out.printf(
                "collected %d tombstones, %d nodes started anew, %d generations, %d actors forgotten%n",
                collected, restarts, generations, forgotten);
        if (Seeds.areFixed("tombstone")) {
            assertThat(collected).as("something must have been collected").isPositive();
        }
    }

    @Tag("medium")
    @ParameterizedTest
    @EnumSource(
            value = TombstoneWorld.Fault.class,
            names = {"NO_FLOOR", "STALE_SERVED"})
    void detectsBrokenCollectionRule(TombstoneWorld.Fault fault) throws SQLException {
        assertThat(firstViolation(fault))
                .as("no seed shows that the rule is broken")
                .isPositive();
    }

    private static long firstViolation(TombstoneWorld.Fault fault) throws SQLException {
        for (long seed = 1; seed <= 60; seed++) {
            try (TombstoneWorld world = new TombstoneWorld(seed, fault)) {
                world.run(STEPS);
                List<List<String>> results = world.results();
                if (!results.stream().allMatch(results.get(0)::equals)) {
                    System.out.printf("%s: copies differ with seed %d%n", fault, seed);
                    return seed;
                }
            }
        }
        return 0;
    }
}
