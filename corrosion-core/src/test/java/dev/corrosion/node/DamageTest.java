package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import dev.corrosion.WriteRule;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.DiskDamage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes whose files are damaged while they run. */
class DamageTest {

    private static final Statement FILL =
            Statement.of("WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 500)"
                    + " INSERT INTO todo (id, title) SELECT i, hex(zeroblob(30)) FROM n");
    private static final String TITLES = "SELECT count(title) FROM todo";

    @Test
    @Needs(Capability.UNIX_FILES)
    void failedJdbcQueryLeadsToHealing(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            Path file = cluster.database("b");
            Files.createDirectories(file.resolveSibling(""));
            Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r-----"));
            Corrosion a = cluster.start("a");
            Corrosion b = cluster.start("b");
            TestCluster.awaitCluster(a, b);
            a.write(FILL);
            TestCluster.awaitSameVersions(a, b);
            assertThat(b.status().warnings()).noneMatch(warning -> warning.contains("damaged"));
            cluster.stop(b);
            Corrosion damaged = cluster.start("b");
            CompletableFuture<Boolean> due = new CompletableFuture<>();
            ((NodeInternals) damaged).supervise(() -> due.complete(true), () -> false);

            long page = damaged.query(Statement.of(
                            "SELECT max(pageno) AS p FROM dbstat WHERE name = 'todo' AND pagetype = 'leaf'"))
                    .get(0)
                    .getLong("p");
            DiskDamage.zero(file, (page - 1) * DiskDamage.PAGE, DiskDamage.PAGE);
            try (Connection jdbc =
                    damaged.dataSource(DataSourceOptions.defaults()).getConnection()) {
                assertThatThrownBy(() -> PlainSql.number(jdbc, TITLES)).isInstanceOf(SQLException.class);
            }
            await().until(due::isDone);
            await().until(() -> damaged.syncState().stopsRollout());
            assertThat(damaged.status().problems()).singleElement().asString().contains("is damaged");
            await().untilAsserted(() -> assertThatThrownBy(() -> TestCluster.add(damaged, "new"))
                    .hasMessageContaining("The database file is damaged")
                    .hasMessageNotContaining("restarted"));
            assertThatThrownBy(() -> damaged.backup(directory.resolve("backup.db")))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContainingAll("no backup was written", "damaged");
            cluster.stop(damaged);
            Corrosion healed = cluster.start("b");

            await().until(() -> healed.syncState().isReady());
            assertThat(healed.query(Statement.of(TITLES)).get(0).values()).containsExactly(500L);
            assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-r-----"));
        }
    }

    /** The file of the identity is missing, as in a copy, so the damaged node takes another ID. With write rules it carries over only its own writes. */
    @Test
    @Tag("medium")
    void startHealsByItselfIfAMemberAnswers(@TempDir Path directory) throws Exception {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion a = cluster.start("a");
            Corrosion b = cluster.start("b");
            a.write(FILL);
            TestCluster.awaitCluster(a, b);
            TestCluster.awaitSameVersions(a, b);
            cluster.stop(a);
            TestCluster.add(b, "only here");
            cluster.stop(b);
            Path file = cluster.database("b");
            DiskDamage.zeroLeaf(file, "todo");
            Files.delete(DiskDamage.beside(file, ".actor"));
            byte[] found = Files.readAllBytes(file);
            cluster.start("a");

            Corrosion healed = cluster.start(cluster.options("b", null)
                    .writeRules(List.of(new WriteRule(List.of("other"), Set.of(), Set.of("writer")))));

            assertThat(DiskDamage.beside(file, "-damaged-1").resolve("corrosion.db"))
                    .hasBinaryContent(found);
            await().until(() -> healed.syncState().isReady());
            assertThat(TestCluster.todos(healed)).hasSize(501);
        }
    }

    @Test
    void mistakeInTheSchemaLeavesDamagedFilesInPlace(@TempDir Path directory) throws SQLException {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion a = cluster.start("a");
            Corrosion b = cluster.start("b");
            b.write(FILL);
            TestCluster.awaitCluster(a, b);
            cluster.stop(b);
            cluster.stop(a);
            Path file = cluster.database("b");
            DiskDamage.zeroLeaf(file, "todo");

            assertThatThrownBy(() -> cluster.start(
                            cluster.options("b", null).schema("typo", "CREATE TABLE keyless (text TEXT);")))
                    .isInstanceOf(SchemaException.class);

            assertThat(DiskDamage.beside(file, "-damaged-1")).doesNotExist();
        }
    }

    @Test
    void writeThatMeetsADamagedIndexLeadsToItsRebuild(@TempDir Path directory) throws SQLException {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion node = cluster.start("a");
            node.write(FILL);
            DiskDamage.zeroLeaf(cluster.database("a"), "sqlite_autoindex_todo_1");
            Statement delete = Statement.of("DELETE FROM todo WHERE id <> '1'");

            assertThatThrownBy(() -> node.write(delete)).hasMessageContaining("damaged");
            await().until(() -> node.syncState().stopsRollout()
                    || node.status().warnings().toString().contains("has rebuilt"));

            assertThat(TestCluster.todos(node)).hasSize(500);
            node.write(delete);
            assertThat(TestCluster.todos(node)).hasSize(1);
            assertThat(node.status().problems()).isEmpty();
        }
    }

    @Test
    void fileThatIsEmptiedInUseKeepsItsWal(@TempDir Path directory) {
        try (TestCluster cluster = new TestCluster(directory)) {
            Corrosion node = cluster.start("a");
            node.write(FILL);

            DiskDamage.truncate(cluster.database("a"), 0);

            await().until(() -> node.syncState().stopsRollout());
            assertThat(node.status().problems()).singleElement().asString().contains("is damaged", "corrosion restore");
            assertThat(DiskDamage.beside(cluster.database("a"), "-wal")).isNotEmptyFile();
        }
    }
}
