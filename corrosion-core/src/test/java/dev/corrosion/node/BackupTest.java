package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Backup;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeActivity.Part;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.node.snapshot.BackupWriter;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.sqlite.CopyProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupTest {

    private final Path directory;
    private final TestCluster cluster;
    private Corrosion node;

    BackupTest(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new TestCluster(directory);
    }

    @BeforeEach
    void start() {
        node = cluster.start("a");
        TestCluster.add(node, "1");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void restoresBackupAsNewNodeThatJoinsCluster() throws Exception {
        AtomicInteger written = new AtomicInteger(1);
        AtomicBoolean done = new AtomicBoolean();
        Thread writer = new Thread(() -> {
            while (!done.get()) {
                TestCluster.add(node, "" + (written.get() + 1));
                written.incrementAndGet();
            }
        });
        writer.start();
        int before;
        Backup backup;
        try {
            await().until(() -> written.get() > 20);
            before = written.get();
            backup = node.backup(directory.resolve("backup.db"));
        } finally {
            done.set(true);
            writer.join();
        }
        assertThat(backup.file()).isEqualTo(directory.resolve("backup.db")).hasSize(backup.bytes());
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files.map(file -> file.getFileName().toString())).containsExactlyInAnyOrder("a", "backup.db");
        }

        Path restored = cluster.database("b");
        Files.createDirectories(Objects.requireNonNull(restored.getParent()));
        Files.copy(backup.file(), restored);
        Corrosion alone =
                cluster.start(cluster.options("b", TestCluster.NO_SECRET).bootstrap(List.of()));
        assertThat(TestCluster.todos(alone)).hasSizeGreaterThanOrEqualTo(before);
        assertThat(alone.actorId()).isNotEqualTo(node.actorId());
        cluster.stop(alone);

        Corrosion joined = cluster.start("b");
        TestCluster.add(joined, "from the restored one");
        await().until(() -> TestCluster.todos(node).size() == written.get() + 1);
        TestCluster.awaitSame(node, joined);
        assertThat(node.status().problems()).isEmpty();
        assertThat(joined.status().problems()).isEmpty();
    }

    @Test
    void rejectsExistingTargetAndMissingDirectory() throws IOException {
        Path taken = Files.writeString(directory.resolve("taken"), "something");
        for (Path existing : List.of(taken, directory)) {
            assertThatThrownBy(() -> node.backup(existing))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContaining("never overwrites");
        }
        assertThat(taken).hasContent("something");
        assertThatThrownBy(() -> node.backup(directory.resolve("missing").resolve("backup.db")))
                .hasMessageContaining("the directory " + directory.resolve("missing") + " does not exist");
    }

    @Test
    void deletesIncompleteBackupWhenCancelled() throws IOException {
        Path file = directory.resolve("large.db");
        try (Database database = Database.open(file, DatabaseOptions.DEFAULTS, connection -> {
            try (java.sql.Statement statement = connection.createStatement()) {
                statement.execute("CREATE TABLE t AS WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                        + " WHERE i < 200000) SELECT i, hex(i) AS a FROM n");
                statement.execute("CREATE INDEX i ON t (a)");
            }
        })) {
            Path target = directory.resolve("backup.db");
            CopyProgress cancelling = (written, expected) -> {
                assertThat(expected).isPositive();
                return false;
            };
            assertThatThrownBy(() -> BackupWriter.write(database, target, cancelling))
                    .isInstanceOf(CorrosionException.class)
                    .hasMessageContaining("no backup was written");
            try (Stream<Path> files = Files.list(directory)) {
                assertThat(files).noneMatch(one -> one.getFileName().toString().startsWith("backup"));
            }
        }
    }

    @Test
    @Needs(Capability.INODES)
    void reportsProblemWhenDatabaseFileIsMoved() throws IOException {
        Files.move(cluster.database("a"), directory.resolve("moved"));
        await().untilAsserted(
                        () -> assertThat(node.status().activity().problems().get(Part.DATABASE))
                                .singleElement()
                                .asString()
                                .contains("was deleted or moved while the node was using it", "saved in"));
        assertThatThrownBy(() -> TestCluster.add(node, "2"))
                .hasMessageContaining("nothing can be written until the node is restarted");
        assertThat(TestCluster.todos(node)).hasSize(1);
    }
}
