package dev.corrosion.cli.backup;

import static dev.corrosion.cli.backup.Backups.sqlite3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Follows the advice of the errors of a start and of a restore. Each case begins with a stopped node that has one row, and a backup
 * of it. It must end with a running node that has the row and takes writes.
 */
@NullUnmarked
@Needs({Capability.UNIX_FILES, Capability.SYMBOLIC_LINKS})
@Tag("long")
class AdviceTests {

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER PRIMARY KEY, v TEXT);";
    private static final String MOVE_AWAY = "every other file whose name begins like it";

    private static byte[] intact;

    @TempDir
    Path home;

    private final List<AutoCloseable> running = new ArrayList<>();
    private Path backup;
    private Path data;
    private Path file;
    private CorrosionOptions.Builder options;
    private String message;

    private interface Step {
        void run(AdviceTests test) throws Exception;
    }

    /**
     * @param advice part of the error
     * @param cause ends with the error
     */
    private record Case(String name, String advice, Step cause, Step remedy) {
        @Override
        public String toString() {
            return name;
        }
    }

    static Stream<Case> errorsOfStart() {
        Step overwriteHeader = t -> t.damage(t.file, 0).start();
        Step dropTable = t -> t.sql("DROP TABLE t").start();
        Step revoke = t -> t.with(t.options.revoked(List.of(t.actor()))).start();
        Step changeType = t -> t.declare(SCHEMA.replace("TEXT", "BLOB")).start();
        Step linkToNothing = t -> {
            t.moveAway();
            Files.createSymbolicLink(t.file, t.home.resolve("elsewhere.db"));
            t.start();
        };
        return Stream.of(
                new Case("damaged, with a peer", MOVE_AWAY, overwriteHeader, t -> t.moveAway()
                        .joinPeer()),
                new Case("damaged, alone", "restore the newest backup", overwriteHeader, t -> t.moveAway()
                        .restores()),
                new Case("table dropped, with a peer", MOVE_AWAY, dropTable, t -> t.moveAway()
                        .joinPeer()),
                new Case("table dropped, alone", "restore a backup", dropTable, t -> t.moveAway()
                        .restores()),
                new Case("format of a preview", MOVE_AWAY, t -> t.format(1).start(), t -> t.moveAway()
                        .joinPeer()),
                new Case("newer format", MOVE_AWAY, t -> t.format(99).start(), t -> t.moveAway()
                        .joinPeer()),
                new Case("revoked, new identity", MOVE_AWAY, revoke, t -> t.moveAway()
                        .joinPeer()),
                new Case("revoked by mistake", "remove it from the list", revoke, t -> t.options.revoked(List.of())),
                new Case(
                        "missing list of revocations",
                        "revoked-file",
                        t -> t.with(t.options.revokedFile(t.home.resolve("list")))
                                .start(),
                        t -> Files.createFile(t.home.resolve("list"))),
                new Case(
                        "in use",
                        "a separate file for each node",
                        t -> t.keep(t.open()).start(),
                        t -> t.with(t.options.database(t.home.resolve("other.db")))
                                .joinPeer()),
                new Case("link to nothing, file created", "create that file, empty", linkToNothing, t -> {
                    Files.createFile(t.home.resolve("elsewhere.db"));
                    t.joinPeer();
                }),
                new Case("link to nothing, removed", "remove the link", linkToNothing, t -> {
                    Files.delete(t.file);
                    t.joinPeer();
                }),
                new Case(
                        "directory is a file",
                        "corrosion.node.data-directory",
                        t -> t.with(t.options.database(t.backup.resolve("corrosion.db")))
                                .start(),
                        t -> t.options.database(t.file)),
                new Case(
                        "question mark",
                        "corrosion.node.data-directory",
                        t -> t.with(t.options.database(t.home.resolve("a?b/corrosion.db")))
                                .start(),
                        t -> t.options.database(t.file)),
                new Case(
                        "unreadable file of the identity",
                        "move it away, and the node takes a new identity",
                        t -> {
                            Files.delete(t.actorFile());
                            Files.createDirectory(t.actorFile());
                            t.start();
                        },
                        t -> Files.move(t.actorFile(), t.home.resolve("actor"))),
                new Case(
                        "port taken",
                        "cannot listen on UDP",
                        t -> {
                            DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                            t.keep(taken)
                                    .with(t.options.port(taken.getLocalPort()))
                                    .start();
                        },
                        t -> t.options.port(0)),
                new Case(
                        "no secret",
                        "bind to 127.0.0.1",
                        t -> t.with(t.options.host("0.0.0.0")).start(),
                        t -> t.options.host("127.0.0.1")),
                new Case(
                        "other type, allowed",
                        "allow-destructive=true",
                        changeType,
                        t -> t.options.allowDestructiveSchema(true)),
                new Case("other type, taken back", "Declare the column as it was", changeType, t -> t.declare(SCHEMA)),
                new Case(
                        "other key",
                        "declare a new table and copy the rows",
                        t -> t.declare("CREATE TABLE t (id INTEGER, v TEXT, PRIMARY KEY (id, v));")
                                .start(),
                        t -> {
                            t.declare(SCHEMA + "CREATE TABLE u (id INTEGER, v TEXT, PRIMARY KEY (id, v));");
                            try (Corrosion node = t.open()) {
                                node.write(Statement.of("INSERT INTO u SELECT * FROM t"));
                            }
                        }),
                new Case(
                        "other case of a name",
                        "so write t",
                        t -> t.declare(SCHEMA.replace(" t ", " T ")).start(),
                        t -> t.declare(SCHEMA)),
                new Case(
                        "unique index",
                        "Drop the index",
                        t -> t.sql("CREATE TABLE u (id TEXT PRIMARY KEY, v)", "CREATE UNIQUE INDEX i ON u (v)")
                                .declare(SCHEMA + "CREATE TABLE u (id TEXT PRIMARY KEY, v);")
                                .start(),
                        t -> t.sql("DROP INDEX i")),
                new Case(
                        "NULL as a key",
                        "give them a key",
                        t -> t.sql("CREATE TABLE u (id TEXT PRIMARY KEY)", "INSERT INTO u VALUES (NULL)")
                                .declare(SCHEMA + "CREATE TABLE u (id TEXT PRIMARY KEY);")
                                .start(),
                        t -> t.sql("UPDATE u SET id = 'a'")));
    }

    static Stream<Case> errorsOfRestore() {
        return Stream.of(
                new Case("node runs", "Stop it first", t -> t.keep(t.open()).restore(), t -> t.stopAll()
                        .moveAway()
                        .restores()),
                new Case("database exists", "Move the files corrosion.db*", AdviceTests::restore, t -> t.moveAway()
                        .restores()),
                new Case(
                        "damaged backup",
                        "Use another backup",
                        t -> t.moveAway().damage(t.backup, 5000).restore(),
                        t -> {
                            Files.write(t.backup, intact);
                            t.restores();
                        }),
                new Case(
                        "edited backup",
                        "VACUUM INTO",
                        t -> {
                            sqlite3(t.backup, "CREATE TABLE note (text)");
                            t.moveAway().restore();
                        },
                        t -> t.runAdvisedCommands().restores()),
                new Case(
                        "foreign log",
                        "move it away",
                        t -> {
                            Files.writeString(Path.of(t.backup + "-wal"), "of another file");
                            t.moveAway().restore();
                        },
                        t -> {
                            Files.move(Path.of(t.backup + "-wal"), t.home.resolve("log"));
                            t.restores();
                        }),
                new Case(
                        "file of a running node",
                        "Stop the node that uses the file",
                        t -> {
                            t.keep(t.open());
                            t.backup = t.file;
                            t.useDirectory("new").restore();
                        },
                        t -> t.stopAll().restores()),
                new Case(
                        "read-only mode",
                        "as 0640 does",
                        t -> t.moveAway().restore("--mode=0400"),
                        t -> t.restores("--mode=0640")),
                new Case(
                        "unknown owner",
                        "numbers are accepted",
                        t -> t.moveAway().restore("--owner=no-such-user"),
                        t -> t.restores("--owner=" + Files.getAttribute(t.data, "unix:uid"))),
                new Case(
                        "option for a node",
                        "leave one of them out",
                        t -> t.moveAway().restore("--token=t"),
                        AdviceTests::restores),
                new Case(
                        "wrong database",
                        "--database global",
                        t -> t.moveAway().restore("--database=shop"),
                        t -> t.restores("--database=global")),
                new Case(
                        "path like that of a named database",
                        "--database global",
                        t -> t.useDirectory("databases/app").restore(),
                        t -> t.restores("--database=global")),
                new Case(
                        "other database on purpose",
                        "restore a copy that says so",
                        t -> t.restore("--database=shop"),
                        t -> {
                            t.runAdvisedCommands().restores("--database=shop");
                            t.useDirectory("data/databases/shop");
                        }));
    }

    @BeforeAll
    static void backUp(@TempDir Path first) throws IOException {
        try (Corrosion node =
                Corrosion.open(options(first.resolve("corrosion.db"), SCHEMA).build())) {
            node.write(Statement.of("INSERT INTO t VALUES (1, 'kept')"));
            intact = Files.readAllBytes(node.backup(first.resolve("backup.db")).file());
        }
    }

    @BeforeEach
    void createNode() throws IOException {
        backup = Files.write(home.resolve("backup.db"), intact);
        useDirectory("data").restores();
        open().close();
    }

    @AfterEach
    void stop() throws Exception {
        stopAll();
    }

    @ParameterizedTest
    @MethodSource({"errorsOfStart", "errorsOfRestore"})
    void leadsToARunningNode(Case failure) throws Exception {
        failure.cause().run(this);
        // An empty data directory would also lack the named databases, of which this may be the only copy.
        assertThat(message).contains(failure.advice()).doesNotContain("empty data directory");

        failure.remedy().run(this);

        assertRuns();
    }

    @Test
    void damagedFileOfTheIdentityNeedsNoAdvice() throws IOException {
        Files.write(actorFile(), new byte[] {(byte) 0xff, (byte) 0xfe});

        assertRuns();
    }

    private void assertRuns() {
        try (Corrosion node = open()) {
            await().until(() ->
                    node.query(Statement.of("SELECT * FROM t WHERE v = 'kept'")).size() == 1);
            node.write(Statement.of("INSERT INTO t VALUES (2, 'new')"));
            assertThat(node.status().problems()).isEmpty();
        }
    }

    private static CorrosionOptions.Builder options(Path file, String schema) {
        return CorrosionOptions.builder().database(file).schema(schema).port(0);
    }

    private Corrosion open() {
        return Corrosion.open(options.build());
    }

    private void start() {
        message = catchThrowableOfType(CorrosionException.class, () -> open().close())
                .getMessage();
    }

    private Result run(String... more) {
        return TestAgent.runWithoutAgent(
                Stream.concat(Stream.of("restore", backup.toString(), "--directory=" + data), Stream.of(more))
                        .toArray(String[]::new));
    }

    private void restore(String... more) {
        Result result = run(more);
        assertThat(result.status()).isNotZero();
        message = result.err();
    }

    private void restores(String... more) {
        Result result = run(more);
        assertThat(result.status()).as(result.err()).isZero();
    }

    /** Runs the commands of the message, which make a copy of the backup. */
    private AdviceTests runAdvisedCommands() {
        Matcher command = Pattern.compile("sqlite3 (\\S+) \"([^\"]+)\"").matcher(message);
        backup = home.resolve("copy.db");
        while (command.find()) {
            sqlite3(home.resolve(command.group(1)), command.group(2).replace("copy.db", backup.toString()));
        }
        return this;
    }

    private AdviceTests useDirectory(String name) {
        data = home.resolve(name);
        file = data.resolve("corrosion.db");
        return declare(SCHEMA);
    }

    private AdviceTests declare(String schema) {
        return with(options(file, schema));
    }

    private AdviceTests with(CorrosionOptions.Builder changed) {
        options = changed;
        return this;
    }

    private AdviceTests sql(String... statements) {
        sqlite3(file, statements);
        return this;
    }

    private AdviceTests format(int format) {
        return sql("UPDATE __corrosion_meta SET value = " + format + " WHERE name = 'format'");
    }

    private AdviceTests damage(Path damaged, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(damaged);
        bytes[at] ^= 0x55;
        Files.write(damaged, bytes);
        return this;
    }

    private AdviceTests moveAway() throws IOException {
        Path away = Files.createTempDirectory(home, "away");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(data, "corrosion.db*")) {
            for (Path one : files) {
                Files.move(one, away.resolve(one.getFileName()));
            }
        }
        return this;
    }

    private void joinPeer() throws IOException {
        Corrosion peer = Corrosion.open(
                options(Files.write(home.resolve("peer.db"), intact), SCHEMA).build());
        keep(peer);
        options.bootstrap(List.of("127.0.0.1:" + peer.status().address().getPort()));
    }

    private String actor() {
        try (Corrosion node = open()) {
            return node.actorId().toString();
        }
    }

    private Path actorFile() {
        return Path.of(file + ".actor");
    }

    private AdviceTests keep(AutoCloseable resource) {
        running.add(resource);
        return this;
    }

    private AdviceTests stopAll() throws Exception {
        while (!running.isEmpty()) {
            running.remove(0).close();
        }
        return this;
    }
}
