package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.MemberQuery;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing waits for a member that cannot write. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class UnwritablePeerTest {

    private static final Duration NEVER = Duration.ofHours(1);
    private static final int ROWS = 100;

    private final Path directory;

    UnwritablePeerTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void otherInstanceTakesOverAndGivesBack(boolean full) {
        try (Mailers mailers = new Mailers(directory)) {
            Machine bad = mailers.machine(1);
            mailers.start(0, "");
            mailers.start(1, "");
            mailers.run(15);
            bad.diskFull = full;
            if (!full) {
                bad.stallDisk();
            }
            mailers.pay(1, 20);
            mailers.run(30);
            assertThat(mailers.mailed("")).isEqualTo(Mailers.orders(1, 20));
            assertThat(mailers.select("SELECT id FROM corrosion_members WHERE writable = 0"))
                    .containsExactly(bad.process().node().actorId().toString());

            mailers.ship();
            mailers.run(5);
            bad.diskFull = false;
            bad.resumeDisk();
            mailers.pay(21, 40);
            mailers.run(25);
            mailers.stop(0);
            mailers.pay(41, 45);
            mailers.run(5);
            assertThat(mailers.mailed("")).isEqualTo(Mailers.orders(1, 45));
            assertThat(MemberQuery.unwritable(
                            mailers.machine(0).process().node().corrosion()))
                    .isEmpty();
        }
    }

    @Test
    void joinsAlthoughItsSourceStalls() {
        World world = newWorld(1);
        try {
            Machine source = world.machines.get(0);
            Machine healthy = world.machines.get(1);
            Machine joining = world.machines.get(2);
            healthy.start();
            fill(world, source);
            source.stallDisk();
            world.cutOff(healthy);
            joining.start();
            assertThat(world.runUntil(
                            () -> joining.process()
                                    .node()
                                    .unavailable()
                                    .orElse("")
                                    .contains("to create a snapshot"),
                            Duration.ofSeconds(5)))
                    .isTrue();
            world.links.heal();

            assertJoins(world, joining, 25);
        } finally {
            world.close();
        }
    }

    @Test
    void takesVersionsFromOnlyMemberIfThatCannotWrite() {
        World world = newWorld(1);
        try {
            Machine source = world.machines.get(0);
            fill(world, source);
            source.stallDisk();
            Machine early = world.machines.get(1);
            early.start();
            assertJoins(world, early, 30);

            early.crash(1);
            Machine late = world.machines.get(2);
            late.start();
            assertThat(world.runUntil(() -> rows(late) == ROWS, Duration.ofSeconds(3)))
                    .isTrue();
        } finally {
            world.close();
        }
    }

    /** The seeds decide which member the new node meets first. */
    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void joinsBySnapshotOfHealthyMember(int seed) {
        World world = newWorld(seed);
        try {
            Machine stalled = world.machines.get(0);
            Machine healthy = world.machines.get(1);
            Machine joining = world.machines.get(2);
            stalled.start();
            fill(world, healthy);
            stalled.stallDisk();
            world.write(healthy, "UPDATE account SET owner = 'y'");
            world.run(Duration.ofSeconds(30));
            joining.start();

            assertJoins(world, joining, 3);
            assertThat(joining.process().node().status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
            assertThat(joining.process().node().query("SELECT id FROM account WHERE owner = 'y'"))
                    .hasSize(ROWS);
        } finally {
            world.close();
        }
    }

    private World newWorld(int seed) {
        Settings settings = new Settings(
                3,
                1,
                Duration.ZERO,
                Duration.ZERO,
                NEVER,
                Duration.ofSeconds(1),
                NEVER,
                Long.MAX_VALUE - 1,
                256 << 10,
                0,
                CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
                0);
        return new World(seed, settings, directory, PlantedBug.NONE, null);
    }

    private static void fill(World world, Machine machine) {
        machine.start();
        world.run(Duration.ofSeconds(6));
        for (int id = 0; id < ROWS; id++) {
            world.write(machine, "INSERT INTO account (id, owner, note) VALUES (" + id + ", 'x', zeroblob(10000))");
        }
        world.run(Duration.ofSeconds(5));
    }

    private static int rows(Machine machine) {
        return machine.process().node().query("SELECT id FROM account").size();
    }

    private static void assertJoins(World world, Machine machine, int seconds) {
        assertThat(world.runUntil(() -> machine.process().node().syncState().synced(), Duration.ofSeconds(seconds)))
                .as(() -> machine.process().node().syncState().reason())
                .isTrue();
        assertThat(rows(machine)).isEqualTo(ROWS);
    }
}
