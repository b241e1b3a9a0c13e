package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.corrosion.ActorId;
import dev.corrosion.Statement;
import dev.corrosion.node.antientropy.SyncProgress;
import dev.corrosion.schema.StoredSchema;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.DiskDamage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A node keeps its file as long as a milder step helps, and no longer. */
class MildRepairTest extends DamageFixture {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, n INTEGER, v TEXT, g AS (n * 1000));"
            + "CREATE INDEX expression ON t (n || ',' || 1000); CREATE INDEX partial ON t (n) WHERE n < 1000;"
            + "CREATE INDEX by_generated ON t (g); CREATE INDEX plain ON t (v);";
    private static final String FILL = "WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 600)"
            + " INSERT INTO t (k, n, v) SELECT 'key ' || i, i, 'value ' || i FROM s";

    MildRepairTest(@TempDir Path directory) {
        super(directory);
    }

    @ParameterizedTest
    @CsvSource({"expression, 1000, 7", "partial, 1000, 7", "t, 1000, 7", "plain, (v), (v) WHERE n > 7"})
    void killedNodesRebuildTheSameWrongIndex(String object, String now, String then) throws SQLException {
        fill(a, b);
        for (Machine machine : world.machines) {
            machine.crash(1);
            indexDifferently(machine.file(), object, now, then);
        }

        cluster.start(SCHEMA, a, b);

        assertServes();
        assertThat(warnings()).contains("has rebuilt", "No row has changed");
    }

    @Test
    void anotherSqliteRebuildsAfterAnOrderlyStop() throws SQLException {
        fill(a);
        cluster.stop(a);
        indexDifferently(a.file(), "expression", "1000", "7");
        execute(a.file(), "REPLACE INTO __corrosion_meta VALUES ('indexed_by', '3.51.3')");

        cluster.start(SCHEMA, a);

        assertServes();
        assertThat(warnings()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "expression", "sqlite_autoindex_t_1", "__corrosion_1_row_version"})
    void loneNodeRebuildsADamagedIndex(String index) throws SQLException {
        fill(a);
        ActorId id = a.process().node().actorId();
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), index);

        cluster.start(SCHEMA, a);

        assertServes();
        assertThat(a.process().node().actorId()).isEqualTo(id);
        assertThat(warnings()).contains("check the disk");
    }

    @Test
    void loneNodeRebuildsItsListOfFreePages() throws Exception {
        fill(a);
        cluster.stop(a);
        execute(a.file(), "CREATE TABLE gone AS SELECT zeroblob(50000)", "DROP TABLE gone");
        long trunk = ByteBuffer.wrap(Files.readAllBytes(a.file())).getInt(32);
        DiskDamage.zero(a.file(), (trunk - 1) * DiskDamage.PAGE, DiskDamage.PAGE);

        cluster.start(SCHEMA, a);

        assertServes();
    }

    /** The index has the right value, which a rebuild would overwrite. */
    @ParameterizedTest
    @ValueSource(strings = {"(v)", "(v) WHERE n > 0", "(upper(v))", "(n) WHERE v > 'w'"})
    void valueThatDiffersFromItsIndexComesFromAPeer(String index) throws Exception {
        cluster.start(SCHEMA.replace("(v);", index + ";"), a, b);
        cluster.write(a, FILL);
        a.crash(1);
        execute(a.file(), "PRAGMA wal_checkpoint(TRUNCATE)");
        changeValue();

        a.start();
        heal();

        assertThat(warnings()).contains("has healed");
        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'key 65'", "[value 65]");
    }

    @Test
    void noRebuildHidesThatATableHasLostARow() throws Exception {
        fill(a);
        long page = PlainSql.number(
                a.process().database().backdoor(), "SELECT pageno FROM dbstat WHERE name = 't' ORDER BY path DESC");
        cluster.start(SCHEMA, a);
        byte[] earlier = Files.readAllBytes(a.file());
        cluster.write(a, "INSERT INTO t (k) VALUES ('lost')");
        cluster.stop(a);
        byte[] mixed = Files.readAllBytes(a.file());
        int at = (int) (page - 1) * DiskDamage.PAGE;
        System.arraycopy(earlier, at, mixed, at, DiskDamage.PAGE);
        Files.write(a.file(), mixed);

        assertThatThrownBy(a::start).cause().hasMessageContainingAll("wrong # of entries", "corrosion restore");
        assertThat(a.file()).hasBinaryContent(mixed);
    }

    /** An application that imports its configuration reads the file before the node checks it. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void directoryThatWasCopiedTwiceStarts(boolean readEarly) throws Exception {
        fill(a);
        cluster.start(SCHEMA, a);
        cluster.write(a, "UPDATE t SET v = 'first' WHERE n = 1");
        Path index = DiskDamage.beside(a.file(), "-shm");
        byte[] oldWal = Files.readAllBytes(wal);
        byte[] oldIndex = Files.readAllBytes(index);
        cluster.write(a, "UPDATE t SET v = hex(zeroblob(50))");
        cluster.stop(a);
        Files.write(wal, oldWal);
        Files.write(index, oldIndex);
        if (readEarly) {
            assertThatThrownBy(() -> StoredSchema.read(a.file())).hasMessageContaining("malformed");
        }

        cluster.start(SCHEMA, a);

        assertServes();
        cluster.assertEverywhere("SELECT DISTINCT length(v) FROM t", "[100]");
        assertThat(DiskDamage.beside(a.file(), "-damaged-1").resolve("corrosion.db-wal"))
                .hasBinaryContent(oldWal);
    }

    /** A WAL lacks the count of checkpoints if a reader has delayed its restart, or if another program has written it. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void walWithoutACountIsJudgedByItsTime(boolean old) throws Exception {
        fill(a);
        cluster.stop(a);
        execute(a.file(), "CREATE TABLE local AS SELECT 'file' AS place");
        byte[] file = Files.readAllBytes(a.file());
        byte[] log;
        try (Connection other = DriverManager.getConnection("jdbc:sqlite:" + a.file())) {
            PlainSql.execute(other, "UPDATE local SET place = 'WAL'");
            log = Files.readAllBytes(wal);
        }
        Files.write(a.file(), file);
        Files.write(wal, log);
        Files.setLastModifiedTime(old ? wal : DiskDamage.beside(a.file(), ".actor"), FileTime.fromMillis(0));

        cluster.start(SCHEMA, a);

        cluster.assertEverywhere("SELECT place FROM local", old ? "[file]" : "[WAL]");
    }

    @Test
    void fileThatIsOlderThanItsWalGetsTheMilderAdvice() throws Exception {
        fill(a);
        cluster.start(SCHEMA, a);
        byte[] earlier = Files.readAllBytes(a.file());
        cluster.start(SCHEMA, a);
        a.crash(1);
        Files.write(a.file(), earlier);

        assertThatThrownBy(a::start).cause().hasMessageContaining("move only");
        Files.delete(wal);
        cluster.start(SCHEMA, a);

        assertServes();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void runningNodeKeepsItsRowsUntilAHealthyPeerAnswers(boolean peerIsDamaged) throws SQLException {
        fill(a, b);
        AtomicBoolean reopened = watchReopening();
        if (peerIsDamaged) {
            damageInUse(b);
        } else {
            cluster.stop(b);
        }
        damageInUse(a);

        assertThat(reopened).isFalse();
        assertThat(state().reason()).contains("until a healthy member answers");
        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'key 1'", "[value 1]");
        b.start();
        world.run(Duration.ofSeconds(10));
        assertThat(reopened.get()).isEqualTo(!peerIsDamaged);
    }

    @Test
    void startingNodeKeepsItsRowsUntilAHealthyPeerAnswers() throws SQLException {
        fill(a, b);
        cluster.stop(b);
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), "t");

        for (int start = 0; start < 2; start++) {
            cluster.start(SCHEMA, a);
            cluster.assertEverywhere("SELECT v FROM t WHERE k = 'key 1'", "[value 1]");
            assertThat(aside).doesNotExist();
            assertThat(problems()).contains("until a healthy member answers");
            assertThatThrownBy(() -> world.write(a, "DELETE FROM t WHERE k = 'key 1'"));
        }
        b.start();
        heal();

        assertServes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "after a checkpoint", "foreign"})
    void damagedFileIsOpenedOnlyWithAWalThatIsProvenItsOwn(String kind) throws Exception {
        boolean own = !kind.equals("foreign");
        fill(a, b);
        cluster.start(SCHEMA, a);
        long page =
                PlainSql.number(a.process().database().backdoor(), "SELECT max(pageno) FROM dbstat WHERE name = 't'");
        if (kind.equals("after a checkpoint")) {
            execute(
                    a.file(),
                    "PRAGMA wal_checkpoint(TRUNCATE)",
                    "UPDATE __corrosion_meta SET value = value + 1 WHERE name GLOB 'checkpoints done *'");
        }
        a.crash(1);
        if (!own) {
            execute(a.file(), "PRAGMA wal_checkpoint(TRUNCATE)");
            Path other = Files.copy(a.file(), a.file().resolveSibling("other.db"));
            try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + other)) {
                PlainSql.execute(connection, "PRAGMA user_version = 7");
                Files.copy(DiskDamage.beside(other, "-wal"), wal);
            }
        }
        DiskDamage.zero(a.file(), (page - 1) * DiskDamage.PAGE, DiskDamage.PAGE);

        a.start();

        assertThat(problems()).contains("damaged");
        assertThat(Files.exists(aside)).isEqualTo(!own);
    }

    /** SQLite would give pages of the table to the writes of a start. */
    @Test
    void fileWhoseFreePagesAreInUseIsNotOpened() throws Exception {
        fill(a, b);
        long used =
                PlainSql.number(a.process().database().backdoor(), "SELECT max(pageno) FROM dbstat WHERE name = 't'");
        cluster.stop(a);
        execute(a.file(), "CREATE TABLE gone AS SELECT zeroblob(50000)", "DROP TABLE gone");
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(a.file()));
        Files.write(
                a.file(),
                bytes.putInt((bytes.getInt(32) - 1) * DiskDamage.PAGE + 8, (int) used)
                        .array());

        a.start();

        assertThat(aside.resolve("corrosion.db")).hasBinaryContent(bytes.array());
    }

    /** The cluster has collected tombstones since the backup, so the added node is behind the damaged ones. */
    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void adviceForADamagedClusterKeepsAllReadableWrites(boolean backup, boolean restart) throws SQLException {
        fill(a, b);
        if (backup) {
            a.process().database().copy(cluster.c.file(), (written, expected) -> true);
        }
        cluster.write(a, "INSERT INTO t (k) VALUES ('later'), ('gone')", "DELETE FROM t WHERE k = 'gone'");
        cluster.passRetention();
        world.cutOff(a);
        cluster.write(a, "INSERT INTO t (k) VALUES ('only here')");
        damageInUse(a);
        damageInUse(b);
        world.links.heal();
        if (restart) {
            cluster.start(SCHEMA, a, b);
        }
        world.run(Duration.ofSeconds(10));
        assertThat(problems())
                .contains("add a node", "empty and without seed nodes")
                .doesNotContain("Move");

        world.machines.add(cluster.c);
        cluster.start(SCHEMA, cluster.c);
        heal();

        cluster.assertEverywhere("SELECT k FROM t WHERE n IS NULL", "[later]", "[only here]");
        cluster.assertEverywhere("SELECT count(n) >= " + (backup ? 600 : 400) + " FROM t", "[1]");
    }

    @Test
    void damagedNodesThatRequireTheDataHealOnlyFromANodeThatHasBegunACluster() throws SQLException {
        fill(a, b);
        a.waitForSync = Duration.ofSeconds(30);
        b.waitForSync = a.waitForSync;
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO t (k) VALUES ('later')");
        damageInUse(a);
        damageInUse(b);
        Machine added = cluster.c;
        world.machines.add(added);
        cluster.start(SCHEMA, added);
        world.run(Duration.ofMinutes(1));
        assertThat(added.process().node().unavailable()).isEmpty();
        assertThat(problems()).contains("empty and without seed nodes");

        added.crash(1);
        added.wipe();
        added.seeds = List.of();
        a.seeds = List.of("127.0.0.1:" + added.address.getPort(), "127.0.0.1:" + b.address.getPort());
        cluster.start(SCHEMA, added, a);
        heal();

        cluster.assertEverywhere("SELECT k FROM t WHERE n IS NULL", "[later]");
    }

    @Test
    void damagedNodeSendsNoRows() throws SQLException {
        fill(a, b);
        cluster.stop(b);
        cluster.write(a, "INSERT INTO t (k) VALUES ('doubtful')");
        damageInUse(a);

        cluster.start(SCHEMA, b);

        assertThat(b.process().node().query("SELECT k FROM t WHERE n IS NULL")).isEmpty();
    }

    @Test
    void waitingNodeRepeatsItsAdviceEachMinute() throws SQLException {
        fill(a, b);
        cluster.stop(b);
        damageInUse(a);
        Logger logger = (Logger) LoggerFactory.getLogger(SyncProgress.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        logger.addAppender(lines);
        logger.setLevel(Level.ERROR);
        try {
            world.run(Duration.ofSeconds(130));
            cluster.start(SCHEMA, a);
            world.run(Duration.ofSeconds(70));
        } finally {
            logger.setLevel(null);
            logger.detachAppender(lines);
        }

        assertThat(lines.list).hasSize(4).allMatch(line -> line.getFormattedMessage()
                .contains("add a node"));
    }

    /** Only the comparison with the index finds this damage, which a start after an orderly stop leaves out. */
    @Test
    void requestForACheckLastsUntilTheFileIsReplaced() throws Exception {
        fill(a, b);
        cluster.stop(b);
        cluster.stop(a);
        changeValue();
        Path request = Files.createFile(DiskDamage.beside(a.file(), ".check"));

        cluster.start(SCHEMA, a);
        assertThat(problems()).contains("is damaged");
        assertThat(request).isEmptyFile();
        b.start();
        heal();

        assertThat(request).doesNotExist();
        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'key 65'", "[value 65]");
    }

    @Test
    void requestThatIsLeftOverHarmsNoIntactFile() throws Exception {
        fill(a, b);
        Path request = Files.writeString(DiskDamage.beside(a.file(), ".check"), "a member has answered");

        cluster.start(SCHEMA, a);

        assertServes();
        assertThat(List.of(request, aside)).noneMatch(Files::exists);
    }

    @ParameterizedTest
    @CsvSource({"expression, true", "partial, true", "t, true", "expression, false", "partial, false", "t, false"})
    void copyOfAnotherSqliteIsIndexedAnew(String object, boolean snapshot) throws SQLException {
        fill(a, b);
        indexDifferently(b.file(), object, "1000", "7");
        execute(b.file(), "REPLACE INTO __corrosion_meta VALUES ('indexed_by', '3.51.3')");

        if (snapshot) {
            a.process().node().corrosion().operations().snapshot(Optional.empty());
            world.run(Duration.ofSeconds(5));
            assertThat(a.process().node().status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
        } else {
            cluster.stop(a);
            a.wipe();
            b.process().database().copy(a.file(), (written, expected) -> true);
            cluster.start(SCHEMA, a);
        }

        cluster.stop(b);
        assertServes();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stale index", "old WAL", "rows", "global rows"})
    void namedDatabaseTakesTheSameSteps(String fault) throws Exception {
        Path file = a.file("shop");
        for (Machine machine : world.machines) {
            machine.database = "shop";
            cluster.start(SCHEMA, machine);
            assertThat(world.runUntil(machine.named()::isReady, Duration.ofMinutes(1)))
                    .isTrue();
        }
        byte[] oldWal = Files.readAllBytes(DiskDamage.beside(file, "-wal"));
        assertThat(world.runUntil(
                        a.named().process().node().write(List.of(Statement.of(FILL)))::isDone, Duration.ofSeconds(1)))
                .isTrue();
        world.run(Duration.ofSeconds(2));
        cluster.stop(b);
        if (fault.equals("stale index")) {
            a.crash(1);
        }
        cluster.stop(a);
        switch (fault) {
            case "stale index" -> indexDifferently(file, "expression", "1000", "7");
            case "old WAL" -> Files.write(DiskDamage.beside(file, "-wal"), oldWal);
            case "rows" -> DiskDamage.zeroLeaf(file, "t");
            default -> {
                execute(a.file(), "CREATE TABLE local AS SELECT 1");
                DiskDamage.zeroLeaf(a.file(), "local");
            }
        }

        a.start();
        assertThat(world.runUntil(a.named()::isReady, Duration.ofMinutes(1))).isTrue();
        assertThat(a.named().process().node().query("SELECT v FROM t WHERE k = 'key 1'"))
                .hasSize(1);
        if (fault.endsWith("rows")) {
            b.start();
            world.run(Duration.ofSeconds(10));
            cluster.start(SCHEMA, a);
            world.run(Duration.ofSeconds(10));
        }

        NodeRun named = a.named().process();
        assertThat(state().isReady() && named.node().syncState().isReady()).isTrue();
        assertThat(named.node().query("SELECT v FROM t")).hasSize(600);
        assertThat(PlainSql.texts(named.database().backdoor(), "PRAGMA integrity_check(1)"))
                .containsExactly("ok");
    }

    private void changeValue() throws IOException {
        String bytes = Files.readString(a.file(), StandardCharsets.ISO_8859_1);
        Files.writeString(a.file(), bytes.replace("key 65Avalue 65", "key 65Awrong 65"), StandardCharsets.ISO_8859_1);
    }

    private void damageInUse(Machine machine) throws SQLException {
        DiskDamage.zeroLeaf(machine.file(), "t");
        assertThatThrownBy(() -> machine.process().node().query("SELECT * FROM t"))
                .hasMessageContaining("damaged");
        world.run(Duration.ofSeconds(3));
    }

    private void fill(Machine... machines) {
        if (machines.length == 1) {
            a.seeds = List.of();
        }
        cluster.start(SCHEMA, machines);
        cluster.write(a, FILL);
    }

    /** Builds the indexes as a SQLite would for which a part of a definition means something else. */
    private static void indexDifferently(Path file, String object, String now, String then) throws SQLException {
        String where = "') WHERE name = '" + object + "'";
        String edit = "UPDATE sqlite_schema SET sql = replace(sql, '";
        execute(file, "PRAGMA writable_schema = ON", edit + now + "', '" + then + where);
        execute(file, "REINDEX t", "PRAGMA writable_schema = ON", edit + then + "', '" + now + where);
    }

    private static void execute(Path file, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            PlainSql.execute(connection, List.of(statements));
        }
    }

    private void assertServes() throws SQLException {
        for (NodeRun run : world.running()) {
            assertThat(run.node().status().problems()).isEmpty();
            assertThat(run.node().syncState().isReady()).isTrue();
            assertThat(PlainSql.texts(run.database().backdoor(), "PRAGMA integrity_check(1)"))
                    .containsExactly("ok");
        }
        cluster.write(a, "DELETE FROM t WHERE n = 600");
        cluster.assertEverywhere("SELECT count(*) FROM t", "[599]");
    }
}
