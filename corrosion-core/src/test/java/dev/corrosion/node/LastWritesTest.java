package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node may lose its disk when it has stopped without a warning. */
class LastWritesTest {

    @Test
    void memberHasTheLastWriteWhenTheNodeIsClosed(@TempDir Path directory) {
        try (Corrosion staying =
                Corrosion.open(options(directory.resolve("a.db")).build())) {
            try (Corrosion leaving = Corrosion.open(options(directory.resolve("b.db"))
                    .bootstrap(List.of("127.0.0.1:" + staying.status().address().getPort()))
                    .waitForSync(Duration.ofMinutes(1))
                    .build())) {
                await().until(() -> leaving.unavailable().isEmpty());
                // Too large for a broadcast, so that it has to be fetched.
                leaving.write(
                        Statement.of("INSERT INTO t SELECT key, randomblob(300000) FROM json_each('[1, 2, 3, 4]')"));
            }
            assertThat(staying.query(Statement.of("SELECT k FROM t"))).hasSize(4);
        }
    }

    @Test
    void nodeWithDefaultOptionsHandsOverWithoutHavingJoinedAndTheLastNodeWarns(@TempDir Path directory) {
        try (LogLines log = new LogLines()) {
            try (Corrosion staying =
                    Corrosion.open(options(directory.resolve("a.db")).build())) {
                try (Corrosion job = Corrosion.open(options(directory.resolve("b.db"))
                        .bootstrap(List.of(
                                "127.0.0.1:" + staying.status().address().getPort()))
                        .build())) {
                    job.write(Statement.of("INSERT INTO t VALUES (1, randomblob(300000))"));
                    job.write(Statement.of("INSERT INTO t VALUES (2, 2)"));
                }

                assertThat(staying.query(Statement.of("SELECT k FROM t"))).hasSize(2);
                assertThat(log.containing("Failed to hand over")).isZero();
                staying.write(Statement.of("INSERT INTO t VALUES (3, 3)"));
            }
            assertThat(log.containing("Failed to hand over 3 transaction(s)")).isOne();
        }
    }

    @Test
    void nodeWithoutAClusterDoesNotWarn(@TempDir Path directory) {
        try (LogLines log = new LogLines()) {
            try (Corrosion alone =
                    Corrosion.open(options(directory.resolve("a.db")).build())) {
                alone.write(Statement.of("INSERT INTO t VALUES (1, 1)"));
            }
            assertThat(log.containing("Failed to hand over")).isZero();
        }
    }

    private static CorrosionOptions.Builder options(Path database) {
        return CorrosionOptions.builder()
                .database(database)
                .port(0)
                .schema("CREATE TABLE t (k INTEGER PRIMARY KEY, v);");
    }
}
