package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.build.TestJvm;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An update that travels in many parts is visible as a whole or not at all, whichever process is killed. */
@Tag("long")
class KilledDuringUpdateTests {

    private static final int ROWS = 30_000;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Statement UPDATE =
            Statement.of("UPDATE fleet SET revision = revision + 1, config = printf('%300s', id || revision)");

    @Test
    void showsAllOfAnUpdateOrNoneAndConverges(@TempDir Path directory) throws Exception {
        try (Agent author = new Agent(directory.resolve("author"));
                Agent receiver = new Agent(directory.resolve("receiver"))) {
            author.start("");
            receiver.start(author.address());
            author.client()
                    .write(Statement.of(
                            "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT ?)"
                                    + " INSERT INTO fleet SELECT printf('%08x', i * 2654435761 % 4294967296), 0, '' FROM n",
                            ROWS));
            await().until(() -> receiver.stored("SELECT count(*) FROM fleet") == ROWS);

            killDuringTransfer(author, receiver, receiver);
            receiver.start(author.address());
            assertConverged(author, receiver, 1);

            killDuringTransfer(author, receiver, author);
            author.start(receiver.address());
            assertConverged(author, receiver, 2);

            boolean confirmed = killDuringWrite(author);
            author.start(receiver.address());
            assertThat(author.revision()).isBetween(confirmed ? 3L : 2L, 3L);
            assertConverged(author, receiver, author.revision());
        }
    }

    /** On a busy machine the test may miss the stored parts, and kills after the update. */
    private static void killDuringTransfer(Agent author, Agent receiver, Agent victim) throws SQLException {
        long before = receiver.revision();
        author.client().write(UPDATE);
        String parts = "SELECT count(*) FROM __corrosion_partial";
        await().pollInterval(Duration.ofMillis(5))
                .until(() ->
                        receiver.stored(parts) > 0 || receiver.stored("SELECT revision FROM fleet LIMIT 1") > before);
        victim.close();
        System.out.println("Stored parts at the kill: " + receiver.stored(parts));
        assertThat(receiver.revision()).isBetween(before, before + 1);
    }

    /** Kills once pages reach the WAL, and returns whether the write was confirmed. */
    private static boolean killDuringWrite(Agent author) throws IOException {
        Path wal = Path.of(author.file() + "-wal");
        FileTime before = Files.getLastModifiedTime(wal);
        CorrosionClient client = author.client();
        CompletableFuture<WriteResult> written = CompletableFuture.supplyAsync(() -> client.write(UPDATE));
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> written.isDone() || !Files.getLastModifiedTime(wal).equals(before));
        author.close();
        return written.handle((result, failure) -> failure == null).join();
    }

    private static void assertConverged(Agent author, Agent receiver, long revision) {
        await().pollInterval(Duration.ofMillis(200))
                .until(() -> receiver.revision() == revision && author.revision() == revision);
        assertThat(receiver.checksum()).isEqualTo(author.checksum());
    }

    /** Closing kills the process, which can be started again. */
    private static final class Agent implements AutoCloseable {

        private final Path directory;
        private @Nullable Process process;
        private @Nullable CorrosionClient client;

        Agent(Path directory) throws IOException {
            this.directory = directory;
            Files.writeString(
                    Files.createDirectories(directory.resolve("schema")).resolve("fleet.sql"),
                    "CREATE TABLE fleet (id TEXT PRIMARY KEY NOT NULL, revision INTEGER, config TEXT);");
        }

        void start(String seed) throws IOException {
            Path log = directory.resolve("log");
            Process started = new ProcessBuilder(TestJvm.command(
                            "-Djava.io.tmpdir=" + directory.getParent(), // has the secret that the agents share
                            AgentApplication.class.getName(),
                            "--logging.level.dev.corrosion=info",
                            "--corrosion.http.port=0",
                            "--corrosion.cluster.host=127.0.0.1",
                            "--corrosion.cluster.port=0",
                            "--corrosion.cluster.bootstrap=" + seed))
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            process = started;
            await().until(() -> !started.isAlive() || Files.readString(log).contains("Agent ready"));
            assertThat(Files.readString(log)).contains("Agent ready");
            String url = Files.readString(log).replaceFirst("(?s).*--agent (\\S+) status.*", "$1");
            client = CorrosionClient.connect(ClientOptions.of(List.of(url)).withTimeouts(PATIENCE, PATIENCE));
        }

        CorrosionClient client() {
            return Objects.requireNonNull(client);
        }

        String address() {
            return "127.0.0.1:" + client().status().address().getPort();
        }

        Path file() {
            return directory.resolve("data/corrosion.db");
        }

        /** Returns the revision, and fails unless all rows have it. */
        long revision() throws SQLException {
            long revision = stored("SELECT iif(count(*) = " + ROWS + ", revision, -1) FROM fleet GROUP BY revision");
            assertThat(revision).as("the revision of all rows in %s", directory).isNotNegative();
            return revision;
        }

        long checksum() {
            CRC32 checksum = new CRC32();
            client().forEachRow(
                            Statement.of("SELECT id || config FROM fleet ORDER BY id"),
                            row -> checksum.update(String.valueOf(row.get(0)).getBytes(StandardCharsets.UTF_8)));
            return checksum.getValue();
        }

        /** Reads a number from the file, which also works after a kill. */
        long stored(String sql) throws SQLException {
            try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file().toUri() + "?mode=ro");
                    PreparedStatement statement = connection.prepareStatement(sql);
                    ResultSet rows = statement.executeQuery()) {
                return rows.next() ? rows.getLong(1) : -1;
            }
        }

        @Override
        public void close() {
            if (process != null) {
                process.destroyForcibly().onExit().join();
            }
            if (client != null) {
                client.close();
            }
        }
    }
}
