package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What becomes of the writes of a node that was cut off while the others collected tombstones. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LongAbsenceTest {

    private static final String NONE = "CREATE TABLE t (k TEXT PRIMARY KEY);";
    private static final String ONE = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";
    private static final String TWO = "CREATE TABLE t (k TEXT PRIMARY KEY, v, w);";

    private final ScriptedCluster cluster;
    private final Machine away;

    LongAbsenceTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        away = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"1, false", "1, true", "2, false", "2, true", "40, false"})
    void updatedRowsStayDeletedAndNewOnesSurvive(int columns, boolean withFloor) {
        List<String> names = IntStream.range(0, columns).mapToObj(i -> "v" + i).toList();
        startAll("CREATE TABLE t (k TEXT PRIMARY KEY, " + String.join(", ", names) + ");");
        if (withFloor) {
            cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('early')", "DELETE FROM t");
            cluster.passRetention();
        }
        cluster.write(away, "INSERT INTO t (k) VALUES ('gone, own')");
        cutOffAndDelete();
        String updateAll = "UPDATE t SET "
                + names.stream().map(name -> name + " = coalesce(v0, 0) + 1").collect(Collectors.joining(", "));
        cluster.write(away, "INSERT INTO t (k) VALUES ('new')", updateAll, updateAll);

        comeBack();

        cluster.assertEverywhere("SELECT k, v0 FROM t", "[kept, 2]", "[new, 2]");
        assertThat(away.process().node().status().counters()).containsEntry("corrosion.snapshots.rows.left.out", 2L);
    }

    @ParameterizedTest
    @ValueSource(strings = {NONE, ONE, TWO})
    void rowsThatWereMovedOrInsertedAgainSurvive(String schema) {
        startAll(schema);
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('gone, again')");
        cutOffAndDelete();
        cluster.write(
                away,
                "UPDATE t SET k = 'moved' WHERE k = 'kept'",
                "INSERT OR REPLACE INTO t (k) VALUES ('gone, again'), ('new'), ('brief')",
                "DELETE FROM t WHERE k = 'brief'");

        comeBack();

        cluster.assertEverywhere("SELECT k FROM t", "[moved]", "[gone, again]", "[new]");
    }

    @ParameterizedTest
    @ValueSource(strings = {NONE, ONE})
    void firstWriteToNewColumnDoesNotBringRowBack(String before) {
        startAll(before);
        cutOffAndDelete();
        startAll(TWO);
        cluster.write(away, "UPDATE t SET v = 1, w = 1");

        comeBack();

        cluster.assertEverywhere("SELECT k, v, w FROM t", "[kept, 1, 1]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowsOfTheOnlyWriterSoFarStayDeleted(boolean restarts) {
        startAll(TWO);
        cluster.write(away, "INSERT INTO t (k) VALUES ('gone'), ('kept')");
        cluster.healAndAgree();
        cluster.world.cutOff(away);
        cluster.write(cluster.a, "DELETE FROM t WHERE k = 'gone'");
        if (restarts) {
            cluster.start(TWO, away);
        }

        comeBack();

        cluster.assertEverywhere("SELECT k FROM t", "[kept]");
    }

    @Test
    void triggersOfTheApplicationDoNotFireAgain() {
        startAll(ONE + "CREATE TABLE log (n INTEGER PRIMARY KEY, k TEXT);"
                + "CREATE TRIGGER logged AFTER INSERT ON t BEGIN INSERT INTO log (k) VALUES (NEW.k); END;");
        cutOffAndDelete();
        cluster.write(away, "INSERT INTO t (k) VALUES ('new')");

        comeBack();

        cluster.assertEverywhere("SELECT k FROM log", "[gone]", "[kept]", "[new]");
    }

    @Test
    void writesOfReleaseThatWasRolledBackSurvive() {
        String second = TWO + "CREATE TABLE added (k TEXT PRIMARY KEY, v);";
        startAll(ONE);
        cutOffAndDelete();
        cluster.start(second, away);
        cluster.write(
                away,
                "UPDATE t SET w = 1",
                "INSERT INTO t VALUES ('new', 2, 3)",
                "INSERT INTO added VALUES ('new', 4)");
        away.allowDestructive = true;
        cluster.start(ONE, away);

        comeBack();
        startAll(second);

        cluster.assertEverywhere("SELECT k, v, w FROM t", "[kept, null, 1]", "[new, 2, 3]");
        cluster.assertEverywhere("SELECT k, v FROM added", "[new, 4]");
    }

    @Test
    void newRowSurvivesTwoSnapshotsBeforeItIsSent() {
        startAll(ONE + "CREATE TABLE other (k TEXT PRIMARY KEY, v);");
        cutOffAndDelete();
        cluster.write(away, "INSERT INTO other VALUES ('new', 1)", "UPDATE other SET v = 2");
        cluster.passRetention();
        cluster.world.links.heal();
        assertThat(cluster.world.runUntil(
                        () -> away.process().node().query("SELECT k FROM t").size() == 1, Scenario.CONVERGENCE))
                .isTrue();
        cluster.world.cutOff(away);
        cluster.write(cluster.a, "INSERT INTO other VALUES ('brief', 1)", "DELETE FROM other");

        comeBack();

        cluster.assertEverywhere("SELECT k, v FROM other", "[new, 2]");
    }

    /**
     * No cell is left of the insert.
     *
     * @param early the columns that the inserting node updates before the other has the row
     */
    @ParameterizedTest
    @CsvSource({"'', true", "'', false", "v, true", "v, false", "w, true", "w, false"})
    void newRowSurvivesUpdatesByTwoAbsentNodes(String early, boolean inserterReturnsFirst) {
        World world = cluster.world;
        Machine inserter = cluster.b;
        cluster.start(TWO, cluster.a, inserter, away, world.add(), world.add());
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('gone'), ('kept')");
        world.cutOff(inserter);
        world.cutOff(away);
        cluster.write(cluster.a, "DELETE FROM t WHERE k = 'gone'");
        cluster.write(inserter, "INSERT INTO t VALUES ('new', 0, 0)");
        if (!early.isEmpty()) {
            cluster.write(inserter, "UPDATE t SET " + early + " = 1");
        }
        world.links.heal();
        cluster.world.separate(List.of(inserter, away));
        assertThat(world.runUntil(
                        () -> away.process().node().query("SELECT k FROM t").size() == 3, Scenario.CONVERGENCE))
                .isTrue();
        cluster.write(inserter, "UPDATE t SET v = 1");
        cluster.write(away, "UPDATE t SET w = 1");
        cluster.passRetention();

        world.links.heal();
        world.cutOff(inserterReturnsFirst ? away : inserter);
        world.run(Duration.ofSeconds(40));
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k, v, w FROM t", "[kept, 1, 1]", "[new, 1, 1]");
    }

    @Test
    void problemOfSeparationEndsWhenTheOtherNodesAreGone() {
        World world = cluster.world;
        List<Machine> otherPart = List.of(away, world.add());
        cluster.start(ONE, world.machines.toArray(Machine[]::new));
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('here'), ('there')");
        world.separate(otherPart);
        cluster.write(cluster.a, "DELETE FROM t WHERE k = 'here'");
        cluster.write(away, "DELETE FROM t WHERE k = 'there'");
        cluster.passRetention();
        cluster.start(ONE, world.machines.toArray(Machine[]::new)); // each part is a majority again
        cluster.passRetention();
        world.links.heal();
        away.process().node().corrosion().operations().rejoin();
        assertThat(world.runUntil(
                        () -> world.machines.stream().anyMatch(LongAbsenceTest::reportsSeparation),
                        Scenario.CONVERGENCE))
                .isTrue();
        Machine reporting = world.machines.stream()
                .filter(LongAbsenceTest::reportsSeparation)
                .findFirst()
                .orElseThrow();

        world.machines.stream().filter(machine -> machine != reporting).forEach(machine -> machine.crash(1));

        assertThat(world.runUntil(() -> !reportsSeparation(reporting), Duration.ofSeconds(30)))
                .isTrue();
    }

    private static boolean reportsSeparation(Machine machine) {
        return machine.process().node().status().problems().toString().contains("were separated for longer");
    }

    /** The second copy lacks the row that the first node has brought, and has a higher floor. */
    @ParameterizedTest
    @CsvSource({
        "UPDATE t SET v = 1, false, 1",
        "UPDATE t SET v = 1, true, 1",
        "DELETE FROM t, false,",
        "DELETE FROM t, true,"
    })
    void writeBetweenTwoSnapshotsStays(String write, boolean byFirst, @Nullable Long value) {
        World world = cluster.world;
        Machine first = cluster.b;
        cluster.start(ONE, cluster.a, first, away, world.add(), world.add());
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('gone')");
        cluster.world.separate(List.of(first, away));
        cluster.write(cluster.a, "DELETE FROM t");
        cluster.write(first, "INSERT INTO t VALUES ('new', 0)");
        cluster.passRetention();

        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('brief')", "DELETE FROM t");
        world.links.heal();
        world.cutOff(away);
        first.process().node().corrosion().operations().rejoin();
        assertThat(world.runUntil(
                        () -> first.process()
                                .node()
                                .query("SELECT 1 FROM t WHERE k = 'gone'")
                                .isEmpty(),
                        Scenario.CONVERGENCE))
                .isTrue();
        world.cutOff(first);
        cluster.write(byFirst ? first : away, write + " WHERE k = 'new'");
        cluster.passRetention();
        world.links.heal();
        world.cutOff(first);
        assertThat(world.runUntil(() -> snapshots(away) > 0, Scenario.CONVERGENCE))
                .isTrue();
        cluster.healAndAgree();

        cluster.assertEverywhere(
                "SELECT v FROM t",
                Stream.ofNullable(value).map(v -> "[" + v + "]").toArray(String[]::new));
        assertNothingLeftOut();
    }

    /** The parts merge in either direction, depending on which has the smaller horizon. */
    @ParameterizedTest
    @CsvSource({"1, 4", "4, 1"})
    void changesToACopyOfANodeThatJoinedLaterSurvive(int clusterRounds, int copyRounds) throws IOException {
        World world = cluster.world;
        Machine a = cluster.a;
        Machine b = cluster.b;
        Machine c = cluster.c;
        world.machines.forEach(machine -> machine.seeds = List.of());
        cluster.start(ONE, a);
        cluster.write(a, "INSERT INTO t VALUES ('updated', 1), ('deleted', 1), ('kept', 1)");
        cluster.stop(a);
        Files.createDirectories(c.file().getParent());
        Files.copy(a.file(), c.file());
        cluster.start(ONE, b);
        collect(b, clusterRounds);
        a.seeds = List.of("127.0.0.1:" + b.address.getPort());
        cluster.start(ONE, a);
        assertThat(world.runUntil(
                        () -> !b.process().node().query("SELECT 1 FROM t").isEmpty(), Scenario.CONVERGENCE))
                .isTrue();
        cluster.stop(a);
        cluster.stop(b);
        cluster.start(ONE, c);
        cluster.write(c, "UPDATE t SET v = 2 WHERE k = 'updated'", "DELETE FROM t WHERE k = 'deleted'");
        collect(c, copyRounds);
        collect(c, copyRounds);

        b.seeds = List.of("127.0.0.1:" + c.address.getPort());
        cluster.start(ONE, b, a);

        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT k, v FROM t", "[updated, 2]", "[kept, 1]");
        new SameClocks().check(world);
    }

    @Test
    void newRowKeepsItsCausalLength() {
        World world = cluster.world;
        Machine mate = cluster.b;
        cluster.start(ONE, cluster.a, mate, away, world.add(), world.add());
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('gone')");
        cluster.world.separate(List.of(mate, away));
        cluster.write(cluster.a, "DELETE FROM t");
        cluster.write(away, "INSERT INTO t VALUES ('new', 0)");
        cluster.passRetention();

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT DISTINCT cl FROM corrosion_changes WHERE cl % 2 = 1", "[1]");
    }

    private void collect(Machine machine, int deletions) {
        for (int i = 0; i < deletions; i++) {
            cluster.world.write(machine, "INSERT INTO t VALUES ('brief" + i + "', 0)", "DELETE FROM t WHERE v = 0");
        }
        cluster.passRetention();
    }

    private static long snapshots(Machine machine) {
        return machine.process().node().status().counters().getOrDefault("corrosion.snapshots.installed", 0L);
    }

    private void assertNothingLeftOut() {
        assertThat(cluster.world.running())
                .flatMap(process -> process.node().status().warnings())
                .noneMatch(warning -> warning.contains("left out"));
    }

    @Test
    void rowsThatTheirOwnerWritesAgainAreNotSaved() {
        startAll("-- corrosion:rewritten t\n" + ONE);
        cutOffAndDelete();
        cluster.write(away, "UPDATE t SET v = 1");

        comeBack();

        cluster.assertEverywhere("SELECT k, v FROM t", "[kept, 1]");
        assertNothingLeftOut();
    }

    /** Broadcasts carry a version as it was written: through the relays of a large cluster, or late from a slow disk. */
    @ParameterizedTest
    @CsvSource({"20, 2", "3, 3000"})
    void broadcastsOfReturningNodeBringNoRowBack(int nodes, int flushMillis) {
        World world = cluster.world;
        while (world.machines.size() < nodes) {
            world.add();
        }
        cluster.start(ONE, world.machines.toArray(Machine[]::new));
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('early')", "DELETE FROM t");
        cluster.passRetention();
        cutOffAndDelete();
        cluster.passRetention();
        away.flushTime = Duration.ofMillis(flushMillis);

        world.links.heal();
        for (int i = 0; i < 200; i++) {
            world.write(away, "UPDATE t SET v = " + i + " WHERE k = 'gone'");
            world.run(Duration.ofMillis(200));
        }
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k FROM t", "[kept]");
    }

    private void startAll(String schema) {
        cluster.start(schema, cluster.a, cluster.b, away);
    }

    private void cutOffAndDelete() {
        cluster.write(cluster.a, "INSERT INTO t (k) VALUES ('gone'), ('kept')");
        cluster.healAndAgree();
        cluster.world.cutOff(away);
        cluster.write(cluster.a, "DELETE FROM t WHERE k LIKE 'gone%'");
    }

    private void comeBack() {
        cluster.passRetention();
        assertThat(cluster.tombstones(cluster.a) + cluster.tombstones(cluster.b))
                .isZero();
        cluster.healAndAgree();
    }
}
