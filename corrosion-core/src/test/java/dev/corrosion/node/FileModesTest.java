package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.internal.FileMode;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Needs(Capability.UNIX_FILES)
class FileModesTest {

    private final Path directory;
    private final TestCluster cluster;

    FileModesTest(@TempDir Path directory) {
        this.directory = directory;
        this.cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void createsOnlyPrivateFiles() throws IOException {
        SnapshotPolicy early = new SnapshotPolicy(20, Long.MAX_VALUE, 20, 0);
        Corrosion a = cluster.start(cluster.options("a", TestCluster.NO_SECRET), early);
        for (int i = 0; i < 30; i++) {
            TestCluster.add(a, "a" + i);
        }
        a.subscribe(Statement.of("SELECT id FROM todo"), SubscriptionOptions.DEFAULT.durable())
                .blockFirst();
        a.backup(directory.resolve("a/backup.db"));
        TestCluster.awaitFlushed(a);
        Corrosion b = cluster.start(cluster.options("b", TestCluster.NO_SECRET), early);
        await().until(() -> b.status().counters().getOrDefault("corrosion.snapshots.installed", 0L) == 1);

        try (Stream<Path> listed = Files.list(directory.resolve("a"))) {
            List<Path> files = listed.toList();
            assertThat(files.toString()).contains("-wal", "-shm", "-subscriptions-wal", ".snapshot", ".actor", ".lock");
            assertThat(files).allSatisfy(file -> assertThat(mode(file)).isEqualTo("rw-------"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "PRAGMA encoding = 'UTF-16'; CREATE TABLE t (a); DROP TABLE t"})
    void keepsModeOfExistingDatabase(String content) throws IOException, SQLException {
        Files.createDirectories(directory.resolve("a"));
        Path database = Files.createFile(cluster.database("a"));
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
                java.sql.Statement statement = connection.createStatement()) {
            statement.executeUpdate(content);
        }
        FileMode.parse("0640").grant(database);

        Corrosion node = cluster.start("a");

        for (String suffix : List.of("", "-wal", "-shm")) {
            assertThat(mode(Path.of(database + suffix))).isEqualTo("rw-r-----");
        }
        assertThat(mode(node.backup(directory.resolve("backup.db")).file())).isEqualTo("rw-------");
    }

    @Test
    void worksWithoutPosixPermissions() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("a.zip"), Map.of("create", "true"))) {
            Path file = zip.getPath("/a/b");
            assertThat(FileMode.isSupported(file)).isFalse();

            FileMode.createPrivateDirectory(zip.getPath("/a"));
            FileMode.createPrivate(file);
            FileMode.parse("0640").grant(file);

            assertThat(file).exists();
        }
    }
}
