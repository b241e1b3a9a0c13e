package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.BackupChecksum;
import dev.corrosion.internal.FileMode;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.SnapshotPending;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Several nodes meet a node that has collected tombstones without them (G5). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ReturningClusterTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";
    private static final String ALL = "SELECT k, v FROM t";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    ReturningClusterTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory, Duration.ofSeconds(10));
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void rowsOfEveryAuthorSurviveTheReturnOfAnOldNode(boolean authorIsReplaced, boolean fromBackup) throws Exception {
        scaleToZeroAndStartTwoEmpty();
        cluster.write(b, "INSERT INTO t VALUES ('new', 1), ('updated', 1), ('deleted', 1)");
        cluster.write(c, "UPDATE t SET v = 2 WHERE k = 'updated'", "DELETE FROM t WHERE k = 'deleted'");
        if (authorIsReplaced) {
            replace(b);
        }
        if (fromBackup) {
            Files.delete(a.file().resolveSibling("corrosion.db.actor"));
        }

        cluster.start(SCHEMA, a);

        assertSettlesWith("[old, 0]", "[new, 1]", "[updated, 2]");
        assertThat(saved()).isEmpty();
    }

    /** The parts merge in either direction, depending on which has the smaller horizon. */
    @ParameterizedTest
    @CsvSource({"1, 4", "4, 1"})
    void rowThatAnOldCopyHasBroughtToNewClusterStaysDeleted(int oldDeletions, int newDeletions) {
        a.seeds = List.of();
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO t VALUES ('deleted', 1), ('kept', 1)");
        cluster.stop(b);
        cluster.write(a, "DELETE FROM t WHERE k = 'deleted'");
        collect(a, oldDeletions);
        cluster.stop(a);
        c.seeds = List.of();
        cluster.start(SCHEMA, c);
        collect(c, newDeletions);
        a.seeds = List.of("127.0.0.1:" + c.address.getPort());
        b.seeds = a.seeds;
        cluster.start(SCHEMA, b);
        assertThat(world.runUntil(() -> has(c, "deleted"), Scenario.CONVERGENCE))
                .isTrue();

        cluster.start(SCHEMA, a);

        assertSettlesWith("[kept, 1]");
    }

    private void collect(Machine machine, int deletions) {
        for (int i = 0; i < deletions; i++) {
            world.write(machine, "INSERT INTO t VALUES ('brief" + i + "', 0)", "DELETE FROM t WHERE v = 0");
        }
        cluster.passRetention();
    }

    @Test
    void rowsInColumnsAndTablesThatTheLastHolderDoesNotDeclareSurvive() {
        String wider = "CREATE TABLE t (k TEXT PRIMARY KEY, v, w); CREATE TABLE added (k TEXT PRIMARY KEY, v);";
        scaleToZeroAndStartTwoEmpty();
        cluster.start(wider, b);
        cluster.write(b, "INSERT INTO t VALUES ('new', 1, 2)", "INSERT INTO added VALUES ('new', 3)");
        replace(b);

        cluster.start(SCHEMA, a);
        cluster.healAndAgree();
        cluster.start(wider, a, b, c);

        cluster.assertEverywhere("SELECT k, v, w FROM t", "[old, 0, null]", "[new, 1, 2]");
        cluster.assertEverywhere("SELECT k, v FROM added", "[new, 3]");
    }

    @Test
    void rowsThatTheLastHolderHidesSurvive() {
        scaleToZeroAndStartTwoEmpty();
        cluster.start("CREATE TABLE t (k TEXT PRIMARY KEY, v CHECK (v < 5));", c);
        cluster.write(b, "INSERT INTO t VALUES ('hidden', 7)");
        assertThat(has(c, "hidden")).isFalse();
        cluster.stop(b);
        b.wipe();

        cluster.start(SCHEMA, a);
        assertThat(world.runUntil(() -> has(a, "hidden"), Scenario.CONVERGENCE)).isTrue();
        cluster.start(SCHEMA, b, c);

        assertSettlesWith("[old, 0]", "[hidden, 7]");
    }

    @Test
    void newNodeThatHasOnlyTheHorizonMakesNoDeletedRowReturn() {
        giveNewNodeOnlyTheHorizon();
        world.links.heal();
        world.separate(a, b);
        world.separate(a, c);
        world.run(Duration.ofSeconds(30));
        assertThat(has(b, "old")).isFalse();
        assertThat(c.process().node().status().problems()).isEmpty();

        assertSettlesWith("[old, 0]");
    }

    /** The last holder has fetched what was left of the versions, so the stamps of its rows name updates. */
    @Test
    void oldNodeSuppliesTheRowsWhenTheSourceOfNewNodeIsLostForGood() {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('below the horizon', 0)");
        giveNewNodeOnlyTheHorizon();
        a.crash(1);
        world.links.heal();

        assertThat(world.runUntil(() -> has(b, "old"), Duration.ofMinutes(5))).isTrue();
        assertThat(c.process().node().status().problems()).isEmpty();
    }

    @Test
    void nodeWhoseSourceWasLostLongAgoGivesASnapshotAtOnce() {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('below the horizon', 0)");
        giveNewNodeOnlyTheHorizon();
        a.crash(1);
        world.run(Duration.ofMinutes(2));
        List<Message> answers = new ArrayList<>();
        world.watch(new Invariant() {
            @Override
            public void delivered(Delivery delivery) {
                answers.add(Wire.decode(delivery.payload()));
            }
        });
        world.links.heal();
        world.run(Duration.ofSeconds(60));

        assertThat(answers).filteredOn(SnapshotPending.class::isInstance).hasSizeBetween(1, 10);
    }

    @Test
    void cellThatWasWrittenOnceTellsTheInsertUnlessItFollowsAnUpdate() throws Exception {
        String wider = "CREATE TABLE t (k TEXT PRIMARY KEY, v, w);";
        awayTogether();
        cluster.stop(c);
        cluster.start(wider, b);
        cluster.write(
                b,
                "INSERT INTO t VALUES ('new', 1, 1)",
                "UPDATE t SET v = 2 WHERE k = 'new'",
                "UPDATE t SET v = 5, w = 5 WHERE k = 'gone'");
        cluster.start(wider, c);
        assertThat(world.runUntil(() -> has(c, "new"), Scenario.CONVERGENCE)).isTrue();
        cluster.stop(b);
        b.wipe();
        cluster.start(wider, a, b);

        assertSettlesWith("[old, 0]", "[new, 2]");
        assertThat(saved()).containsOnly("gone=5");
    }

    @Test
    void newRowSurvivesThatItsLastHolderHasFetchedAfterAllItsCellsWereOverwritten() throws Exception {
        awayTogether();
        cluster.stop(c);
        cluster.write(b, "INSERT INTO t VALUES ('new', 1)", "UPDATE t SET v = 2");
        cluster.start(SCHEMA, c);
        assertThat(world.runUntil(() -> has(c, "new"), Scenario.CONVERGENCE)).isTrue();
        cluster.stop(b);
        b.wipe();
        cluster.start(SCHEMA, b);

        assertSettlesWith("[old, 2]", "[new, 2]");
        assertThat(saved()).containsOnly("gone=2");
    }

    @Test
    void rowsOfFormerIdentitySurvive() throws IOException {
        awayTogether();
        cluster.stop(b);
        cluster.write(c, "INSERT INTO t VALUES ('new', 1)");
        cluster.stop(c);
        Files.delete(c.file().resolveSibling("corrosion.db.actor"));

        cluster.start(SCHEMA, b, c);

        assertSettlesWith("[old, 0]", "[new, 1]");
    }

    /** They have come to differ, and neither snapshot has what the other node brings. */
    @Test
    void nodesThatBringTheSameRowsAtTheSameTimeMergeThem() throws Exception {
        scaleToZeroAndStartTwoEmpty();
        shareRowsThenChangeThemOnC();
        world.links.heal();
        world.separate(b, c);

        cluster.start(SCHEMA, a);

        assertSettlesWith("[old, 0]", "[same, 9]", "[updated, 1]", "[replaced, 1]");
        assertThat(saved()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void secondNodeAddsItsChangesAndUndoesNoLaterOnes(boolean wereMembers) throws Exception {
        if (wereMembers) {
            awayTogether();
        } else {
            scaleToZeroAndStartTwoEmpty();
        }
        cluster.write(b, "INSERT INTO t VALUES ('updated later', 9), ('deleted later', 9)");
        shareRowsThenChangeThemOnC();
        world.links.heal();
        world.cutOff(c);
        cluster.start(SCHEMA, a);
        assertThat(world.runUntil(() -> has(a, "same"), Scenario.CONVERGENCE)).isTrue();
        cluster.write(a, "UPDATE t SET v = 2 WHERE k = 'updated later'", "DELETE FROM t WHERE k = 'deleted later'");

        assertSettlesWith("[old, 0]", "[same, 9]", "[updated, 1]", "[replaced, 1]", "[updated later, 2]");
        assertThat(saved()).isEmpty();
    }

    @Test
    void sameKeyOnBothSidesLosesNoValue() throws Exception {
        scaleToZeroAndStartTwoEmpty(
                "INSERT INTO t VALUES ('later life', 'a'), ('tombstone', 'a')", "DELETE FROM t WHERE k = 'tombstone'");
        cluster.write(b, "INSERT INTO t VALUES ('old', 'b'), ('gone', 'b'), ('later life', 'b'), ('tombstone', 'b')");
        replace(b);

        cluster.start(SCHEMA, a);

        // The later insert wins, and a tombstone that is not collected beats a row as it does without a snapshot.
        assertSettlesWith("[old, b]", "[gone, b]", "[later life, a]");
        assertThat(saved()).containsOnly("old=0", "later life=b", "tombstone=b");
    }

    @Test
    void rowOfTheSnapshotThatLosesToAnUnrelatedOneIsSaved() throws Exception {
        scaleToZeroAndStartTwoEmpty();
        cluster.write(b, "INSERT INTO t VALUES ('old', 7)");

        cluster.start(SCHEMA, a);

        assertSettlesWith("[old, 7]");
        assertThat(saved()).containsOnly("old=0");
    }

    @Test
    void newClusterThatHasCollectedTooMerges() throws Exception {
        scaleToZeroAndStartTwoEmpty();
        cluster.write(b, "INSERT INTO t VALUES ('new', 1), ('brief', 1)", "DELETE FROM t WHERE k = 'brief'");
        cluster.passRetention();
        assertThat(cluster.tombstones(b)).isZero();
        cluster.write(c, "INSERT INTO t VALUES ('newer', 2)");
        replace(b);

        cluster.start(SCHEMA, a);

        assertSettlesWith("[old, 0]", "[new, 1]", "[newer, 2]");
        assertThat(saved()).isEmpty();
    }

    @Test
    void partsThatHaveBothCollectedKeepTheDeletionsOfBoth() throws Exception {
        a.seeds = List.of();
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('kept', 0), ('by a', 0), ('by b', 0), ('a, b', 0), ('b, a', 0)");
        cluster.stop(a);
        world.separate(a, b);
        world.separate(a, c);
        cluster.write(
                b,
                "DELETE FROM t WHERE k IN ('by b', 'b, a')",
                "UPDATE t SET v = 1 WHERE k = 'a, b'",
                "INSERT INTO t VALUES ('of b', 1)");
        cluster.passRetention();
        cluster.start(SCHEMA, a);
        cluster.passRetention();
        cluster.start(SCHEMA, a);
        cluster.write(
                a,
                "DELETE FROM t WHERE k IN ('by a', 'a, b')",
                "UPDATE t SET v = 2 WHERE k = 'b, a'",
                "INSERT INTO t VALUES ('of a', 2)");
        cluster.passRetention();
        assertThat(cluster.tombstones(a) + cluster.tombstones(b)).isZero();
        a.seeds = null;
        world.links.heal();
        cluster.start(SCHEMA, a);

        assertSettlesWith("[kept, 0]", "[of a, 2]", "[of b, 1]");
        assertThat(saved()).containsOnly("a, b=1", "b, a=2");
    }

    @Test
    void deletionSurvivesWhileAnotherNodeOfItsPartMerges() {
        divideSoThatTwoNodesMergeFirst();
        world.links.heal();
        assertThat(world.runUntil(() -> has(b, "of a") || has(c, "of a"), Scenario.CONVERGENCE))
                .isTrue();

        // The other part takes some seconds to install the result.
        world.running().stream()
                .filter(process -> !has(process.machine(), "new"))
                .forEach(process -> process.occupyWriter(Duration.ofSeconds(5)));
        world.write(has(b, "of a") ? c : b, "DELETE FROM t WHERE k = 'new'");

        assertSettlesWith("[old, 0]", "[of a, 0]");
    }

    @Tag("long")
    @Test
    void nextNodeOfAPartMergesIfTheFirstCannot() {
        divideSoThatTwoNodesMergeFirst();
        boolean bIsFirst =
                b.process().node().actorId().compareTo(c.process().node().actorId()) < 0;
        world.links.heal();
        (bIsFirst ? b : c).process().occupyWriter(Duration.ofMinutes(1));

        assertThat(world.runUntil(() -> has(bIsFirst ? c : b, "of a") || has(a, "new"), Scenario.CONVERGENCE))
                .isTrue();

        assertThat(has(a, "new")).as("the other part has begun").isFalse();
        assertSettlesWith("[old, 0]", "[of a, 0]", "[new, 0]");
    }

    /** Both parts have collected tombstones, and that of b and c has the smaller horizon. */
    private void divideSoThatTwoNodesMergeFirst() {
        Machine d = world.add();
        a.seeds = List.of();
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('old', 0)");
        cluster.stop(a);
        world.cutOff(a);
        cluster.start(SCHEMA, a);
        cluster.passRetention();
        cluster.start(SCHEMA, a);
        world.links.heal();
        for (Machine machine : List.of(b, c)) {
            world.separate(a, machine);
            world.separate(d, machine);
        }
        cluster.start(SCHEMA, d);
        cluster.write(b, "INSERT INTO t VALUES ('new', 0)");
        cluster.write(a, "INSERT INTO t VALUES ('of a', 0)");
        for (Machine machine : List.of(a, d, b)) {
            cluster.write(machine, "INSERT INTO t VALUES ('" + machine + "', 0)", "DELETE FROM t WHERE k LIKE 'node%'");
        }
        cluster.passRetention();
        assertThat(cluster.tombstones(a) + cluster.tombstones(b)).isZero();
    }

    @Test
    void updateOfDeletedRowIsSavedAndReportedUntilTheFileIsDeleted() throws Exception {
        awayTogether();
        cluster.write(b, "UPDATE t SET v = 5 WHERE k = 'gone'");
        cluster.stop(b);
        b.wipe();
        cluster.start(SCHEMA, b);

        assertSettlesWith("[old, 0]");

        assertThat(saved()).containsOnly("gone=5");
        Path file = files(c).get(0);
        assertThat(FileMode.of(file)).isEqualTo(FileMode.PRIVATE);
        assertThat(BackupChecksum.matches(file)).isTrue();
        assertThat(c.process().node().status().counters()).containsEntry("corrosion.snapshots.rows.left.out", 1L);
        cluster.start(SCHEMA, c);
        assertThat(c.process().node().status().warnings())
                .anyMatch(warning -> warning.contains("corrosion restore " + file + " --table t "));
        Files.delete(file);
        assertThat(c.process().node().status().warnings()).noneMatch(warning -> warning.contains("left out"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nothingIsInstalledUntilTheRowsCanBeSaved(boolean tooManyFiles) throws Exception {
        awayTogether();
        cluster.stop(b);
        List<Path> obstacles = new ArrayList<>();
        if (tooManyFiles) {
            for (int i = 0; i < 100; i++) {
                obstacles.add(Files.createFile(c.file().resolveSibling("corrosion.db-left-out-" + i + ".db")));
            }
        } else {
            obstacles.add(Files.createDirectories(c.file().resolveSibling("corrosion.db-left-out-partial/full")));
        }
        cluster.start(SCHEMA, c);
        cluster.write(c, "UPDATE t SET v = 5 WHERE k = 'gone'");

        world.links.heal();
        world.run(Duration.ofSeconds(40));

        assertThat(has(c, "gone")).isTrue();
        assertThat(c.process().node().status().problems()).anyMatch(problem -> problem.contains("corrosion backup"));
        assertThatThrownBy(() -> world.write(c, "DELETE FROM t")).hasMessageContaining("refuses writes");

        for (Path obstacle : obstacles) {
            Files.delete(obstacle);
        }
        cluster.start(SCHEMA, b);
        cluster.healAndAgree();
        cluster.write(c, "INSERT INTO t VALUES ('new', 1)");

        assertSettlesWith("[old, 0]", "[new, 1]");
        assertThat(saved()).containsOnly("gone=5");
    }

    /** The disk is restored to the moment at which the file is written and the content is not yet replaced. */
    @Test
    void installationThatIsRepeatedAfterCrashSavesTheRowsOnce() throws Exception {
        awayTogether();
        cluster.stop(b);
        cluster.write(c, "UPDATE t SET v = 5 WHERE k = 'gone'", "INSERT INTO t VALUES ('new', 1)");
        cluster.stop(c);
        List<Machine.Backup> disk = new ArrayList<>(c.backUp());
        cluster.start(SCHEMA, c);
        world.links.heal();
        assertThat(world.runUntil(() -> !has(c, "gone"), Scenario.CONVERGENCE)).isTrue();
        c.crash(1);
        disk.add(new Machine.Backup(files(c).get(0), Files.readAllBytes(files(c).get(0))));
        c.restore(disk);

        cluster.start(SCHEMA, b, c);

        assertSettlesWith("[old, 0]", "[new, 1]");
        assertThat(saved()).containsExactly("gone=5");
    }

    /** A cluster of two writers has the row "old", and has collected the tombstone of "gone". Only a keeps its disk. */
    private void scaleToZeroAndStartTwoEmpty(String... lastStatements) {
        cluster.start(SCHEMA, a, b);
        cluster.write(b, "INSERT INTO t VALUES ('old', 0), ('gone', 0)");
        cluster.write(a, "DELETE FROM t WHERE k = 'gone'");
        cluster.passRetention();
        assertThat(cluster.tombstones(a)).isZero();
        cluster.write(a, lastStatements);
        cluster.stop(b);
        cluster.stop(a);
        b.wipe();
        world.run(Duration.ofSeconds(30));
        b.seeds = List.of(address(a), address(c));
        cluster.start(SCHEMA, b, c);
    }

    /** The same rows, but b and c still have "gone", and cannot reach a. */
    private void awayTogether() {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(b, "INSERT INTO t VALUES ('old', 0), ('gone', 0)");
        cluster.stop(b);
        cluster.stop(c);
        cluster.write(a, "DELETE FROM t WHERE k = 'gone'");
        cluster.passRetention();
        assertThat(cluster.tombstones(a)).isZero();
        world.separate(a, b);
        world.separate(a, c);
        cluster.start(SCHEMA, b, c);
    }

    /** Leaves b with the horizon of a and without rows, and c with the rows of before the deletion. */
    private void giveNewNodeOnlyTheHorizon() {
        awayTogether();
        cluster.stop(b);
        b.wipe();
        world.links.heal();
        world.cutOff(c);
        b.schema = SCHEMA;
        b.start();
        assertThat(world.runUntil(
                        () -> !b.process()
                                .node()
                                .query("SELECT 1 FROM __corrosion_horizon")
                                .isEmpty(),
                        Scenario.CONVERGENCE))
                .isTrue();
    }

    private void shareRowsThenChangeThemOnC() {
        cluster.write(b, "INSERT INTO t VALUES ('same', 9), ('updated', 9), ('replaced', 9), ('deleted', 9)");
        assertThat(world.runUntil(() -> has(c, "same"), Scenario.CONVERGENCE)).isTrue();
        world.cutOff(c);
        world.write(
                c,
                "UPDATE t SET v = 1 WHERE k = 'updated'",
                "INSERT OR REPLACE INTO t VALUES ('replaced', 1)",
                "DELETE FROM t WHERE k = 'deleted'");
    }

    private void replace(Machine machine) {
        cluster.stop(machine);
        machine.wipe();
        cluster.start(SCHEMA, machine);
    }

    private static String address(Machine machine) {
        return "127.0.0.1:" + machine.address.getPort();
    }

    private static boolean has(Machine machine, String key) {
        return !machine.process()
                .node()
                .query("SELECT 1 FROM t WHERE k = '" + key + "'")
                .isEmpty();
    }

    private void assertSettlesWith(String... rows) {
        cluster.healAndAgree();
        world.run(Duration.ofSeconds(20));
        cluster.assertEverywhere(ALL, rows);
        new SameClocks().check(world);
        new NoDivergence().check(world);
    }

    private static List<Path> files(Machine machine) throws IOException {
        try (Stream<Path> files = Files.list(machine.file().getParent())) {
            return files.filter(file -> file.toString().matches(".*corrosion.db-left-out-\\w+\\.db"))
                    .toList();
        }
    }

    /** Returns the rows in the files of all machines. */
    private List<String> saved() throws IOException, SQLException {
        List<String> rows = new ArrayList<>();
        for (Machine machine : world.machines) {
            for (Path file : files(machine)) {
                try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
                    rows.addAll(PlainSql.texts(connection, "SELECT k || '=' || v FROM t"));
                }
            }
        }
        return rows;
    }
}
