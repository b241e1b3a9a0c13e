package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes without a volume, each of which inserts a row, deletes it, and is replaced before it is as old as a tombstone
 * must be. Tombstones are collected nevertheless, because new nodes continue the epochs of others.
 */
@ExtendWith(LogsDisabled.class)
class ReplacedMachinesTest {

    private static final int MACHINES = 4;
    private static final int MIN_REPLACEMENTS = 40;

    /** An epoch ends later if a member that it needs has just been replaced. */
    private static final int MAX_REPLACEMENTS = 200;

    private static final Duration INTERVAL = Duration.ofSeconds(20);
    private static final Duration RETENTION = INTERVAL.multipliedBy(MACHINES + 2);

    /** Replacements within the retention, and as many again until the next epoch is old enough. */
    private static final int MAX_TOMBSTONES = 2 * (MACHINES + 2) + MACHINES;

    private final World world;

    ReplacedMachinesTest(@TempDir Path directory) {
        this.world = new World(
                3,
                new Settings(
                        MACHINES,
                        1,
                        Duration.ZERO,
                        Duration.ZERO,
                        RETENTION,
                        Duration.ofSeconds(1),
                        Duration.ofMinutes(5),
                        Long.MAX_VALUE - 1,
                        Long.MAX_VALUE,
                        0,
                        CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                        0),
                directory,
                PlantedBug.NONE,
                null);
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Tag("medium")
    @Test
    void tombstonesAreCollectedAlthoughNoNodeIsOldEnough() {
        world.machines.forEach(Machine::start);
        for (int i = 0; i < MIN_REPLACEMENTS || (i < MAX_REPLACEMENTS && !areTombstonesFew()); i++) {
            Machine machine = world.machines.get(i % MACHINES);
            write(machine, "INSERT INTO tag (name) VALUES (?)", "run " + i);
            awaitRows(1);
            write(machine, "DELETE FROM tag WHERE name = ?", "run " + i);
            awaitRows(0);
            machine.leave();
            await("has left", () -> machine.running() == null);
            machine.wipe();
            machine.start();
            world.run(INTERVAL);
        }
        assertThat(world.running()).hasSize(MACHINES);
        assertThat(areTombstonesFew()).isTrue();
    }

    private boolean areTombstonesFew() {
        return world.running().stream()
                .mapToLong(process -> count(process, "__corrosion_3_row"))
                .allMatch(tombstones -> tombstones >= 1 && tombstones <= MAX_TOMBSTONES);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the test waits for the row
    private static void write(Machine machine, String sql, String name) {
        machine.process().node().write(List.of(Statement.of(sql, name)));
    }

    private void awaitRows(int rows) {
        await(rows + " rows", () -> world.running().stream().allMatch(process -> count(process, "tag") == rows));
    }

    private static long count(NodeRun process, String table) {
        return process.node().query("SELECT count(*) AS n FROM " + table).get(0).getLong("n");
    }

    private void await(String what, BooleanSupplier condition) {
        assertThat(world.runUntil(condition, Duration.ofMinutes(2))).as(what).isTrue();
    }
}
