package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.NodeActivity.Part;
import dev.corrosion.Statement;
import dev.corrosion.store.TestDatabase;
import dev.corrosion.store.sqlite.CopyProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node on a full disk loses nothing, and reports the disk until there is space again, even without writes. */
class FullDiskTest {

    private static final int SMALL_BYTES = 6 << 20;

    @Test
    void reportsFullDiskUntilSpaceIsFree(@TempDir Path directory) throws Exception {
        mountSmallDisk(directory);
        try {
            Path ballast = Files.write(directory.resolve("ballast"), new byte[SMALL_BYTES / 3]);
            try (TestCluster cluster = new TestCluster(directory)) {
                Corrosion node = cluster.start("a");
                assertThat(node.status().problems()).isEmpty();

                assertThatExceptionOfType(CorrosionException.class).isThrownBy(() -> fill(node));
                assertThat(node.status().problems())
                        .singleElement()
                        .asString()
                        .contains("full", "make room on the disk");
                assertThat(node.status().activity().problems())
                        .hasEntrySatisfying(
                                Part.DATABASE, problems -> assertThat(problems).hasSize(1))
                        .containsEntry(Part.SYNC, List.of());

                Files.delete(ballast);
                await().untilAsserted(() -> assertThat(node.status().problems()).isEmpty());
            }
        } finally {
            assertThat(run("umount", directory.toString())).isTrue();
        }
    }

    /** The checkpoint that follows a backup writes the new header, and then fails where the file must grow. */
    @Test
    void backupToAnotherDiskSucceedsAndLosesNothing(@TempDir Path directory, @TempDir Path backups) throws Exception {
        mountSmallDisk(directory);
        try {
            Path file = directory.resolve("app.db");
            Path ballast = directory.resolve("ballast");
            try (TestDatabase test = new TestDatabase(file)) {
                test.database.copy(backups.resolve("first.db"), CopyProgress.NONE);
                test.execute("CREATE TABLE added (a); INSERT INTO large (bytes) VALUES (zeroblob(100000))");
                test.database.write(test.insert(1)).join();
                assertThatIOException().isThrownBy(() -> Files.write(ballast, new byte[SMALL_BYTES]));

                Throwable failure =
                        catchThrowable(() -> test.database.copy(backups.resolve("second.db"), CopyProgress.NONE));
                Files.delete(ballast);

                test.database.write(test.insert(2)).join();
                assertThat(failure).isNull();
            }
            try (TestDatabase restarted = new TestDatabase(file);
                    TestDatabase backup = new TestDatabase(backups.resolve("second.db"))) {
                assertThat(restarted.damage()).isEmpty();
                assertThat(restarted.values()).containsExactly(1L, 2L);
                assertThat(backup.values()).containsExactly(1L);
            }
        } finally {
            assertThat(run("umount", directory.toString())).isTrue();
        }
    }

    private static void mountSmallDisk(Path directory) throws IOException, InterruptedException {
        assumeTrue(
                run("mount", "-t", "tmpfs", "-o", "size=" + SMALL_BYTES, "tmpfs", directory.toString()),
                "only root can mount");
    }

    private static void fill(Corrosion node) {
        for (int i = 0; i < SMALL_BYTES; i++) {
            node.write(Statement.of("INSERT INTO todo (id, title) VALUES (?, hex(randomblob(20000)))", "t" + i));
        }
    }

    private static boolean run(String... command) throws IOException, InterruptedException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        } catch (IOException e) {
            return false; // not on this system
        }
    }
}
