package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Tombstones are collected although each node knows of a crashed member that it has never met, and the rows stay deleted. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class CrashedMembersTest {

    private static final String SCHEMA = "CREATE TABLE item (id INTEGER PRIMARY KEY NOT NULL, n INTEGER);";
    private static final String TOMBSTONES = "SELECT 1 FROM corrosion_changes WHERE cl % 2 = 0";

    @Tag("long")
    @Test
    void collectsWithTheDefaultRetentions(@TempDir Path directory) {
        replaceNodes(directory, Duration.ofHours(1));
    }

    @Test
    void collectsWithShortRetentions(@TempDir Path directory) {
        replaceNodes(directory, Duration.ofMinutes(1));
    }

    /** Three nodes without volumes live for nine hours each, and every third one is killed. */
    private static void replaceNodes(Path directory, Duration hour) {
        Settings settings = new Settings(
                3,
                1,
                Duration.ZERO,
                Duration.ZERO,
                hour.multipliedBy(24),
                Duration.ofSeconds(10),
                Duration.ofHours(1),
                Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
        World world = new World(1, settings, directory, PlantedBug.NONE, null);
        world.membership =
                MembershipOptions.builder().retention(hour.multipliedBy(24)).build();
        try {
            Deque<Machine> running = new ArrayDeque<>(world.machines);
            running.forEach(machine -> start(world, machine));
            world.write(running.getFirst(), "INSERT INTO item VALUES (1, 0), (2, 0)", "DELETE FROM item WHERE id = 1");
            for (int hours = 3; hours <= 24; hours += 3) {
                world.run(hour.multipliedBy(3));
                assertThat(running.getLast().process().node().query(TOMBSTONES)).hasSize(1);
                Machine added = world.add();
                added.seeds = running.stream()
                        .map(seed -> seed.address.getHostString() + ":" + seed.address.getPort())
                        .toList();
                running.add(added);
                start(world, added);
                if (hours % 9 == 3) {
                    running.removeFirst().crash(1);
                } else {
                    running.removeFirst().leave();
                }
            }
            world.run(hour.plusMinutes(3));

            for (Machine machine : running) {
                assertThat(machine.process().node().query(TOMBSTONES)).isEmpty();
                assertThat(machine.process().node().query("SELECT id FROM item"))
                        .hasSize(1);
            }
        } finally {
            world.close();
        }
    }

    private static void start(World world, Machine machine) {
        machine.schema = SCHEMA;
        machine.start();
        world.run(Duration.ofSeconds(5));
    }

    @Test
    void memberThatHasMissedTheDeletionDoesNotBringTheRowBack(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            Machine added = loseLaggingMember(cluster);
            assertThat(cluster.tombstones(added)).isZero();

            returnWithUpdates(cluster);
        }
    }

    /** Returns a new node, which has learned that c is down. That member is alive for long without applying a deletion. */
    private static Machine loseLaggingMember(ScriptedCluster cluster) {
        World world = cluster.world;
        cluster.start(SCHEMA, cluster.a, cluster.b, cluster.c);
        cluster.write(cluster.a, "INSERT INTO item VALUES (1, 0), (2, 0)");
        cluster.c.diskFull = true;
        cluster.write(cluster.a, "DELETE FROM item WHERE id = 1");
        cluster.passRetention();
        world.cutOff(cluster.c);
        world.run(Duration.ofSeconds(10));
        Machine added = world.add();
        world.cutOff(cluster.c);
        cluster.start(SCHEMA, added);
        world.run(Duration.ofSeconds(6));
        return added;
    }

    private static void returnWithUpdates(ScriptedCluster cluster) {
        cluster.c.diskFull = false;
        cluster.world.run(Duration.ofSeconds(1));
        cluster.world.links.heal();
        for (int i = 0; i < 200; i++) {
            cluster.world.write(cluster.c, "UPDATE item SET n = n + 1 WHERE id = 1");
            cluster.world.run(Duration.ofMillis(25));
            assertThat(cluster.a.process().node().query("SELECT 1 FROM item WHERE id = 1"))
                    .isEmpty();
        }
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT id FROM item", "[2]");
    }
}
