package dev.corrosion.cli.backup;

import static dev.corrosion.cli.TestFiles.mode;
import static dev.corrosion.cli.TestFiles.setMode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.TestJvm;
import dev.corrosion.cli.CorrosionCommand;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.cli.TestFiles;
import dev.corrosion.sql.PlainSql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Damaged backups, and the modes and owners of files. */
@Tag("medium")
@NullUnmarked
@Needs({Capability.UNIX_FILES, Capability.SYMBOLIC_LINKS})
class RestoreTests {

    private static final String COUNT = "SELECT count(*) FROM todo";
    private static final int PAGE = 4096;

    private static TestAgent agent;
    private static byte[] intact;

    @TempDir
    Path directory;

    private Path backup;
    private Path data;

    @BeforeAll
    static void start(@TempDir Path home) throws IOException {
        agent = new TestAgent(home, "CREATE INDEX by_title ON todo (title);");
        agent.write("INSERT INTO todo (id, title) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n"
                + " WHERE i < 1200) SELECT i, 'title ' || i FROM n");
        intact = Files.readAllBytes(agent.node.backup(home.resolve("backup.db")).file());
    }

    @AfterAll
    static void stop() {
        agent.close();
    }

    @BeforeEach
    void loseRows() throws IOException {
        agent.write("DELETE FROM todo");
        backup = Files.write(directory.resolve("backup.db"), intact);
        data = directory.resolve("data");
    }

    private Result restore(String... options) {
        return agent.run(Stream.concat(Stream.of("restore", backup.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    private void assertRefused(String what, byte[] content) throws IOException {
        Files.write(backup, content);
        for (String target : List.of("--table=todo", "--directory=" + data)) {
            Result result = restore(target);
            assertThat(result.err()).as(what).contains("nothing was restored");
            assertThat(result.status()).as(what).isEqualTo(1);
        }
        assertThat(agent.values(COUNT)).as(what).containsExactly(0L);
        assertThat(data).as(what).doesNotExist();
    }

    private void assertRefused(IntStream positions, Random random) throws IOException {
        for (int at : positions.toArray()) {
            byte[] changed = intact.clone();
            changed[at] ^= (byte) (1 + random.nextInt(255));
            assertRefused("changed at " + at, changed);
            assertRefused("cut at " + at, Arrays.copyOf(intact, at));
            System.arraycopy(intact, at + 1, changed, at, intact.length - at - 1);
            assertRefused("without the byte at " + at, Arrays.copyOf(changed, intact.length - 1));
        }
    }

    private static byte[] withoutChecksum() {
        byte[] earlier = intact.clone();
        Arrays.fill(earlier, 72, 92, (byte) 0);
        return earlier;
    }

    @Test
    void refusesChangedAndCutBackups() throws IOException {
        assertRefused(IntStream.of(intact.length - 1, 0, 18, 72), new Random(1));
        assertRefused("longer", Arrays.copyOf(intact, intact.length + PAGE));
        Files.copy(Path.of(agent.database + "-wal"), Path.of(backup + "-wal"));
        assertRefused("beside the WAL of another database", intact);
    }

    @Test
    @Tag("long")
    void refusesBackupsThatAreChangedOrCutAnywhere() throws IOException {
        Random random = new Random(2);
        assertRefused(random.ints(40, 0, intact.length), random);
    }

    @Test
    void checksStructureOfBackupsWithoutChecksum() throws IOException {
        int late = new String(intact, StandardCharsets.ISO_8859_1).indexOf("\0\0title 1150") + 2; // in the table
        byte[] lostPage = withoutChecksum();
        Arrays.fill(lostPage, late / PAGE * PAGE, (late / PAGE + 1) * PAGE, (byte) 0);
        assertRefused("lost page", lostPage);
        byte[] unlikeIndex = withoutChecksum();
        unlikeIndex[late] = 'T';
        assertRefused("value that differs from its index", unlikeIndex);
        assertRefused("last byte cut", Arrays.copyOf(withoutChecksum(), intact.length - 1));

        Files.write(backup, withoutChecksum());
        assertThat(restore("--table=todo").err()).contains("has no checksum", "1200 rows of todo restored");
        assertThat(restore("--directory=" + data).status()).isZero();
    }

    @Test
    void staleIndexIsNoDamageOfABackup() throws Exception {
        Files.write(backup, withoutChecksum());
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + backup)) {
            PlainSql.execute(
                    connection,
                    List.of(
                            "CREATE INDEX stale ON todo (title || 1)",
                            "PRAGMA writable_schema = ON",
                            "UPDATE sqlite_schema SET sql = replace(sql, '1', '2') WHERE name = 'stale'"));
        }

        assertThat(restore("--table=todo").err()).contains("1200 rows of todo restored");
    }

    @Test
    void restoresDatabaseThatWasOnceABackup() throws IOException {
        Path used = Files.createDirectory(directory.resolve("used"));
        backup = Files.move(backup, used.resolve("corrosion.db"));
        try (TestAgent other = new TestAgent(used)) {
            other.write("DELETE FROM todo WHERE id > 3");
            assertThat(restore("--directory=" + data).err()).contains("nothing was restored", "corrosion.db-wal");
        }
        assertThat(restore("--table=todo").err()).contains("has no checksum", "3 rows of todo restored");
    }

    @Test
    void saysHowManyRowsWereWrittenBeforeFailure() {
        Result result = restore("--table=todo", "--where=json(iif(id < 700, 1, 'invalid'))");

        assertThat(result.status()).isEqualTo(1);
        assertThat(result.err()).contains("incomplete", "500 rows of todo");
        assertThat(agent.values(COUNT)).containsExactly(500L);
    }

    @Test
    void restoresLargeRows() {
        for (int id = 0; id < 40; id++) {
            agent.write("INSERT INTO todo (id, data) VALUES (?, zeroblob(900000))", id);
        }
        backup = agent.node.backup(directory.resolve("large.db")).file();
        agent.write("DELETE FROM todo");

        assertThat(restore("--table=todo").err()).isEqualTo("40 rows of todo restored\n");
    }

    @Test
    void namesColumnsThatCannotBeRestored() {
        try (TestAgent before = new TestAgent(
                        directory.resolve("before"),
                        "CREATE TABLE a (id INT NOT NULL PRIMARY KEY, gone TEXT); CREATE TABLE b (x INT NOT NULL PRIMARY KEY);");
                TestAgent now = new TestAgent(
                        directory.resolve("now"),
                        "CREATE TABLE a (id INT NOT NULL PRIMARY KEY); CREATE TABLE b (y INT NOT NULL PRIMARY KEY, x INT);")) {
            String file = before.node.backup(directory.resolve("b.db")).file().toString();

            assertThat(now.run("restore", file, "--table=a").err()).contains("column gone");
            assertThat(now.run("restore", file, "--table=b").err()).contains("nothing was restored", "key column y");
        }
    }

    @Test
    void restoresReadOnlyBackupThroughLinkAfterKilledAttempt() throws IOException {
        backup = Files.move(backup, directory.resolve("a?journal_mode=#%41.db"));
        setMode(backup, "r--r--r--");
        Files.createSymbolicLink(data, Files.createDirectory(directory.resolve("private")));
        Files.writeString(data.resolve("restoring-corrosion.db"), "half");

        assertThat(restore("--directory=" + data).err()).startsWith("Restored to");
        assertThat(data.toFile().list()).containsExactly("corrosion.db");
        assertThat(mode(data.resolve("corrosion.db"))).isEqualTo("rw-------");
        assertThat(restore("--table=todo", "--where=id = 1").err()).isEqualTo("1 row of todo restored\n");
        assertThat(backup).hasBinaryContent(intact);
    }

    @Test
    void givesFilesTheModeThatIsAskedFor() throws IOException {
        agent.run("backup", directory + "/private.db");
        assertThat(mode(directory.resolve("private.db"))).isEqualTo("rw-------");
        agent.run("backup", directory + "/shared.db", "--mode=0664");
        assertThat(mode(directory.resolve("shared.db"))).isEqualTo("rw-rw-r--");
        assertThat(agent.run("backup", directory + "/none.db", "--mode=999").err())
                .contains("such as 0640");
        assertThat(directory.resolve("none.db")).doesNotExist();

        assertThat(restore("--directory=" + data, "--mode=440").err()).contains("nothing was restored");
        restore("--directory=" + data, "--mode=640");
        assertThat(mode(data.resolve("corrosion.db"))).isEqualTo("rw-r-----");
    }

    @Test
    void givesFilesOfRootToOwnerOfDirectory() throws IOException {
        assumeTrue(Capability.CHANGING_OWNERS.isPresent());
        TestFiles.setOwner(Files.createDirectory(data), 10001, 10002);

        restore("--directory=" + data.resolve("a/b"));

        assertThat(List.of("a", "a/b", "a/b/corrosion.db"))
                .allSatisfy(
                        name -> assertThat(TestFiles.owner(data.resolve(name))).isEqualTo("10001:10002"));
    }

    @Test
    void sharesFilesOfRootWithGroupOfVolume() throws IOException {
        assumeTrue(Capability.CHANGING_OWNERS.isPresent());
        TestFiles.setOwner(Files.createDirectory(data), 0, 10002);
        Files.setAttribute(data, "unix:mode", 02777); // as fsGroup leaves an emptyDir

        restore("--directory=" + data.resolve("a"));

        assertThat(mode(data.resolve("a"))).startsWith("rwxrwx");
        assertThat(mode(data.resolve("a/corrosion.db"))).isEqualTo("rw-rw----");
        assertThat(TestFiles.owner(data.resolve("a/corrosion.db"))).isEqualTo("0:10002");
    }

    @Test
    void givesFilesToNamedOwnerOrRestoresNothing() throws IOException {
        assertThat(restore("--directory=" + data, "--owner=no-such-user").err())
                .contains("no-such-user", "nothing was restored");

        Result result = restore("--directory=" + data, "--owner=54321:54322");

        if (Capability.CHANGING_OWNERS.isPresent()) {
            assertThat(TestFiles.owner(data)).isEqualTo("54321:54322");
            assertThat(TestFiles.owner(data.resolve("corrosion.db"))).isEqualTo("54321:54322");
        } else {
            assertThat(result.err()).contains("nothing was restored", "as root");
            assertThat(data.resolve("corrosion.db")).doesNotExist();
        }
    }

    @Test
    void restoresWithoutDirectoryForTemporaryFiles() throws Exception {
        Files.write(backup, withoutChecksum());
        Process process = new ProcessBuilder(TestJvm.command(
                        "-Djava.io.tmpdir=" + directory.resolve("missing"),
                        CorrosionCommand.class.getName(),
                        "restore",
                        backup.toString(),
                        "--directory=" + data))
                .redirectErrorStream(true)
                .start();

        assertThat(process.getInputStream()).asString(StandardCharsets.UTF_8).contains("Restored to");
        assertThat(process.waitFor()).isZero();
    }

    @Test
    void refusesConditionsThatSqliteWouldMisread() {
        assertThat(restore("--table=todo", "--where=\"titel\" <> 'title 1'").err())
                .contains("no such column: titel");
        assertThat(restore("--table=todo", "--where=id IS NOT ?").err()).contains("write its value");
        assertThat(agent.values(COUNT)).containsExactly(0L);

        assertThat(restore("--table=todo", "--where=\"title\" IN (\"title 1\", '\"?') -- one")
                        .err())
                .contains("1 row of");
    }

    @Test
    void saysThatPreviewIsCut() {
        assertThat(restore("--table=todo", "--dry-run").err()).contains("first 50", "1200 rows");
        assertThat(restore("--table=todo", "--dry-run", "--csv").out()).hasLineCount(1201);
        assertThat(restore("--table=todo", "--dry-run", "--csv", "--where=0").out())
                .startsWith("id,")
                .hasLineCount(1);
    }

    @Test
    void refusesView() {
        assertThat(restore("--table=healthy_instances").err()).contains("nothing was restored", "view");
    }
}
