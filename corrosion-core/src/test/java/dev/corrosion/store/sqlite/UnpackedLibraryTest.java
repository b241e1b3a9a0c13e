package dev.corrosion.store.sqlite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.store.file.FileCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.sqlite.SQLiteJDBCLoader;

@Needs(Capability.UNIX_FILES)
class UnpackedLibraryTest {

    @ParameterizedTest
    @CsvSource({"open, java.io.tmpdir", "check, org.sqlite.tmpdir"})
    void killedProcessLeavesNoLibraryAndKeepsThoseOfOthers(String firstUse, String property, @TempDir Path directory)
            throws IOException {
        // Not in the directory of the test, which may be in memory that is mounted with noexec.
        Path temporary = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "unpacked");
        String other = "sqlite-" + SQLiteJDBCLoader.getVersion() + "-" + UUID.randomUUID() + "-libsqlitejdbc.so";
        List<Path> ofOthers = List.of(
                Files.createFile(temporary.resolve(other)), Files.createFile(temporary.resolve(other + ".lck")));
        Path log = directory.resolve("log");

        TestJvm.run(
                log,
                "-D" + property + "=" + temporary,
                UnpackedLibraryTest.class.getName(),
                firstUse,
                Files.createFile(directory.resolve("empty.db")).toString());

        try (Stream<Path> left = Files.list(temporary)) {
            assertThat(left).containsExactlyInAnyOrderElementsOf(ofOthers);
        }
    }

    /** The driver deletes each copy without a lock file, and logs an error if that fails, as when its owner has just deleted it. */
    @Test
    void startDoesNotLookAtTheCopiesOfOthers(@TempDir Path directory) throws IOException {
        Path temporary = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "unpacked");
        Path undeletable = temporary.resolve("sqlite-" + SQLiteJDBCLoader.getVersion() + "-other-libsqlitejdbc.so");
        Files.createDirectories(undeletable.resolve("content"));
        Path log = directory.resolve("log");

        TestJvm.run(
                log,
                "-Djava.io.tmpdir=" + temporary,
                UnpackedLibraryTest.class.getName(),
                "open",
                Files.createFile(directory.resolve("empty.db")).toString());

        assertThat(Files.readString(log)).doesNotContain("Failed to delete").contains("org.sqlite.tmpdir=null");
    }

    /** Ends as by a kill, without the hooks with which the driver deletes its files. */
    public static void main(String[] args) throws SQLException {
        Path file = Path.of(args[1]);
        try (Connection connection =
                args[0].equals("open") ? ConnectionFactory.openReader(file, 0) : FileCheck.openWithoutWal(file)) {
            connection.createStatement().execute("SELECT 1");
            System.out.println("org.sqlite.tmpdir=" + System.getProperty("org.sqlite.tmpdir"));
            Runtime.getRuntime().halt(0);
        }
    }
}
