package dev.corrosion.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionException;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.internal.FileMode;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.TestDatabase;
import dev.corrosion.store.sqlite.CopyProgress;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Acknowledged writes survive a crash, whatever applications, tools and people do with the files meanwhile. */
@Tag("medium")
class FilesInUseTest {

    private static final String VACUUM_TO_AUTO = "PRAGMA auto_vacuum = FULL; VACUUM";

    private final Path directory;
    private final Path file;

    FilesInUseTest(@TempDir(factory = TempDirFactory.Standard.class) Path directory) throws IOException {
        this.directory = directory;
        this.file = directory.toRealPath().resolve("data").resolve("app.db");
    }

    /** Counts rows with a program that takes itself for the last user if the locks of the node are missing. */
    private long countOutside() throws SQLException, IOException {
        try {
            Process shell = new ProcessBuilder("sqlite3", file.toString(), "SELECT count(*) FROM t")
                    .redirectErrorStream(true)
                    .start();
            return Long.parseLong(new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip());
        } catch (IOException e) {
            return countInThisProcess(); // sqlite3 is not installed
        }
    }

    /** Counts rows with the driver, which keeps the WAL if its index is in use. */
    private long countInThisProcess() throws SQLException {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement statement = connection.createStatement();
                ResultSet row = statement.executeQuery("SELECT count(*) FROM t")) {
            return row.getLong(1);
        }
    }

    private void create(String autoVacuum) throws IOException, SQLException {
        Files.createDirectories(Objects.requireNonNull(file.getParent()));
        try (Connection creator = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            TestDatabase.run(creator, "PRAGMA auto_vacuum = " + autoVacuum + "; CREATE TABLE t (a PRIMARY KEY)");
        }
    }

    private void requireRows(long count) {
        try (TestDatabase test = new TestDatabase(file)) {
            assertThat(test.values())
                    .isEqualTo(LongStream.rangeClosed(1, count).boxed().toList());
            assertThat(test.damage()).isEmpty();
        }
    }

    @Test
    @Needs(Capability.INODES)
    void survivesReadsOfTheFileByTheApplicationAndAnotherProgram() throws Exception {
        int rounds = 30; // the other program runs before or after the locks are renewed
        try (OtherProcess node = new OtherProcess(file)) {
            for (int i = 1; i <= rounds; i++) {
                assertThat(node.tell("read")).isEqualTo("read");
                assertThat(i % 3 == 0 ? countInThisProcess() : countOutside()).isEqualTo(i - 1);
                assertThat(node.tell("insert " + i)).isEqualTo("inserted " + i);
                assertThat(node.tell("count")).isEqualTo("" + i);
            }
            assertThat(node.tell("failure")).isEqualTo("none");
            node.kill();
        }
        requireRows(rounds);
    }

    @Test
    @Needs(Capability.INODES)
    void survivesCopiesOfTheDirectoryByTheApplication() throws Exception {
        int rounds = 20;
        try (OtherProcess node = new OtherProcess(file)) {
            for (int i = 1; i <= rounds; i++) {
                assertThat(node.tell("copy " + directory.resolve("copy" + i))).isEqualTo("copied");
                assertThat(i % 3 == 0 ? countInThisProcess() : countOutside()).isEqualTo(i - 1);
                assertThat(node.tell("insert " + i)).isEqualTo("inserted " + i);
                assertThat(node.tell("count")).isEqualTo("" + i);
            }
            node.kill();
        }
        requireRows(rounds);
    }

    /** The file grows between two checkpoints, which SQLite does without a new change counter in the header. */
    @Test
    void survivesRepeatedCheckpointsOfAnotherProgram() throws Exception {
        try (TestDatabase test = new TestDatabase(file);
                Connection other = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement checkpoint = other.createStatement()) {
            for (int round = 1; round <= 5; round++) {
                String grow = "INSERT INTO large (bytes) VALUES (zeroblob(100000))";
                test.database
                        .write(connection -> {
                            TestDatabase.run(connection, grow);
                            return true;
                        })
                        .join();
                checkpoint.execute("PRAGMA wal_checkpoint(PASSIVE)");
                test.database.write(test.insert(round)).join();
            }

            assertThat(test.values()).containsExactly(1L, 2L, 3L, 4L, 5L);
        }
    }

    /** VACUUM stands for the installation of a snapshot, which also replaces the content with fewer pages. */
    @ParameterizedTest
    @CsvSource({
        "NONE, CREATE TABLE added (a)",
        "NONE, DROP TABLE large",
        "NONE, DELETE FROM large; VACUUM",
        "FULL, DELETE FROM large"
    })
    void survivesChangesOfTheHeaderBetweenCheckpointsOfAnotherProgram(String autoVacuum, String change)
            throws Exception {
        create(autoVacuum);
        try (TestDatabase test = new TestDatabase(file);
                Connection other = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement checkpoint = other.createStatement()) {
            test.execute("INSERT INTO large (bytes) VALUES (zeroblob(100000))");
            checkpoint.execute("PRAGMA wal_checkpoint(PASSIVE)");
            test.database.write(test.insert(1)).join();

            test.execute(change);
            checkpoint.execute("PRAGMA wal_checkpoint(PASSIVE)");
            test.database.write(test.insert(2)).join();
        }
        requireRows(2);
    }

    /** The file has the size of an earlier commit, which is smaller than both its last size and the current database. */
    @ParameterizedTest
    @ValueSource(strings = {"NONE", "FULL"})
    void survivesGrowthAfterAutoVacuumAndCheckpointOfAnotherProgram(String atStart) throws Exception {
        create(atStart);
        String grow = "INSERT INTO large (bytes) VALUES (zeroblob(100000))";
        try (TestDatabase test = new TestDatabase(file);
                Connection other = DriverManager.getConnection("jdbc:sqlite:" + file);
                Statement checkpoint = other.createStatement()) {
            test.database.write(test.insert(1)).join();
            test.execute(grow);
            test.execute(VACUUM_TO_AUTO);
            checkpoint.execute("PRAGMA wal_checkpoint(PASSIVE)");

            test.execute("DELETE FROM large");
            checkpoint.execute("PRAGMA wal_checkpoint(PASSIVE)");
            test.execute(grow);
            test.database.write(test.insert(2)).join();
        }
        requireRows(2);
    }

    /** The reader makes some checkpoints partial. A VACUUM may turn auto-vacuum on, as the snapshot of another node can. */
    @ParameterizedTest
    @CsvSource({"NONE, 1", "FULL, 2", "FULL, 3", "INCREMENTAL, 4"})
    void survivesRandomCommitsAndCheckpointsOfAnotherProgram(String autoVacuum, long seed) throws Exception {
        create(autoVacuum);
        Random random = new Random(seed);
        int rows = 0;
        try (TestDatabase test = new TestDatabase(file);
                Connection other = DriverManager.getConnection("jdbc:sqlite:" + file);
                Connection reader = DriverManager.getConnection("jdbc:sqlite:" + file)) {
            reader.setAutoCommit(false);
            for (int step = 0; step < 300; step++) {
                switch (random.nextInt(12)) {
                    case 0, 1, 2 ->
                        test.execute("INSERT INTO large (bytes) VALUES (zeroblob(" + random.nextInt(50_000) + "))");
                    case 3 -> test.execute("DELETE FROM large WHERE rowid % 3 <> " + random.nextInt(3));
                    case 4 -> test.execute("PRAGMA incremental_vacuum");
                    case 5 ->
                        test.execute(random.nextInt(4) == 0 ? VACUUM_TO_AUTO : "CREATE TABLE added" + step + " (a)");
                    case 6 -> PlainSql.number(reader, "SELECT count(*) FROM t");
                    case 7 -> reader.rollback();
                    case 8, 9, 10 -> PlainSql.number(other, "PRAGMA wal_checkpoint(PASSIVE)");
                    default -> test.database.write(test.insert(++rows)).join();
                }
            }
        }
        requireRows(rows);
    }

    @Test
    void keepsAnotherDatabaseWithTheSameChangeCounterAndMoreSchemaChanges() throws Exception {
        Path other = directory.resolve("other.db");
        try (TestDatabase test = new TestDatabase(other)) {
            test.execute("CREATE TABLE added (a)");
            test.database.write(test.insert(1)).join();
        }
        try (TestDatabase test = new TestDatabase(file)) {
            test.database.write(test.insert(7)).join();
            test.database.copy(directory.resolve("copy"), CopyProgress.NONE); // ends with a checkpoint
            byte[] content = Files.readAllBytes(other);
            // The change counter, and its copy that makes the size in the header valid.
            for (int offset : new int[] {24, 92}) {
                System.arraycopy(Files.readAllBytes(file), offset, content, offset, Integer.BYTES);
            }

            Files.write(file, content);
            requireEnd(test, "another database was copied over the file");
        }
        requireRows(1);
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, CREATE TABLE added (a)",
        "NONE, INSERT INTO large (bytes) VALUES (zeroblob(100000))",
        "FULL, INSERT INTO large (bytes) VALUES (zeroblob(100000))"
    })
    void keepsAnOlderCopyWithTheSameChangeCounter(String autoVacuum, String change) throws Exception {
        create(autoVacuum);
        try (TestDatabase test = new TestDatabase(file)) {
            test.execute("INSERT INTO large (bytes) VALUES (zeroblob(20000))");
            test.execute("DELETE FROM large");
            test.database.write(test.insert(1)).join();
            test.database.copy(directory.resolve("first"), CopyProgress.NONE); // ends with a checkpoint
            byte[] older = Files.readAllBytes(file);
            test.execute(change);
            test.database.write(test.insert(2)).join();
            test.database.copy(directory.resolve("second"), CopyProgress.NONE);

            Files.write(file, older);
            requireEnd(test, "another database was copied over the file");
        }
        requireRows(1);
    }

    @Tag("long")
    @Test
    @Needs(Capability.INODES)
    void survivesForeignReadsUnderHeavyWrites() throws Exception {
        Path acknowledged = directory.resolve("acknowledged");
        try (OtherProcess node = new OtherProcess(file)) {
            assertThat(node.tell("stream " + acknowledged)).isEqualTo("streaming");
            long before = 0;
            for (int i = 1; i <= 60; i++) {
                assertThat(node.tell("read")).isEqualTo("read");
                // A program fails if it starts after the previous one has deleted the WAL, and before the node restores
                // it.
                long seen = await().ignoreExceptionsMatching(
                                e -> String.valueOf(e.getMessage()).contains("disk I/O error"))
                        .until(this::countOutside, count -> true);
                assertThat(seen).isGreaterThanOrEqualTo(before);
                before = seen;
            }
            assertThat(node.tell("failure")).isEqualTo("none");
            node.kill();
        }
        List<String> lines = Files.readAllLines(acknowledged);
        try (TestDatabase test = new TestDatabase(file)) {
            assertThat(test.damage()).isEmpty();
            assertThat((long) test.values().size())
                    .isGreaterThanOrEqualTo(lines.size())
                    .isGreaterThan(100);
        }
    }

    @Test
    @Needs(Capability.INODES)
    void restoresADeletedWal() throws IOException {
        try (TestDatabase test = new TestDatabase(file)) {
            test.database.write(test.insert(1)).join();
            Files.delete(file.resolveSibling("app.db-wal"));
            Files.delete(file.resolveSibling("app.db-shm"));
            test.database.write(test.insert(2)).join();
            assertThat(file.resolveSibling("app.db-wal")).exists();
            Files.delete(file.resolveSibling("app.db-wal"));
            await().until(() -> Files.exists(file.resolveSibling("app.db-wal"))); // restored without a write
            assertThat(test.values()).containsExactly(1L, 2L);
        }
        requireRows(2);
        try (Stream<Path> left = Files.list(Objects.requireNonNull(file.getParent()))) {
            assertThat(left.map(one -> one.getFileName().toString()))
                    .containsExactlyInAnyOrder(".gitignore", "app.db", "app.db.gate", "app.db.lock");
        }
    }

    @Test
    @Needs(Capability.INODES)
    void savesTheContentWhenTheFileIsReplaced() throws Exception {
        try (TestDatabase test = new TestDatabase(file)) {
            test.database.write(test.insert(1)).join();
            Path backup = directory.resolve("backup");
            TestDatabase.copyFile(file, backup);
            test.database.write(test.insert(2)).join();

            Files.move(backup, file, StandardCopyOption.REPLACE_EXISTING);
            requireEnd(test, "replaced by another file", "saved in " + file + ".saved-1", "Restart the node");
            assertThat(test.values()).as("reads go on").contains(1L, 2L);
        }
        requireRows(1);
        requireSaved(1, 2);
    }

    @Test
    @Needs(Capability.INODES)
    void savesTheContentWhenTheFileIsMoved() throws Exception {
        try (TestDatabase test = new TestDatabase(file)) {
            test.database.write(test.insert(1)).join();
            Files.move(file, directory.resolve("elsewhere"));
            await().until(() -> test.database.writerFailure().isPresent());
            requireEnd(test, "deleted or moved", "saved in " + file + ".saved-1");
            assertThat(file).doesNotExist();
        }
        requireSaved(1);
    }

    /** Requires these rows in the saved file; it may also contain a write that was rejected. */
    private void requireSaved(long... values) throws IOException {
        assertThat(FileMode.of(file.resolveSibling("app.db.saved-1"))).isEqualTo(FileMode.PRIVATE);
        Files.move(file.resolveSibling("app.db.saved-1"), file, StandardCopyOption.REPLACE_EXISTING);
        try (TestDatabase test = new TestDatabase(file)) {
            assertThat(test.values()).containsAll(LongStream.of(values).boxed().toList());
            assertThat(test.damage()).isEmpty();
        }
    }

    @Test
    @Needs(Capability.INODES)
    void doesNotPreventTheDeletionOfTheDirectory() throws Exception {
        try (TestDatabase test = new TestDatabase(file)) {
            test.database.write(test.insert(1)).join();
            Path data = Objects.requireNonNull(file.getParent());
            try (Stream<Path> files = Files.list(data)) {
                for (Path one : files.toList()) {
                    Files.delete(one);
                }
            }
            Files.delete(data);
            requireEnd(test, "Its directory was deleted, too");
            assertThat(data).doesNotExist();
        }
    }

    @Test
    void keepsAnOlderCopyThatWasWrittenIntoTheFile() throws Exception {
        // a copy by SQLite, and one of the bytes after the node's last checkpoint
        for (boolean bySqlite : new boolean[] {true, false}) {
            Files.deleteIfExists(file);
            Path backup = directory.resolve("backup" + bySqlite);
            try (TestDatabase test = new TestDatabase(file)) {
                test.database.write(test.insert(1)).join();
            }
            if (bySqlite) {
                TestDatabase.copyFile(file, backup);
            } else {
                Files.copy(file, backup);
            }
            try (TestDatabase test = new TestDatabase(file)) {
                test.database.write(test.insert(2)).join();
            }
            try (TestDatabase test = new TestDatabase(file)) {
                test.database.write(test.insert(3)).join();
                Files.write(file, Files.readAllBytes(backup)); // like cp
                requireEnd(test, "another database was copied over the file", "Restart the node");
            }
            assertThat(file).hasSameBinaryContentAs(backup);
            requireRows(1);
        }
    }

    private static void requireEnd(TestDatabase test, String... message) {
        assertThatThrownBy(() -> test.database.write(test.insert(100)).join())
                .hasCauseInstanceOf(CorrosionException.class)
                .satisfies(e -> assertThat(e.getMessage()).contains(message));
        await().until(() -> test.database.writerFailure().isPresent());
        assertThat(test.database.writerFailure()).get().asString().contains(message);
    }

    @Test
    @Needs(Capability.INODES)
    void renewsADroppedLockAgainstOtherNodes() throws Exception {
        try (OtherProcess node = new OtherProcess(file)) {
            assertThat(node.tell("copy " + directory.resolve("copy"))).isEqualTo("copied");
            assertThat(node.tell("insert 1")).isEqualTo("inserted 1");
            await().pollInSameThread().untilAsserted(() -> assertThatThrownBy(() -> new TestDatabase(file).close())
                    .hasMessageContaining("open in another node"));
        }
    }

    @Test
    @Needs(Capability.INODES)
    void endsWhenAnotherNodeHasTakenTheLock() throws Exception {
        try (OtherProcess node = new OtherProcess(file)) {
            for (int attempt = 0; node.tell("failure").equals("none"); attempt++) {
                assertThat(attempt).isLessThan(50);
                assertThat(node.tell("copy " + directory.resolve("copy" + attempt)))
                        .isEqualTo("copied");
                try (TestDatabase other = new TestDatabase(file)) { // before the lock is renewed
                    other.database.write(other.insert(1)).join();
                    await().until(() -> !node.tell("failure").equals("none"));
                } catch (CorrosionException e) {
                    assertThat(e).hasMessageContaining("open in another node"); // the lock was renewed in time
                }
            }
            assertThat(node.tell("failure")).contains("another node or process has opened the database");
            assertThat(node.tell("insert 2")).contains("nothing can be written until the node is restarted");
        }
        requireRows(1);
    }
}
