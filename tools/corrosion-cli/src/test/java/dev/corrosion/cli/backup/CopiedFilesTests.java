package dev.corrosion.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands that read a database file whose WAL was copied at another time. */
@NullUnmarked
class CopiedFilesTests {

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Copy(byte[] file, byte[] wal) {}

    private static Copy earlier;
    private static Copy later;
    private static byte[] stopped;

    @TempDir
    Path directory;

    @BeforeAll
    static void copyFiles(@TempDir Path data) throws IOException {
        Path file = data.resolve("corrosion.db");
        run(file, "first");
        earlier = run(file, "old");
        later = run(file, "new");
        stopped = Files.readAllBytes(file);
    }

    private static Copy run(Path file, String value) throws IOException {
        try (Corrosion node = Corrosion.open(CorrosionOptions.builder()
                .database(file)
                .schema("CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT)")
                .port(0)
                .build())) {
            node.write(Statement.of("REPLACE INTO t VALUES (1, ?)", value));
            return new Copy(Files.readAllBytes(file), Files.readAllBytes(Path.of(file + "-wal")));
        }
    }

    private Path place(byte[] file, byte[] wal) throws IOException {
        Files.write(directory.resolve("corrosion.db-wal"), wal);
        return Files.write(directory.resolve("corrosion.db"), file);
    }

    private static Result query(Path file) {
        return TestAgent.runWithoutAgent("query", "--file=" + file, "SELECT v FROM t");
    }

    @Test
    void queryWarnsOfAnOldWalAndChangesNothing() throws IOException {
        Path file = place(stopped, earlier.wal());

        assertThat(query(file).err()).contains("Warning", "is older than its database", "use a copy");

        assertThat(file).hasBinaryContent(stopped);
        assertThat(Path.of(file + "-wal")).hasBinaryContent(earlier.wal());
        assertThat(query(Files.copy(file, directory.resolve("alone.db"))).out()).contains("new");
    }

    @Test
    void queryWarnsOfAnOldFile() throws IOException {
        assertThat(query(place(earlier.file(), later.wal())).err()).contains("older than its WAL");
    }

    @Test
    void filesOfAKilledNodeNeedNoWarning() throws IOException {
        Result result = query(place(later.file(), later.wal()));

        assertThat(result.out()).contains("new");
        assertThat(result.err()).doesNotContain("Warning");
    }

    @Test
    void restoreRefusesAnOldWal() throws IOException {
        Result result = TestAgent.runWithoutAgent(
                "restore", place(stopped, earlier.wal()).toString(), "--directory=" + directory.resolve("new"));

        assertThat(result.err()).contains("nothing was restored", "is older than its database");
    }

    @Test
    void filesOfAKilledNodeAreRestoredAsTheRefusalAdvises() throws IOException, SQLException {
        Path file = place(later.file(), later.wal());
        Path copy = directory.resolve("copy.db");
        String target = "--directory=" + directory.resolve("new");
        assertThat(TestAgent.runWithoutAgent("restore", file.toString(), target).err())
                .contains("VACUUM INTO");

        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            PlainSql.update(connection, "VACUUM INTO ?", copy.toString());
        }
        TestAgent.runWithoutAgent("restore", copy.toString(), target);

        assertThat(query(directory.resolve("new/corrosion.db")).out()).contains("new");
    }

    /** A dangling link stands for a read-only directory, in which root could still create the index. */
    @Test
    @Needs(Capability.SYMBOLIC_LINKS)
    void copyWhoseWalIndexCannotBeCreatedGetsAdvice() throws IOException {
        Path file = place(later.file(), later.wal());
        Files.createSymbolicLink(Path.of(file + "-shm"), file.resolveSibling("missing/index"));

        assertThat(query(file).err()).contains("copy the database and its -wal file into a writable directory");
    }
}
