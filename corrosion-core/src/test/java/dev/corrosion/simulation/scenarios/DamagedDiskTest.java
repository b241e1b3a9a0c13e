package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.sync.HandOverRequest;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.DiskDamage;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files of a node come back changed. */
class DamagedDiskTest extends DamageFixture {

    private static final String SCHEMA = "CREATE TABLE t (k INTEGER PRIMARY KEY, v TEXT);";
    private static final String FILL = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 300)"
            + " INSERT INTO t SELECT i, hex(zeroblob(30)) FROM n";
    private static final String COUNT = "SELECT count(*) FROM t";

    DamagedDiskTest(@TempDir Path directory) {
        super(directory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "__corrosion_1_row", "__corrosion_heads", "__corrosion_member"})
    void healsAndCarriesOverWhatOnlyItHad(String table) throws Exception {
        fillBoth();
        world.cutOff(a);
        cluster.write(
                a,
                "INSERT INTO t VALUES (0, 'new')",
                "UPDATE t SET v = 'changed' WHERE k = 1",
                "DELETE FROM t WHERE k = 2");
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), table);

        a.start();
        world.run(Duration.ofSeconds(40));
        assertThat(state().isReady()).isFalse();
        assertThat(problems()).contains("damaged", "Start the members", "corrosion restore");
        a.crash(0);
        a.start();
        assertThat(state().isReady()).isFalse();
        heal();

        cluster.assertEverywhere(COUNT, "[300]");
        cluster.assertEverywhere("SELECT k, v FROM t WHERE k < 3", "[0, new]", "[1, changed]");
        assertThat(state().isReady()).isTrue();
        assertThat(warnings()).contains("(rows: 3)", aside.toString());
        assertThat(aside.resolve("corrosion.db")).isNotEmptyFile();
    }

    @Test
    void stopOfADamagedNodeFailsToHandOverItsWrites() throws SQLException {
        cluster.start(SCHEMA, a, b);
        world.cutOff(a);
        cluster.write(a, FILL);
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), "t");
        a.start();
        world.run(Duration.ofSeconds(40));
        NodeRun damaged = a.process();

        cluster.stop(a);

        assertThat(damaged.node().handOver()).startsWith("DAMAGED");
    }

    @Test
    void countsTheRowsThatItCannotRead() throws SQLException {
        cluster.start(SCHEMA, a, b);
        world.cutOff(a);
        cluster.write(a, FILL);
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), "t");
        a.start();
        heal();

        int kept = b.process()
                .node()
                .query("SELECT k FROM t WHERE v = hex(zeroblob(30))")
                .size();
        assertThat(kept).isBetween(200, 299);
        cluster.assertEverywhere(COUNT, "[" + kept + "]");
        assertThat(warnings()).contains("are lost (rows: " + (300 - kept) + ")", "before you delete");
    }

    /** The rows themselves are intact. The peer knows one of them, whose deletion must hold. */
    @ParameterizedTest
    @ValueSource(strings = {"__corrosion_1_row", "__corrosion_1_cell", "__corrosion_actor", "__corrosion_parked"})
    void carriesOverRowsWhoseClocksAreUnreadable(String clocks) throws SQLException {
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO t VALUES (1000, 'deleted')", "INSERT INTO t VALUES (1001, 'old')");
        world.cutOff(a);
        cluster.write(a, FILL);
        cluster.write(b, "DELETE FROM t WHERE k = 1000", "UPDATE t SET v = 'new' WHERE k = 1001");
        cluster.stop(a);
        zeroRoot(clocks);

        a.start();
        heal();

        cluster.assertEverywhere(COUNT + " WHERE v = hex(zeroblob(30))", "[300]");
        cluster.assertEverywhere("SELECT k, v FROM t WHERE k > 300", "[1001, new]");
        assertThat(warnings()).contains("(rows: 300)").doesNotContain("are lost (rows");
    }

    @Test
    void rowWithoutClocksIsLeftOutIfTheClusterHasCollectedTombstones() throws SQLException {
        world.machines.add(cluster.c);
        cluster.start(SCHEMA, cluster.c);
        fillBoth();
        cluster.stop(a);
        cluster.write(b, "DELETE FROM t WHERE k = 1");
        cluster.passRetention();
        zeroRoot("__corrosion_actor");

        a.start();
        heal();

        cluster.assertEverywhere("SELECT min(k), count(*) FROM t", "[2, 299]");
        assertThat(warnings()).contains("left-out");
    }

    /** SQLite notices only the pages of the lost index. */
    @Test
    void healsWhenTheDefinitionOfATableIsDamaged() throws SQLException {
        cluster.start(SCHEMA + "CREATE TABLE intact (k INTEGER PRIMARY KEY, v TEXT);", a, b);
        cluster.write(a, FILL);
        cluster.healAndAgree();
        world.cutOff(a);
        cluster.write(a, "INSERT INTO intact VALUES (1, 'unsent')");
        cluster.stop(a);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + a.file())) {
            PlainSql.execute(
                    connection,
                    List.of(
                            "CREATE INDEX lost ON t (v)",
                            "PRAGMA writable_schema = ON",
                            "DELETE FROM sqlite_schema WHERE name = 'lost'",
                            "UPDATE sqlite_schema SET sql = 'CREATE TABLE t (k, v)' WHERE name = 't'"));
        }

        a.start();
        heal();

        cluster.assertEverywhere(COUNT + " WHERE k IS NOT NULL", "[300]");
        cluster.assertEverywhere("SELECT v FROM intact", "[unsent]");
        assertThat(warnings()).contains("may be lost");
        assertThat(state().isReady()).isTrue();
        assertThat(aside.resolve("corrosion.db")).isNotEmptyFile();
    }

    private void zeroRoot(String table) throws SQLException {
        long root;
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + a.file())) {
            root = PlainSql.number(connection, "SELECT rootpage FROM sqlite_schema WHERE name = '" + table + "'");
        }
        DiskDamage.zero(a.file(), (root - 1) * DiskDamage.PAGE, DiskDamage.PAGE);
    }

    @Test
    void advisesNoRestoreWhileItHeals() throws SQLException {
        fillBoth();
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), "t");
        List<String> reasons = new ArrayList<>();

        a.start();
        new Operator(world).start();
        for (int step = 0; step < 10_000 && !state().isReady(); step++) {
            world.run(Duration.ofMillis(1));
            reasons.add(state().reason());
        }

        assertThat(reasons)
                .filteredOn(reason -> reason.contains("is fetching") || reason.contains("is carrying over"))
                .anyMatch(reason -> reason.contains("is fetching"))
                .anyMatch(reason -> reason.contains("is carrying over"))
                .allMatch(reason -> reason.contains("was damaged") && !reason.contains("restore"));
    }

    /** Other nodes may have handed over to it. */
    @Test
    void healingNodeStillHandsOverWhatItHas() throws SQLException {
        fillBoth();
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), "t");
        a.start();
        new Operator(world).start();
        assertThat(world.runUntil(
                        () -> a.running() != null && state().reason().contains("is carrying over"),
                        Duration.ofMinutes(1)))
                .isTrue();
        NodeRun healing = a.process();
        AtomicBoolean asked = new AtomicBoolean();
        world.watch(new Invariant() {
            @Override
            public void delivered(Delivery delivery) {
                asked.compareAndSet(false, Wire.decode(delivery.payload()) instanceof HandOverRequest);
            }
        });

        a.leave();
        world.runUntil(healing::isDead, Duration.ofMinutes(1));

        assertThat(asked).isTrue();
    }

    @Test
    void carriesOverNoRowThatWasDeletedMeanwhile() throws SQLException {
        world.machines.add(cluster.c);
        cluster.start(SCHEMA, cluster.c);
        fillBoth();
        world.cutOff(a);
        cluster.write(a, "INSERT INTO t VALUES (1000, 'new')", "UPDATE t SET v = 'changed' WHERE k = 1");
        cluster.stop(a);
        cluster.write(b, "DELETE FROM t WHERE k = 1");
        cluster.passRetention();
        DiskDamage.zeroLeaf(a.file(), "t");
        a.start();
        heal();

        cluster.assertEverywhere("SELECT k FROM t WHERE k IN (1, 1000)", "[1000]");
        assertThat(warnings()).contains("left-out");
    }

    @Test
    void emptiedFileIsHealedWithWhatItsWalHas() throws Exception {
        cluster.start(SCHEMA, a, b);
        world.cutOff(a);
        cluster.write(a, "INSERT INTO t VALUES (1, 'new')");
        PlainSql.execute(a.process().database().backdoor(), "VACUUM"); // writes each page to the WAL
        a.crash(1);
        DiskDamage.truncate(a.file(), 0);
        byte[] log = Files.readAllBytes(wal);

        a.start();
        assertThat(state().isReady()).isFalse();
        heal();

        cluster.assertEverywhere("SELECT v FROM t", "[new]");
        assertThat(aside.resolve("corrosion.db-wal")).hasBinaryContent(log);
        assertThat(warnings()).contains("it is empty");
    }

    @ParameterizedTest
    @ValueSource(strings = {"emptied", "removed", "cut", "zeroed"})
    void nodeWithoutMembersRefusesToStart(String fault) throws Exception {
        fillAlone();
        cluster.stop(a);
        switch (fault) {
            case "emptied" -> DiskDamage.truncate(a.file(), 0);
            case "removed" -> Files.delete(a.file());
            case "cut" -> DiskDamage.truncate(a.file(), Files.size(a.file()) - DiskDamage.PAGE);
            default -> DiskDamage.zeroLeaf(a.file(), "t");
        }

        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(a::start).cause().hasMessageContainingAll("is damaged", "corrosion restore");
        }
        assertThat(aside).doesNotExist();
    }

    @Test
    void lostEndOfTheWalIsAFinding() throws IOException {
        fillAlone();
        cluster.start(SCHEMA, a);
        cluster.write(a, "INSERT INTO t VALUES (1000, '')");
        long size = Files.size(wal);
        cluster.write(a, "INSERT INTO t VALUES (1001, '')");
        a.crash(1);
        DiskDamage.truncate(wal, size);

        cluster.start(SCHEMA, a);
        cluster.start(SCHEMA, a);

        cluster.assertEverywhere(COUNT, "[301]");
        assertThat(warnings()).contains("has lost the versions 3 to 3");
        assertThat(aside.resolve("corrosion.db-wal")).hasSize(size);
        Machine.wipe(aside);
        Files.delete(aside);
        assertThat(warnings()).doesNotContain("has lost");
    }

    /** SQLite reads the pages of a large value directly, and reports a cut one as an I/O error. */
    @ParameterizedTest
    @ValueSource(strings = {"CREATE VIEW large AS SELECT '%s'", "CREATE TABLE large AS SELECT '%s' AS v"})
    void healsAFileThatIsCutInALargeValue(String sql) throws Exception {
        fillBoth();
        cluster.stop(a);
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + a.file())) {
            PlainSql.execute(connection, sql.formatted("x".repeat(100_000)));
        }
        DiskDamage.truncate(a.file(), Files.size(a.file()) - 100);

        a.start();
        heal();

        cluster.assertEverywhere(COUNT, "[300]");
        assertThat(aside.resolve("corrosion.db")).isNotEmptyFile();
    }

    @Test
    void fileOfAnEarlierActorIsAFinding() throws IOException {
        fillAlone();
        cluster.stop(a);
        byte[] earlier = Files.readAllBytes(a.file());
        Files.delete(DiskDamage.beside(a.file(), ".actor"));
        cluster.start(SCHEMA, a);
        cluster.write(a, "INSERT INTO t VALUES (1000, '')");
        cluster.stop(a);
        Files.write(a.file(), earlier);

        cluster.start(SCHEMA, a);

        assertThat(warnings()).contains("an older copy was found in place of the database");
    }

    @Test
    void nodeThatHasLostWritesWaitsForItsPeers() throws IOException {
        fillBoth();
        cluster.start(SCHEMA, a);
        cluster.write(a, "DELETE FROM t WHERE k = 1");
        a.crash(1);
        Files.delete(wal);

        a.start();
        assertThat(state().isReady()).isFalse();
        heal();

        cluster.assertEverywhere(COUNT, "[299]");
    }

    /** All their pages are intact, and SQLite would combine them. */
    @ParameterizedTest
    @ValueSource(strings = {"", "-wal"})
    void fileAndWalOfDifferentTimesAreNotCombined(String suffix) throws IOException {
        fillBoth();
        cluster.start(SCHEMA, a);
        Path file = DiskDamage.beside(a.file(), suffix);
        byte[] earlier = Files.readAllBytes(file);
        cluster.write(b, "UPDATE t SET v = replace(v, '0', '1') WHERE k = 1");
        cluster.start(SCHEMA, a);
        a.crash(1);
        Files.write(file, earlier);

        a.start();
        heal();

        assertThat(warnings()).contains("older than");
        cluster.assertEverywhere("SELECT k FROM t WHERE v LIKE '1%'", "[1]");
    }

    @Test
    void failedQueryOfARunningNodeEndsItsReadiness() throws SQLException {
        fillBoth();
        DiskDamage.zeroLeaf(a.file(), "t");
        assertThatThrownBy(() -> a.process().node().query("SELECT * FROM t")).hasMessageContaining("damaged");
        world.run(Duration.ofMillis(10));

        assertThat(state().isReady()).isFalse();
        world.run(Duration.ofSeconds(1));
        assertThat(problems()).contains("is damaged", "heals from its peers");
        heal();
        cluster.assertEverywhere("SELECT count(v) FROM t", "[300]");
    }

    /** SQLite reports some failed reads as damage, and a statement can cause that error too. */
    @Test
    void errorThatNoCheckConfirmsIsNoDamage() {
        fillBoth();
        ActorId id = a.process().node().actorId();
        AtomicBoolean reopened = watchReopening();

        a.process().database().endWrites("malformed");
        a.process().database().damageSigns().report(SqlErrors.damage("malformed"));
        world.run(Duration.ofSeconds(2));

        assertThat(reopened).isFalse();
        assertThat(problems()).contains("malformed").doesNotContain("heals from its peers", "corrosion restore");
        a.crash(1);
        a.start();
        assertThat(a.process().node().actorId()).isEqualTo(id);
        assertThat(aside).doesNotExist();
    }

    @Test
    void damagedNodesBeginNoClusterAndTakeABackup() throws Exception {
        fillBoth();
        Path backup = a.file().resolveSibling("../backup.db");
        a.process().database().copy(backup, (written, expected) -> true);
        for (Machine machine : world.machines) {
            cluster.stop(machine);
            DiskDamage.zeroLeaf(machine.file(), "t");
        }
        cluster.start(SCHEMA, a, b);
        world.run(Duration.ofMinutes(1));
        assertThat(world.running()).noneMatch(run -> run.node().syncState().isReady());

        cluster.stop(a);
        Files.copy(backup, a.file(), StandardCopyOption.REPLACE_EXISTING);
        a.start();
        heal();
        cluster.assertEverywhere("SELECT count(v) FROM t", "[300]");
    }

    @Test
    void crashWhileFilesAreSetAsideIsContinued() throws Exception {
        fillBoth();
        cluster.stop(a);
        Path staged = Files.createDirectory(DiskDamage.beside(a.file(), "-damaged-new.partial"));
        Files.writeString(staged.resolve("finding.txt"), "found before");
        Files.createFile(staged.resolve("healing"));
        Files.move(a.file(), staged.resolve("corrosion.db"));

        a.start();
        heal();

        cluster.assertEverywhere(COUNT, "[300]");
        assertThat(warnings()).contains("found before", "has healed");
    }

    @Test
    void crashesFullDisksEmptyFilesAndBackupsAreNoDamage() throws Exception {
        Files.createFile(a.file());
        a.seeds = List.of();
        cluster.start(SCHEMA, a);
        a.crash(0);
        fillAlone();
        Path backup = a.file().resolveSibling("../backup.db");
        a.process().database().copy(backup, (written, expected) -> true);
        world.write(a, "INSERT INTO t VALUES (1000, 'unflushed')");
        a.crash(0);
        a.start();
        a.diskFull = true;
        assertThatThrownBy(() -> world.write(a, "DELETE FROM t")).hasMessageContaining("full");
        a.crash(0.5);
        a.diskFull = false;
        a.start();
        cluster.write(a, "DELETE FROM t");
        assertThat(warnings()).isEmpty();
        cluster.stop(a);
        Files.write(a.file(), Files.readAllBytes(backup));
        cluster.start(SCHEMA, a);

        cluster.assertEverywhere(COUNT, "[300]");
        assertThat(warnings() + problems()).isEmpty();
        assertThat(aside).doesNotExist();
    }

    private void fillBoth() {
        cluster.start(SCHEMA, a, b);
        cluster.write(b, FILL);
    }

    private void fillAlone() {
        a.seeds = List.of();
        cluster.start(SCHEMA, a);
        cluster.write(a, FILL);
    }
}
