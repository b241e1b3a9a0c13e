package dev.corrosion.spring.autoconfigure.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.spring.autoconfigure.opening.EarlyDatabase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.mock.env.MockEnvironment;

/** The start of a node without members whose database is damaged. */
class DamagedDatabaseTests {

    @Test
    void earlyReadMovesNoOldWalIntoTheFile(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("corrosion.db");
        Path wal = directory.resolve("corrosion.db-wal");
        CorrosionOptions options = CorrosionOptions.builder()
                .database(file)
                .schema(
                        "CREATE TABLE t (k TEXT PRIMARY KEY, v BLOB); CREATE TABLE other (k INTEGER PRIMARY KEY, v BLOB)")
                .host("127.0.0.1")
                .port(0)
                .build();
        Corrosion.open(options).close();
        byte[] old;
        try (Corrosion node = Corrosion.open(options)) {
            node.write(Statement.of("INSERT INTO other VALUES (1, zeroblob(20000))"));
            old = Files.readAllBytes(wal);
            node.write(Statement.of("INSERT INTO t VALUES ('later', zeroblob(20000))"));
        }
        Files.write(wal, old);

        assertThat(EarlyDatabase.read(file, "t", Statement.of("SELECT * FROM t"))
                        .orElseThrow())
                .hasSize(1);

        try (Corrosion node = Corrosion.open(options)) {
            assertThat(node.query(Statement.of("SELECT * FROM t"))).hasSize(1);
        }
    }

    @Test
    void namesTheNewestBackup(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("data/corrosion.db");
        CorrosionOptions options = CorrosionOptions.builder()
                .database(file)
                .host("127.0.0.1")
                .port(0)
                .build();
        Corrosion.open(options).close();
        Files.write(file, new byte[4096]);
        Files.createFile(directory.resolve("corrosion-2027-03-01T03-00-00Z.db"));
        Path newest = Files.createFile(directory.resolve("corrosion-2027-03-02T03-00-00Z.db"));

        assertThat(EarlyDatabase.read(file, "config", Statement.of("SELECT 1"))).isEmpty();
        FailureAnalysis analysis = new DamagedDatabaseAnalyzer(
                        new MockEnvironment().withProperty("corrosion.backup.directory", directory.toString()))
                .analyze(catchThrowable(() -> Corrosion.open(options)));

        assertThat(Objects.requireNonNull(analysis).getAction())
                .contains("corrosion restore " + newest + " --directory");
    }
}
