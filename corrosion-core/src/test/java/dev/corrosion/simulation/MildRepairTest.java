package dev.corrosion.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.ActorId;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.schema.StoredSchema;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.DiskDamage;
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
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node keeps its file as long as a milder step helps, and no longer. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class MildRepairTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, n INTEGER, v TEXT, g AS (n * 1000));"
            + "CREATE INDEX expression ON t (n || ',' || 1000); CREATE INDEX partial ON t (n) WHERE n < 1000;"
            + "CREATE INDEX by_generated ON t (g); CREATE INDEX plain ON t (v);";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Path wal;

    MildRepairTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        world.machines.remove(cluster.c);
        wal = DiskDamage.beside(a.file(), "-wal");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"expression, 1000, 7", "partial, 1000, 7", "t, 1000, 7", "plain, (v), (v) WHERE n > 7"})
    void killedNodesRebuildTheSameWrongIndex(String object, String now, String then) throws SQLException {
        fill(a, b);
        for (Machine machine : world.machines) {
            machine.crash(1);
            indexDifferently(machine, object, now, then);
        }

        cluster.start(SCHEMA, a, b);

        assertServes();
        assertThat(warnings()).contains("has rebuilt", "No row has changed");
    }

    @Test
    void anotherSqliteRebuildsAfterAnOrderlyStop() throws SQLException {
        fill(a);
        cluster.stop(a);
        indexDifferently(a, "expression", "1000", "7");
        execute(a, "REPLACE INTO __corrosion_meta VALUES ('indexed_by', '3.51.3')");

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
        execute(a, "CREATE TABLE gone AS SELECT zeroblob(50000)", "DROP TABLE gone");
        long trunk = ByteBuffer.wrap(Files.readAllBytes(a.file())).getInt(32);
        DiskDamage.zero(a.file(), (trunk - 1) * DiskDamage.PAGE, DiskDamage.PAGE);

        cluster.start(SCHEMA, a);

        assertServes();
    }

    /** The index has the right value, which a rebuild would overwrite. */
    @Test
    void valueThatDiffersFromItsIndexComesFromAPeer() throws Exception {
        fill(a, b);
        a.crash(1);
        execute(a, "PRAGMA wal_checkpoint(TRUNCATE)");
        String bytes = Files.readString(a.file(), StandardCharsets.ISO_8859_1);
        Files.writeString(a.file(), bytes.replace("key 65Avalue 65", "key 65Awrong 65"), StandardCharsets.ISO_8859_1);

        a.start();
        cluster.healAndAgree();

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
        execute(a, "CREATE TABLE local AS SELECT 'file' AS place");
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
        AtomicBoolean reopened = new AtomicBoolean();
        ((NodeInternals) a.process().node().corrosion()).whenRenewalIsDue(() -> reopened.set(true));
        if (peerIsDamaged) {
            damageInUse(b);
        } else {
            cluster.stop(b);
        }
        damageInUse(a);

        assertThat(reopened).isFalse();
        assertThat(a.process().node().syncState().reason()).contains("until a healthy member answers");
        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'key 1'", "[value 1]");
        b.start();
        world.run(Duration.ofSeconds(10));
        assertThat(reopened.get()).isEqualTo(!peerIsDamaged);
    }

    @Test
    void adviceForADamagedClusterKeepsTheWritesAfterTheBackup() throws SQLException {
        fill(a, b);
        a.process().database().copy(cluster.c.file(), (written, expected) -> true);
        cluster.stop(b);
        cluster.write(a, "INSERT INTO t (k) VALUES ('after the backup')");
        cluster.stop(a);
        for (Machine machine : world.machines) {
            DiskDamage.zeroLeaf(machine.file(), "t");
        }
        cluster.start(SCHEMA, a, b);
        assertThat(a.process().node().syncState().reason())
                .contains("add a node")
                .doesNotContain("Move");

        world.machines.add(cluster.c);
        cluster.start(SCHEMA, cluster.c);
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT count(*) FROM t", "[601]");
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
        cluster.write(
                a,
                "WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 600)"
                        + " INSERT INTO t (k, n, v) SELECT 'key ' || i, i, 'value ' || i FROM s");
    }

    /** Builds the indexes as a SQLite would for which a part of a definition means something else. */
    private static void indexDifferently(Machine machine, String object, String now, String then) throws SQLException {
        String where = "') WHERE name = '" + object + "'";
        String edit = "UPDATE sqlite_schema SET sql = replace(sql, '";
        execute(machine, "PRAGMA writable_schema = ON", edit + now + "', '" + then + where);
        execute(machine, "REINDEX t", "PRAGMA writable_schema = ON", edit + then + "', '" + now + where);
    }

    private static void execute(Machine machine, String... statements) throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + machine.file())) {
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

    private String warnings() {
        return String.join("\n", a.process().node().status().warnings());
    }
}
