package dev.corrosion.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.cli.TestAgent;
import dev.corrosion.cli.TestAgent.Result;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServer;
import dev.corrosion.http.server.HttpServerOptions;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The three cases in which data has to be restored. */
@Tag("medium")
@NullUnmarked
class BackupTests {

    private static final String COUNT = "SELECT count(*) FROM todo";

    @TempDir
    Path directory;

    private TestAgent agent;
    private Path backup;

    @BeforeEach
    void start() throws IOException {
        agent = new TestAgent(Files.createDirectory(directory.resolve("first")));
        agent.write(
                "INSERT INTO todo (id, title, weight, data) VALUES (1, 'milk', 1.5, x'00ff'), (2, 'tea', NULL, NULL),"
                        + " (3, 'bread', 2, NULL)");
        agent.write("DELETE FROM todo WHERE id = 3");
        backup = directory.resolve("backup.db");
        Result result = agent.run("backup", backup.toString());
        assertThat(result.err()).isEqualTo(Files.size(backup) + " bytes written to " + backup + "\n");
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private Result restore(String... options) {
        return agent.run(Stream.concat(Stream.of("restore", backup.toString()), Stream.of(options))
                .toArray(String[]::new));
    }

    @Test
    void flushesTheDirectoriesOfNewNames() throws IOException {
        Path backups = Files.createDirectory(directory.resolve("backups"));
        Path data = directory.resolve("data");
        Path events = directory.resolve("events.jfr");
        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            assertThat(agent.run("backup", backups.resolve("new.db").toString()).status())
                    .isZero();
            assertThat(restore("--directory=" + data).status()).isZero();
            recording.dump(events);
        }

        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.getString("path"))
                .contains(backups.toString(), data.toString(), directory.toString());
    }

    @Test
    void writesNothingElseAndReplacesNoFile() throws IOException {
        assertThat(agent.run("backup", backup.toString()).err()).contains("never overwrites a file");
        assertThat(agent.run("backup", directory.resolve("missing/backup.db").toString())
                        .err())
                .contains("no backup was written: cannot create a file in " + directory.resolve("missing"));
        try (Stream<Path> files = Files.list(directory)) {
            assertThat(files).containsExactlyInAnyOrder(backup, directory.resolve("first"));
        }
        try (Stream<Path> files = Files.list(directory.resolve("first"))) {
            assertThat(files).noneMatch(file -> file.toString().contains("snapshot"));
        }

        assertThat(agent.run("backup", directory.toString()).err()).containsPattern("/corrosion-[0-9TZ-]+\\.db\n");
    }

    @Test
    void restoresDeletedRows() {
        agent.write("DELETE FROM todo");
        agent.write("INSERT INTO todo (id, title) VALUES (2, 'coffee')");

        Result preview = restore("--table=todo", "--dry-run");
        assertThat(preview.out()).contains("milk").doesNotContain("tea", "bread");
        assertThat(preview.err()).isEqualTo("1 row of todo would be restored\n");
        assertThat(agent.values(COUNT)).containsExactly(1L);

        assertThat(restore("--table=TODO", "--where=id > 1 -- none").err()).isEqualTo("0 rows of TODO restored\n");
        assertThat(restore("--table=todo").err()).isEqualTo("1 row of todo restored\n");
        assertThat(agent.values("SELECT id, title, weight, hex(data) FROM todo ORDER BY id"))
                .containsExactly(1L, "milk", 1.5, "00FF", 2L, "coffee", null, "");

        assertThat(restore("--table=todo", "--overwrite", "--dry-run", "--csv").out())
                .isEqualTo("id,title,weight,data\r\n2,tea,,\r\n");
        assertThat(restore("--table=todo", "--overwrite").err()).isEqualTo("1 row of todo restored\n");
        assertThat(agent.values("SELECT title FROM todo ORDER BY id")).containsExactly("milk", "tea");
    }

    @Test
    void restoresManyRowsWithKeysOfSeveralColumns() {
        agent.write(
                "INSERT INTO config (application, key, value) WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1"
                        + " FROM n WHERE i < 1200) SELECT 'a' || (i % 3), 'k' || i, i FROM n");
        Path later = directory.resolve("later.db");
        agent.run("backup", later.toString());
        agent.write("DELETE FROM config WHERE application = 'a1'");

        assertThat(agent.run("restore", later.toString(), "--table=config").err())
                .isEqualTo("400 rows of config restored\n");
        assertThat(agent.values("SELECT count(*), sum(value) FROM config")).containsExactly(1200L, 720600L);
    }

    @Test
    void restoresClusterThatHasLostAllNodes() throws IOException {
        agent.write("INSERT INTO todo (id, title) VALUES (4, 'written after the backup')");
        Path restored = directory.resolve("second");
        assertThat(restore("--directory=" + directory.resolve("first")).err())
                .contains("a running node has opened " + agent.database);
        agent.close();
        assertThat(restore("--directory=" + directory.resolve("first")).err())
                .contains("there is already " + agent.database, "Move the files");

        assertThat(restore("--directory=" + restored).err())
                .contains("Start this node first", "A damaged node keeps its directory");
        try (Corrosion first = open(restored, List.of());
                Corrosion empty = open(directory.resolve("third"), List.of("127.0.0.1:" + port(first)))) {
            await().until(() -> count(empty) == 2);
            first.write(Statement.of("INSERT INTO todo (id, title) VALUES (3, 'bread again')"));
            await().until(() -> count(empty) == 3);
            assertThat(first.actorId()).isNotEqualTo(agent.node.actorId());
            assertThat(first.status().problems()).isEmpty();
        }
    }

    private static Corrosion open(Path directory, List<String> bootstrap) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .schema(TestAgent.SCHEMA)
                .bootstrap(bootstrap)
                .port(0)
                .build());
    }

    private static int port(Corrosion node) {
        return node.status().address().getPort();
    }

    private static long count(Corrosion node) {
        return (long) node.query(Statement.of(COUNT)).get(0).values().get(0);
    }

    @Test
    void refusesOtherFiles() throws IOException {
        Path other = Files.writeString(directory.resolve("other.db"), "text");
        assertThat(agent.run("restore", other.toString(), "--table=todo").err())
                .contains("cannot read " + other, "not a database");
        assertThat(agent.run("restore", other.toString(), "--directory=" + directory.resolve("new"))
                        .err())
                .contains("not a database");
        assertThat(restore("--table=missing").err()).contains("there is no table missing");
        assertThat(restore("--table=todo", "--where=colour = 1").err()).contains("no such column: colour");
        assertThat(restore().status()).isEqualTo(2);
    }

    @Test
    void warnsIfNodeHasNotReachedItsCluster() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                Corrosion alone = Corrosion.open(CorrosionOptions.builder()
                        .database(directory.resolve("alone/corrosion.db"))
                        .bootstrap(List.of("127.0.0.1:" + silent.getLocalPort()))
                        .port(0)
                        .build());
                HttpApi api = new HttpApi(alone, HttpApiOptions.DEFAULT);
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> alone.unavailable().isEmpty()
                            && !alone.status().warnings().isEmpty());

            Result result = TestAgent.runWithoutAgent(
                    "backup",
                    directory + "/empty.db",
                    "--agent=http://127.0.0.1:" + server.address().getPort());

            assertThat(result.err()).contains("bytes written", "may lack data");
        }
    }
}
