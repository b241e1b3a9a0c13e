package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeActivity;
import dev.corrosion.build.Seeds;
import dev.corrosion.schema.EarlierDeclarations;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that start with an empty disk are never available without the rows of their cluster. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RolloutTest {

    private static final String SCHEMA = "CREATE TABLE t (k INTEGER PRIMARY KEY, v);";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int ROWS = 60;

    private final Path directory;
    private World world;

    RolloutTest(@TempDir Path directory) {
        this.directory = directory;
        this.world = world(0, false);
    }

    private World world(long seed, boolean snapshots) {
        Settings settings = new Settings(
                4,
                1,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ofDays(1),
                Duration.ofSeconds(5),
                Duration.ofHours(1),
                snapshots ? 10 : Long.MAX_VALUE - 1,
                Long.MAX_VALUE,
                0,
                CorrosionOptions.LEAST_MAX_BYTES_PER_SECOND,
                0);
        World created = new World(seed, settings, directory.resolve("seed" + seed), PlantedBug.NONE, null);
        for (Machine machine : created.machines) {
            machine.schema = SCHEMA;
            machine.seeds = created.machines.stream()
                    .map(other -> "127.0.0.1:" + other.address.getPort())
                    .toList();
        }
        return created;
    }

    @AfterEach
    void close() {
        world.close();
    }

    static LongStream seeds() {
        return Seeds.range("rollout", 2, 4);
    }

    @Test
    void replacedNodesAreAvailableWithAllRowsOnly() {
        replacedNodesAreAvailableWithAllRowsOnly(1);
    }

    /** Replaces up to three of four nodes at once, and disturbs them while they copy. */
    @Tag("long")
    @ParameterizedTest
    @MethodSource("seeds")
    void replacedNodesAreAvailableWithAllRowsOnly(long seed) {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        world.close();
        world = world(seed, seed % 2 == 0);
        world.machines.forEach(machine -> machine.waitForSync = TIMEOUT);
        fill(world.machines);
        for (int round = 0; round < 3; round++) {
            List<Machine> order = new ArrayList<>(world.machines);
            Collections.shuffle(order, random);
            List<Machine> replaced = order.subList(0, 1 + random.nextInt(3));
            for (Machine machine : replaced) {
                machine.crash(1);
                machine.wipe();
            }
            if (random.nextBoolean()) {
                world.cutOff(order.get(3));
            }
            replaced.forEach(Machine::start);
            for (int step = 0; step < 3; step++) {
                watch(Duration.ofMillis(random.nextInt(2500)));
                Machine chosen = order.get(random.nextInt(order.size()));
                switch (random.nextInt(3)) {
                    case 0 -> world.links.heal();
                    case 1 -> world.cutOff(chosen);
                    default -> {
                        chosen.crash(1);
                        chosen.start();
                    }
                }
            }
            world.links.heal();
            assertThat(watch(Duration.ofMinutes(3))).as("all are available").isTrue();
        }
    }

    @Test
    void newNodesBeginClusterBeforeTheirTimeout() {
        world.machines.forEach(machine -> machine.waitForSync = TIMEOUT);
        world.machines.forEach(Machine::start);
        world.run(Duration.ofSeconds(12));
        assertThat(world.machines).allMatch(machine -> sync(machine).synced() && isAvailable(machine));
    }

    @Test
    void firstNodeWaitsBrieflyAndOnlyOnce() {
        Machine first = machine(0);
        first.start();
        world.run(Duration.ofSeconds(4));
        assertThat(sync(first).unavailable()).get().asString().contains("looking for a member", "127.0.0.1");
        world.run(Duration.ofSeconds(2));
        assertThat(isAvailable(first)).isTrue();
        assertThat(sync(first).synced()).isFalse();
        first.crash(1);
        first.start();
        assertThat(isAvailable(first)).isTrue();
    }

    @Test
    void timeoutDoesNotEndCopying() {
        fill(List.of(machine(0)));
        machine(1).waitForSync = Duration.ofMillis(200);
        machine(1).start();
        assertThat(watch(Duration.ofSeconds(1))).isFalse();
        assertThat(sync(machine(1)).unavailable()).get().asString().contains("are left");
        assertThat(watch(TIMEOUT)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatLosesItsSourceGivesUpUnlessToldToWait(boolean told) {
        fill(List.of(machine(0)));
        machine(1).waitForSync = told ? TIMEOUT : null;
        machine(1).start();
        assertThat(watch(Duration.ofSeconds(1))).isFalse();
        machine(0).crash(1);
        assertThat(watch(TIMEOUT)).isFalse();
        world.run(Duration.ofMinutes(2));
        assertThat(isAvailable(machine(1))).isEqualTo(!told);

        machine(1).crash(1);
        machine(1).start();
        machine(0).start();
        assertThat(watch(TIMEOUT)).isTrue();
    }

    @Test
    void versionsThatDoNotFitDoNotKeepNodeUnavailable() {
        fill(List.of(machine(0), machine(2)));
        machine(2).crash(1);
        machine(1).schema = "CREATE TABLE t (k INTEGER, j INTEGER, v, PRIMARY KEY (k, j));";
        machine(0).crash(1);
        EarlierDeclarations.add(machine(0).file(), "", machine(1).schema);
        machine(0).start();
        machine(1).waitForSync = TIMEOUT;
        machine(1).start();
        assertThat(world.runUntil(() -> isAvailable(machine(1)), Duration.ofMinutes(1)))
                .isTrue();
        assertThat(machine(1).process().node().status().warnings()).isNotEmpty();
    }

    @Test
    void nodeThatGaveUpIsUnavailableAgainDuringItsFirstSnapshot() {
        world.close();
        world = world(1, true);
        fill(List.of(machine(0)));
        world.cutOff(machine(1));
        machine(1).start();
        world.run(Duration.ofSeconds(6));
        assertThat(isAvailable(machine(1))).isTrue();
        world.links.heal();
        assertThat(world.runUntil(
                        () -> sync(machine(1)).unavailable().orElse("").contains("% of a snapshot"),
                        Duration.ofMinutes(1)))
                .isTrue();
        assertThat(watch(TIMEOUT)).isTrue();
    }

    @Test
    void memberThatInstallsSnapshotOfJoiningNodeIsAvailableAfterRestart() {
        Machine member = machine(0);
        fill(List.of(member));
        machine(1).start();
        assertThat(watch(Duration.ofSeconds(1))).isFalse();
        member.process().node().corrosion().operations().snapshot(Optional.empty());
        assertThat(world.runUntil(() -> member.snapshotsInstalled() == 1, TIMEOUT))
                .isTrue();

        machine(1).crash(1);
        member.crash(1);
        member.start();

        assertThat(watch(Duration.ofSeconds(1))).isTrue();
    }

    @Test
    void nodeWhoseDiskWasFullAtTheEndOfItsCopyIsAvailableAfterRestart() {
        Machine joining = machine(1);
        fill(List.of(machine(0)));
        joining.start();
        assertThat(world.runUntil(
                        () -> joining.process().node().query("SELECT k FROM t").size() == ROWS, TIMEOUT))
                .isTrue();
        joining.diskFull = true;
        world.run(Duration.ofSeconds(3));
        joining.diskFull = false;
        world.run(TIMEOUT);

        machine(0).crash(1);
        joining.crash(1);
        joining.start();

        assertThat(isAvailable(joining)).isTrue();
    }

    /** A node without seed nodes has no mark of an unfinished first copy, even if it has only a part of the rows. */
    @Test
    void newNodeThatInstallsPartialSnapshotStillWaitsAfterRestart() {
        Machine partial = machine(1);
        Machine joining = machine(2);
        partial.seeds = List.of();
        fill(List.of(machine(0)));
        machine(0).crash(1);
        machine(0).start(); // with its seed nodes, so that it finds the other
        world.separate(machine(0), joining);
        partial.start();
        assertThat(world.runUntil(
                        () -> !partial.process().node().query("SELECT k FROM t").isEmpty(), Duration.ofMinutes(1)))
                .isTrue();
        joining.start();
        world.run(Duration.ofMillis(50));
        machine(0).crash(1);
        joining.process().node().corrosion().operations().snapshot(Optional.empty());
        assertThat(world.runUntil(() -> joining.snapshotsInstalled() == 1, TIMEOUT))
                .isTrue();
        assertThat(isAvailable(joining)).isFalse();

        joining.crash(1);
        joining.start();

        assertThat(isAvailable(joining)).isFalse();
    }

    /** The member with the data is the last seed node to appear, and one gossip message also has news of another member. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    void newNodeThatHearsOfTwoMembersAtOnceDoesNotBeginCluster(long seed) {
        world.close();
        world = world(seed, false);
        Machine withData = machine(0);
        Machine listening = machine(2);
        Machine other = machine(3);
        world.machines.forEach(machine -> machine.waitForSync = TIMEOUT);
        fill(List.of(withData));
        withData.crash(1);
        world.machines.subList(1, 4).forEach(Machine::start);
        assertThat(watch(Duration.ofMillis(3100))).isFalse();

        world.separate(listening, withData);
        world.separate(listening, other);
        // The first news is gossiped at once, and the next two wait for the same message. Its recipients are random.
        for (Machine machine : seed % 2 == 0 ? List.of(other, withData, other) : List.of(other, other, withData)) {
            machine.crash(1);
            machine.start();
            world.run(Duration.ofMillis(2));
        }
        assertThat(watch(Duration.ofSeconds(1))).isFalse();
        world.links.heal();

        assertThat(watch(Duration.ofMinutes(3))).isTrue();
    }

    /** Starts nodes, and gives them rows that take more than two seconds to copy. */
    private void fill(List<Machine> machines) {
        List<String> seeds = machines.get(0).seeds;
        machines.get(0).seeds = List.of(); // the other seed nodes do not all run
        machines.forEach(Machine::start);
        machines.get(0).seeds = seeds;
        world.run(Duration.ofSeconds(6));
        Random random = new Random(1);
        byte[] value = new byte[20_000];
        for (int i = 0; i < ROWS; i++) {
            random.nextBytes(value);
            world.write(
                    machines.get(0),
                    "INSERT INTO t VALUES (" + i + ", x'" + HexFormat.of().formatHex(value) + "')");
        }
        world.run(TIMEOUT);
        // The burst exceeds the bandwidth, so some rows wait for a comparison with a random peer.
        assertThat(world.runUntil(
                        () -> machines.stream()
                                .allMatch(machine -> machine.process()
                                                .node()
                                                .query("SELECT k FROM t")
                                                .size()
                                        == ROWS),
                        Scenario.CONVERGENCE))
                .as("all nodes have the rows before any is replaced")
                .isTrue();
    }

    /** Runs until all nodes are available, and checks the rows of each in the step in which it becomes so. */
    private boolean watch(Duration limit) {
        Set<NodeRun> checked = new HashSet<>();
        return world.runUntil(
                () -> {
                    for (NodeRun process : world.running()) {
                        if (isAvailable(process.machine()) && checked.add(process)) {
                            assertThat(process.node().query("SELECT k FROM t"))
                                    .as("rows of %s", process.machine())
                                    .hasSize(ROWS);
                        }
                    }
                    return checked.size() == world.running().size();
                },
                limit);
    }

    private Machine machine(int number) {
        return world.machines.get(number);
    }

    private static NodeActivity.Sync sync(Machine machine) {
        return machine.process().node().status().activity().sync();
    }

    private static boolean isAvailable(Machine machine) {
        return machine.process().node().unavailable().isEmpty();
    }
}
