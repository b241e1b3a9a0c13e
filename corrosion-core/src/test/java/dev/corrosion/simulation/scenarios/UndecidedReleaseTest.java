package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.SyncState;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Two new instances of a release serve while their seed node does not answer. They may be all of the cluster, or cut off from it. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class UndecidedReleaseTest {

    private static final String FIRST = "CREATE TABLE t (k TEXT PRIMARY KEY, v TEXT, w INTEGER DEFAULT 0);";
    private static final String NUMBER = FIRST.replace("v TEXT", "v INTEGER");
    private static final String SUBSCRIBED = FIRST.replace("DEFAULT 0", "DEFAULT 1");
    private static final Duration SETTLING = Duration.ofSeconds(40);

    private final World world;
    private final Machine seed;
    private final Machine one;
    private final Machine other;

    UndecidedReleaseTest(@TempDir Path directory) {
        Settings settings = new Settings(
                3,
                1,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofDays(1),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.LEAST_MAX_BYTES_PER_SECOND,
                0);
        world = new World(1, settings, directory, PlantedBug.NONE, null);
        seed = world.machines.get(0);
        one = world.machines.get(1);
        other = world.machines.get(2);
        List<String> seeds = world.machines.stream().map(World::seedNode).toList();
        for (Machine machine : world.machines) {
            machine.seeds = seeds;
            machine.application = "clinic";
            machine.waitsAtStart = true;
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    /** Starts or restarts the nodes at the same time. */
    private void run(String schema, Machine... machines) {
        for (Machine machine : machines) {
            if (machine.running() != null) {
                machine.crash(1);
            }
            machine.schema = schema;
        }
        List.of(machines).forEach(Machine::start);
        world.run(SETTLING);
    }

    private void cutOffCluster() {
        seed.seeds = List.of();
        run(FIRST, seed);
        world.write(seed, "INSERT INTO t VALUES ('a', '030', 0)");
        world.cutOff(seed);
    }

    private void heal() {
        world.links.heal();
        world.run(Duration.ofMinutes(2));
    }

    private static SyncState state(Machine machine) {
        return machine.process().node().corrosion().syncState();
    }

    private static String values(Machine machine) {
        return machine.process().node().query("SELECT v FROM t").toString();
    }

    @Test
    void restartDoesNotAdmitTheRelease() {
        cutOffCluster();
        run(NUMBER, one, other);
        run(NUMBER, one);
        run(NUMBER, other);

        heal();

        assertThat(List.of(one, other))
                .allSatisfy(late -> assertThat(state(late).reason()).contains("type INTEGER instead of TEXT"));
    }

    @Test
    void refusalOnAFullDiskLastsThroughARestartAndARollback() {
        cutOffCluster();
        run(NUMBER, one, other);
        one.diskFull = true;
        heal();
        assertThat(state(one).reason()).contains("type INTEGER instead of TEXT");
        one.diskFull = false;

        assertThatThrownBy(() -> run(NUMBER, one)).hasStackTraceContaining("type INTEGER instead of TEXT");

        run(FIRST, one);
        assertThat(values(one)).contains("030");
        assertThatThrownBy(() -> run(NUMBER, one)).hasStackTraceContaining("type INTEGER instead of TEXT");
    }

    @Test
    void keyOfAnUnusedTableCanBeCorrectedAfterTheRefusal() {
        cutOffCluster();
        run(FIRST.replace("k TEXT", "k INTEGER"), one, other);
        heal();
        assertThat(state(one).reason()).contains("primary key");

        run(FIRST, one);

        assertThat(values(one)).contains("030");
    }

    @Test
    void rollbackNeedsNoPermission() {
        run(FIRST, one, other);
        world.write(one, "INSERT INTO t VALUES ('a', '030', 0)");
        run(FIRST, one, other);
        world.machines.forEach(machine -> machine.allowDestructive = true);
        run(SUBSCRIBED, one, other);
        world.machines.forEach(machine -> machine.allowDestructive = false);

        for (String schema : List.of(SUBSCRIBED, FIRST)) {
            run(schema, one, other);
            assertThat(List.of(state(one), state(other))).allMatch(SyncState::hasCaughtUp);
        }
    }
}
