package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.build.LongerAtNight;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fleets of different applications. {@code -Dsimulation.seeds=FROM..TO} selects the seeds, each of which is a test of
 * its own; {@code -Dsimulation.trace=true} prints all events.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class FleetTest {

    /** Seeds that have found a fault. */
    private static final long[] FAILED = {34, 56, 161, 295, 624043210};

    private final Path directory;

    FleetTest(@TempDir Path directory) {
        this.directory = directory;
    }

    static LongStream fewSeeds() {
        return Seeds.few("simulation", 3);
    }

    static LongStream manySeeds() {
        return Seeds.few(
                "simulation",
                LongStream.concat(LongStream.rangeClosed(1, Tier.choose(2, 30)), LongStream.of(FAILED))
                        .toArray());
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void keepsItsGuarantees(long seed) {
        run(seed, false);
    }

    @LongerAtNight
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void keepsItsGuaranteesWithManySeeds(long seed) {
        run(seed, false);
    }

    @Test
    void keepsTheOptionsOfTables() {
        run(2, true);
    }

    @LongerAtNight
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seedsWithOptions")
    void keepsTheOptionsOfTablesWithManySeeds(long seed) {
        run(seed, true);
    }

    static LongStream seedsWithOptions() {
        return Seeds.few(
                "simulation", LongStream.rangeClosed(3, Tier.choose(4, 14)).toArray());
    }

    @Test
    void findsPlantedBugs() {
        PlantedBug bugs = new PlantedBug() {
            @Override
            public SubscriptionEvent event(NodeRun process, SubscriptionEvent event) {
                return event instanceof SubscriptionEvent.RowChange change ? withKeyOnly(change) : event;
            }

            @Override
            public void agreed(World world) {
                world.write(world.machines.get(0), "DELETE FROM orders");
            }
        };

        assertThat(FleetScenario.run(3, directory, bugs, null).findings())
                .containsKeys(Check.WHOLE_ROWS, Check.NOTHING_LOST, Check.SYNCED);
    }

    private static SubscriptionEvent withKeyOnly(SubscriptionEvent.RowChange change) {
        Object[] values = new Object[change.row().columns().size()];
        values[0] = change.row().getLong("id");
        return new SubscriptionEvent.RowChange(
                change.type(),
                change.rowId(),
                Row.of(change.row().columns(), values),
                change.old(),
                change.changeId(),
                change.actor(),
                change.version(),
                change.last());
    }

    private void run(long seed, boolean withOptions) {
        FleetScenario.Report report = FleetScenario.run(
                seed,
                withOptions,
                directory,
                PlantedBug.NONE,
                Boolean.getBoolean("simulation.trace") ? System.out::println : null);
        System.out.println("fleet: " + report.summary());
        report.findings()
                .forEach(
                        (check, what) -> System.out.println("fleet: seed " + seed + " violates " + check + " " + what));
        assertThat(report.findings()).as("seed %d", seed).isEmpty();
    }
}
