package dev.corrosion.agent;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.build.TestJvm;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import java.io.ByteArrayInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** An agent with the heap and the collector of the distribution outlives requests that need more. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AgentHeapTests {

    private static final String ADVICE = "-Xmx";
    private static final Duration LONG = Duration.ofMinutes(5);

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private Process agent;
    private URI url;
    private int postgresPort;
    private CorrosionClient client;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("schema")).resolve("t.sql"),
                "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, v TEXT);");
        Path log = directory.resolve("log");
        agent = new ProcessBuilder(TestJvm.command(
                        "-Xmx256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        AgentApplication.class.getName(),
                        "--logging.level.dev.corrosion=info",
                        "--corrosion.http.port=0",
                        "--corrosion.postgres.port=0",
                        "--corrosion.cluster.host=127.0.0.1",
                        "--corrosion.cluster.port=0"))
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        await().until(() -> !agent.isAlive() || Files.readString(log).contains("Agent ready"));
        url = URI.create("http://127.0.0.1:" + port(Files.readString(log), "HTTP API started at"));
        postgresPort = port(Files.readString(log), "PostgreSQL clients at");
        client = CorrosionClient.connect(ClientOptions.of(List.of(url.toString())));
    }

    private static int port(String log, String after) {
        return Integer.parseInt(Pattern.compile(after + " \\S+:(\\d+)")
                .matcher(log)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError(log))
                .group(1));
    }

    @AfterAll
    void stop() throws InterruptedException {
        agent.destroyForcibly().waitFor();
        client.close();
    }

    @AfterEach
    void hasRoomAgain() {
        assertThat(agent.isAlive()).isTrue();
        await().ignoreExceptions()
                .until(() ->
                        client.query(Statement.of("SELECT zeroblob(12000000)")).size() == 1);
    }

    @Test
    void refusesHugeValuesRowsAndStatements() throws IOException {
        String tokens = "SELECT 1" + ",1".repeat(3_900_000);
        for (String sql :
                List.of("SELECT zeroblob(400000000)", "SELECT 1" + ", zeroblob(8000000)".repeat(40), tokens)) {
            assertThat(post("queries", '"' + sql + '"').join().body()).contains(ADVICE);
            assertThat(post("subscriptions", '"' + sql + '"').join().body()).contains(ADVICE);
            assertThatThrownBy(() -> client.query(Statement.of(sql))).hasMessageContaining(ADVICE);
        }
        assertThat(post("subscriptions", "\"SELECT 1 IN (1" + ",1".repeat(400_000) + ")\"")
                        .join()
                        .body())
                .contains(ADVICE);
        assertThat(postgres(tokens)).contains("53200");
        assertThat(postgres("SELECT 1" + (", repeat('" + "x".repeat(1000) + "', 2000)").repeat(160)))
                .contains("53200");
        assertThat(postgres("SELECT repeat('x', 8000000)")).contains("54000", ADVICE);
    }

    @Test
    void refusesTheSumOfSubscriptions() throws Exception {
        List<HttpResponse<InputStream>> open = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            String sql =
                    "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 700) SELECT i, zeroblob(40000), "
                            + i + " FROM n";
            open.add(http.send(request("subscriptions", '"' + sql + '"'), BodyHandlers.ofInputStream()));
        }
        assertThat(open).extracting(HttpResponse::statusCode).containsOnly(200, 503);
        assertThat(client.query(Statement.of("SELECT 1"))).hasSize(1);
        for (HttpResponse<InputStream> response : open) {
            response.body().close();
        }
    }

    @Test
    void rollsBackWhenReturnedRowsDoNotFit() {
        Statement[] all = Collections.nCopies(
                        40, Statement.of("REPLACE INTO t VALUES (1, '') RETURNING zeroblob(8000000)"))
                .toArray(Statement[]::new);
        assertThatThrownBy(() -> client.write(all)).hasMessageContaining(ADVICE);
        assertThat(client.query(Statement.of("SELECT id FROM t"))).isEmpty();
    }

    @Test
    void refusesTheSumOfBodies() {
        HttpRequest large =
                request("transactions", "[[\"DELETE FROM t WHERE v = ?\",[\"" + "x".repeat(7_000_000) + "\"]]]");
        var all = IntStream.range(0, 40)
                .mapToObj(i -> http.sendAsync(large, BodyHandlers.discarding()))
                .toList();
        assertThat(all).extracting(response -> response.join().statusCode()).isSubsetOf(200, 503);
    }

    @Test
    void refusesACallThatItCannotDecode() {
        assertThatThrownBy(() -> client.write(Statement.of("DELETE FROM t WHERE v = ?", "x".repeat(33_400_000))))
                .hasMessageContaining("no room");
    }

    @Test
    void keepsNoParametersOfPastStatements() {
        String value = "x".repeat(4_000_000);
        for (int i = 0; i < 50; i++) {
            assertThat(client.write(Statement.of("DELETE FROM t WHERE v = ? AND id = " + i, value))
                            .version())
                    .isZero();
        }
    }

    private HttpRequest request(String path, String body) {
        byte[] bytes = body.getBytes(ISO_8859_1);
        return HttpRequest.newBuilder(url.resolve("/v1/" + path))
                .timeout(LONG)
                .header("content-type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(bytes)))
                .build();
    }

    private CompletableFuture<HttpResponse<String>> post(String path, String body) {
        return http.sendAsync(request(path, body), BodyHandlers.ofString());
    }

    /** Returns all that the server sends for a simple query. */
    private String postgres(String sql) throws IOException {
        try (Socket socket = new Socket(url.getHost(), postgresPort)) {
            DataOutputStream out = new DataOutputStream(socket.getOutputStream());
            send(out, "\0\3\0\0user\0test\0\0");
            out.write('Q');
            send(out, sql + '\0');
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private static void send(DataOutputStream out, String body) throws IOException {
        out.writeInt(Integer.BYTES + body.length());
        out.write(body.getBytes(ISO_8859_1));
    }
}
