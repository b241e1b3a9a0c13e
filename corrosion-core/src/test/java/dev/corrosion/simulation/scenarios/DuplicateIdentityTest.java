package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.build.DiskClone;
import dev.corrosion.build.Seeds;
import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Two machines run copies of one database that the check at the start cannot tell apart, as with cloned disks (V9). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
@NullUnmarked
class DuplicateIdentityTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";
    private static final Duration SETTLE = Duration.ofSeconds(3);

    private final Path directory;
    private final Set<String> acknowledged = new TreeSet<>();
    private World world;
    private Machine original;
    private Machine copy;
    private ActorId shared;
    private int keys;

    DuplicateIdentityTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @AfterEach
    void close() {
        world.close();
    }

    static LongStream seeds() {
        return Seeds.many("identity", 10, 100);
    }

    @Tag("nightly")
    @ParameterizedTest
    @MethodSource("seeds")
    void copiesThatWriteAtTheSameTimeLoseNothing(long seed) throws IOException {
        Random random = new Random(seed);
        cloneMember(seed, 4);
        // Each has a peer of its own, so that third nodes have different content under one number.
        world.separate(List.of(machine(0), original));
        original.start();
        world.run(Duration.ofMillis(random.nextInt(3) * 700L));
        startCopy();
        int healed = random.nextInt(40);
        for (int i = 0; i < 60; i++) {
            if (i == healed) {
                world.links.heal();
            }
            insert(world.machines.get(random.nextInt(4)));
            world.run(Duration.ofMillis(random.nextInt(400)));
        }

        assertResolved();
    }

    @Test
    void updatesAndDeletionsWithTheSameNumbersReachAllNodes() throws IOException {
        cloneMember(1, 4);
        write(machine(0), "INSERT INTO t VALUES ('a', 0), ('b', 0), ('c', 0), ('d', 0), ('both', 0)");
        world.separate(List.of(machine(0), original));
        original.start();
        startCopy();
        world.run(SETTLE);
        write(original, "UPDATE t SET v = 1 WHERE k IN ('a', 'both')");
        write(copy, "UPDATE t SET v = 2 WHERE k IN ('b', 'both')");
        write(original, "DELETE FROM t WHERE k = 'c'");
        write(copy, "DELETE FROM t WHERE k = 'd'");
        acknowledged.addAll(List.of("[a, 1]", "[b, 2]", "[both, 2]"));

        assertResolved();
    }

    /** The original writes three versions and stops. The copy then starts without reaching any member. */
    private void startCopyAloneAfterTheOriginal() throws IOException {
        cloneMember(1, 3);
        original.start();
        world.run(SETTLE);
        insert(original, 3);
        stop(original);
        world.cutOff(copy);
        startCopy();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void copyThatRunsAfterTheOtherLosesNothing(int versions) throws IOException {
        startCopyAloneAfterTheOriginal();
        insert(copy, versions);
        stop(copy);
        startCopy();

        assertResolved();
    }

    /** Without that record, a restart would never declare the versions empty that only the copy has used. */
    @Test
    void previousIdentityStaysOnRecordAfterSnapshot() throws IOException {
        startCopyAloneAfterTheOriginal();
        insert(copy, 5);
        world.links.heal();
        assertThat(world.runUntil(
                        () -> copy.running() != null
                                && !copy.process().node().actorId().equals(shared),
                        Duration.ofMinutes(5)))
                .isTrue();
        world.run(Duration.ofMillis(100));
        copy.process().node().corrosion().operations().snapshot(Optional.empty());
        assertThat(world.runUntil(() -> copy.snapshotsInstalled() == 1, SETTLE)).isTrue();

        String previous = "SELECT actor FROM __corrosion_meta JOIN __corrosion_actor ON id = value"
                + " WHERE name = 'previous_actor'";
        assertThat(copy.process().node().query(previous)).singleElement().satisfies(row -> assertThat(row.values())
                .containsExactly(shared.bytes()));
        copy.crash(1);
        copy.start();
        assertSettles();
    }

    @Test
    void copiesThatKnowOnlyEachOtherLoseNothing() throws IOException {
        cloneMember(1, 2);
        original.seeds = List.of();
        original.start();
        insert(original, 2);
        world.cutOff(copy);
        startCopy();
        insert(copy, 2);

        assertResolved();
    }

    @Test
    void restartsKeepTheIdentity() throws IOException {
        cloneMember(1, 3);
        for (int i = 0; i < 14; i++) {
            if (i == 2) {
                world.cutOff(original);
            }
            original.crash(i % 2);
            original.skew = Duration.ofMinutes(i % 3 == 0 ? 1 : 0);
            original.start();
            world.run(Duration.ofSeconds(1));
        }

        assertSettles();
        assertThat(original.process().node().actorId()).isEqualTo(shared);
    }

    /** Leaves the last two machines stopped, with the same files. */
    private void cloneMember(long seed, int machines) throws IOException {
        world = new World(
                seed,
                ScriptedCluster.settings(machines, Duration.ofHours(1)),
                directory,
                PlantedBug.NONE,
                Boolean.getBoolean("simulation.trace") ? System.out::println : null);
        original = machine(machines - 2);
        copy = machine(machines - 1);
        for (Machine machine : world.machines) {
            machine.schema = SCHEMA;
            machine.seeds = List.of(
                    "127.0.0.1:" + machine(0).address.getPort(),
                    "127.0.0.1:" + machine(1).address.getPort());
            if (machine != copy) {
                machine.start();
            }
        }
        world.run(SETTLE);
        insert(original, 1);
        shared = original.process().node().actorId();
        stop(original);

        DiskClone.copy(original.file(), copy.file());
        new Operator(world).start();
    }

    private void startCopy() {
        copy.start();
        assertThat(copy.process().node().actorId()).isEqualTo(shared);
    }

    private Machine machine(int number) {
        return world.machines.get(number);
    }

    private void stop(Machine machine) {
        machine.leave();
        assertThat(world.runUntil(() -> machine.running() == null, SETTLE)).isTrue();
    }

    private void write(Machine machine, String statement) {
        world.write(machine, statement);
        world.run(Duration.ofSeconds(1));
    }

    private void insert(Machine machine, int rows) {
        for (int i = 0; i < rows; i++) {
            insert(machine);
            world.run(Duration.ofSeconds(1));
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a write that fails is not expected anywhere
    private void insert(Machine machine) {
        String key = "key" + keys++;
        machine.process()
                .node()
                .write(List.of(Statement.of("INSERT INTO t VALUES (?, 0)", key)))
                .thenRun(() -> acknowledged.add("[" + key + ", 0]"));
    }

    private void assertResolved() {
        world.links.heal();
        // Copies with equal ledgers are found by the periodic exchange of views, whose peer is chosen at random.
        world.runUntil(() -> !copy.process().node().actorId().equals(shared), Duration.ofMinutes(5));
        assertSettles();
        assertThat(copy.process().node().actorId()).isNotEqualTo(shared);
    }

    private void assertSettles() {
        world.links.heal();
        world.run(Duration.ofSeconds(40)); // no condition to wait for: the ledgers agree before a copy is found
        for (NodeRun run : world.running()) {
            assertThat(run.node().query("SELECT k, v FROM t"))
                    .as("%s", run.machine())
                    .map(row -> row.values().toString())
                    .containsExactlyInAnyOrderElementsOf(acknowledged);
            NodeStatus status = run.node().status();
            assertThat(status.problems()).isEmpty();
            assertThat(status.members())
                    .filteredOn(Member::isPresent)
                    .hasSize(world.running().size() - 1);
            assertThat(status.versions())
                    .isEqualTo(machine(0).process().node().status().versions())
                    .allSatisfy((actor, versions) -> assertThat(versions.gaps()).isEmpty());
        }
        new SameClocks().check(world);
    }
}
