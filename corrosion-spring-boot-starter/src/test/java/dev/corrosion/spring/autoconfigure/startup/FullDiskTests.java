package dev.corrosion.spring.autoconfigure.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** A node on a small file system, where SQLite behaves as on any full disk. */
@Tag("medium")
class FullDiskTests {

    private final Path directory;
    private boolean mounted;

    FullDiskTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @BeforeEach
    void mount() throws InterruptedException {
        mounted = run("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", directory.toString());
        assumeTrue(mounted, "only root can mount");
    }

    @AfterEach
    void unmount() throws InterruptedException {
        assertThat(!mounted || run("umount", directory.toString())).isTrue();
    }

    private static boolean run(String... command) throws InterruptedException {
        try {
            return new ProcessBuilder(command).inheritIO().start().waitFor() == 0;
        } catch (IOException e) {
            return false; // the command does not exist on this system
        }
    }

    private Corrosion open() {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .host("127.0.0.1")
                .port(0)
                .schema("CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, bytes BLOB)")
                .build());
    }

    private Path fill(int spare) throws IOException {
        Path ballast = directory.resolve("ballast");
        Files.deleteIfExists(ballast);
        return Files.write(ballast, new byte[(int) Files.getFileStore(directory).getUsableSpace() - spare]);
    }

    @Test
    void startNamesTheFullDiskWhereverItFails() throws IOException {
        int failures = 0;
        for (int spare = 0; spare <= 96 << 10; spare += 8 << 10) {
            fill(spare);
            Throwable failure = catchThrowable(() -> open().close());
            if (failure != null) {
                failures++;
                FailureAnalysis analysis = Objects.requireNonNull(
                        new CorrosionFailureAnalyzer().analyze(new BeanCreationException("corrosion", "", failure)));
                assertThat(failure).hasMessageNotContaining("rollback");
                assertThat(analysis.getAction()).as(analysis.getDescription()).contains("Free space");
            }
        }
        assertThat(failures).isPositive();
        Files.delete(directory.resolve("ballast"));
        open().close();
    }

    @Test
    void staysDownWhileOnlySmallWritesSucceed() throws IOException {
        try (Corrosion node = open()) {
            Path ballast = fill(200 << 10);
            assertThat(catchThrowable(() -> node.write(Statement.of("INSERT INTO t VALUES (1, randomblob(500000))"))))
                    .hasMessageContaining("disk is full");

            node.write(Statement.of("INSERT INTO t VALUES (2, NULL)")); // into the blocks that the WAL has got
            assertThat(node.status().problems()).singleElement().asString().contains("disk is full");
            await().until(() -> !node.syncState().isReady());

            Files.delete(ballast);
            await().until(() ->
                    node.status().problems().isEmpty() && node.syncState().isCurrent());
        }
    }
}
