package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * No ordinary operation loses data. {@code -Dsimulation.seeds=FROM..TO} selects the seeds, each of which is a test of its
 * own; {@code -Dsimulation.trace=true} prints all events.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class OperatorTest {

    /** Seeds that have found a fault, also in earlier releases or when one was planted. */
    private static final long[] FAILED = {
        20, 29, 30, 53, 66, 100, 105, 181, 424, 971011, 971012, 1000052, 1000068, 2000021, 79718511, 84106092, 84106334,
        280253452, 339059671, 346033768, 440777364, 440777397, 484880594, 490876631, 543600918, 709060846
    };

    private static final long[] FAILED_WITH_DAMAGE = {
        94, 107, 6299825, 26101065, 123867350, 224675838, 296384336, 499820100, 763406564, 818326006, 877772435,
        898491071
    };

    private final Path directory;

    OperatorTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream fewSeeds() {
        return Seeds.few("simulation", 6);
    }

    static LongStream manySeeds() {
        return Seeds.few(
                "simulation",
                LongStream.concat(LongStream.rangeClosed(1, Tier.choose(9, 150)), LongStream.of(FAILED))
                        .distinct()
                        .toArray());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void losesNothing(long seed) {
        assertNoFindings(seed, OperatorScenario.run(seed, directory, PlantedBug.NONE, trace()));
    }

    private static @Nullable Consumer<String> trace() {
        return Boolean.getBoolean("simulation.trace") ? System.out::println : null;
    }

    static LongStream damageSeeds() {
        return Seeds.few(
                "simulation",
                LongStream.concat(LongStream.rangeClosed(2, Tier.choose(2, 150)), LongStream.of(FAILED_WITH_DAMAGE))
                        .distinct()
                        .toArray());
    }

    @Test
    void survivesDamagedDisksWithTheFirstSeed() {
        survivesDamagedDisks(1);
    }

    @LongerAtNight
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("damageSeeds")
    void survivesDamagedDisks(long seed) {
        assertNoFindings(seed, OperatorScenario.runWithDamage(seed, directory, trace()));
    }

    private static void assertNoFindings(long seed, FleetScenario.Report report) {
        System.out.println("operator: " + report.summary());
        report.findings()
                .forEach((check, what) ->
                        System.out.println("operator: seed " + seed + " violates " + check + " " + what));
        assertThat(report.findings()).as("seed %d", seed).isEmpty();
    }

    @LongerAtNight
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void losesNothingWithManySeeds(long seed) {
        losesNothing(seed);
    }

    @Test
    void findsPlantedBugs() {
        PlantedBug bugs = new PlantedBug() {
            @Override
            public void agreed(World world) {
                world.write(
                        world.machines.get(0),
                        "INSERT OR IGNORE INTO outbox SELECT id, 0 FROM orders",
                        "UPDATE orders SET n = -2",
                        "DELETE FROM leases");
            }
        };

        assertThat(OperatorScenario.run(7, directory, bugs, null).findings())
                .containsKeys(Check.NOTHING_LOST, Check.NOTHING_INVENTED, Check.STAYS_DELETED, Check.NOT_EXPIRED_EARLY);
    }

    @Tag("long")
    @Test
    void findsTrafficThatNeverCalmsDown() {
        PlantedBug endlessRepair = new PlantedBug() {
            @Override
            public void agreed(World world) {
                world.running().forEach(run -> run.node().pingAll());
                world.time.in(Duration.ofMillis(200), () -> agreed(world));
            }
        };

        assertThat(OperatorScenario.run(7, directory, endlessRepair, null).findings())
                .containsOnlyKeys(Check.TRAFFIC_CALM);
    }
}
