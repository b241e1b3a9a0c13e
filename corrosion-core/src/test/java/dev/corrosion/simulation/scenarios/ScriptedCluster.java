package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.simulation.invariants.Agreement;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;

/** Three machines without random faults, whose nodes collect tombstones and forget members within seconds. */
final class ScriptedCluster implements AutoCloseable {

    private static final Duration RETENTION = Duration.ofSeconds(10);

    final World world;
    final Machine a;
    final Machine b;
    final Machine c;

    ScriptedCluster(Path directory) {
        this(directory, Duration.ofHours(1));
    }

    ScriptedCluster(Path directory, Duration verifyInterval) {
        this(directory, verifyInterval, PlantedBug.NONE);
    }

    ScriptedCluster(Path directory, Duration verifyInterval, PlantedBug network) {
        world = new World(1, settings(3, verifyInterval), directory, network, null);
        world.membership =
                MembershipOptions.builder().retention(RETENTION.multipliedBy(2)).build();
        a = world.machines.get(0);
        b = world.machines.get(1);
        c = world.machines.get(2);
    }

    static Settings settings(int machines, Duration verifyInterval) {
        return new Settings(
                machines,
                1,
                Duration.ZERO,
                Duration.ZERO,
                RETENTION,
                Duration.ofSeconds(1),
                verifyInterval,
                Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
    }

    /** Starts or restarts nodes with a schema. */
    void start(String schema, Machine... machines) {
        for (Machine machine : machines) {
            stop(machine);
            machine.schema = schema;
            machine.start();
        }
        world.run(Duration.ofSeconds(2));
    }

    void stop(Machine machine) {
        machine.leave();
        assertThat(world.runUntil(() -> machine.running() == null, RETENTION)).isTrue();
    }

    /** Runs each statement as a transaction, and gives it time to reach the nodes that can be reached. */
    void write(Machine machine, String... statements) {
        world.write(machine, statements);
        world.run(Duration.ofSeconds(2));
    }

    /** Lets enough time pass to forget members that are down, and for two epochs after that. */
    void passRetention() {
        world.run(RETENTION.multipliedBy(6));
    }

    void healAndAgree() {
        world.links.heal();
        Agreement agreement = new Agreement(world);
        assertThat(world.runUntil(agreement::isReached, Scenario.CONVERGENCE))
                .as(agreement::obstacle)
                .isTrue();
    }

    void assertEverywhere(String query, String... rows) {
        for (NodeRun process : world.running()) {
            assertThat(process.node().query(query))
                    .as("%s", process.machine())
                    .map(row -> row.values().toString())
                    .containsExactlyInAnyOrder(rows);
        }
    }

    int tombstones(Machine machine) {
        return machine.process()
                .node()
                .query("SELECT 1 FROM corrosion_changes WHERE cl % 2 = 0")
                .size();
    }

    @Override
    public void close() {
        world.close();
    }
}
