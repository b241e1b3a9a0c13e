package dev.corrosion.sample;

import dev.corrosion.build.Project;
import dev.corrosion.build.TestJvm;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Sample application in its own process. Its ports are read from its log. */
public final class SampleNode implements AutoCloseable {

    private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern HTTP_PORT = Pattern.compile("Netty started on port (\\d+)");
    private static final Pattern CLUSTER_ADDRESS = Pattern.compile("Corrosion node .* started on (\\S+),");
    private static final Pattern ABOUT_THE_MACHINE =
            Pattern.compile("StallDetector|MacAddressUtil|Health check of this application timed out");
    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final HttpClient http = HttpClient.newHttpClient();
    private final Process process;
    private final Path log;
    private final int port;
    private final String clusterAddress;

    private SampleNode(Process process, Path log) {
        this.process = process;
        this.log = log;
        this.port = Integer.parseInt(awaitInLog(HTTP_PORT));
        this.clusterAddress = awaitInLog(CLUSTER_ADDRESS);
        awaitInLog(Pattern.compile("(Started SampleApplication)"));
    }

    /** Process that has been started and may not be ready yet. */
    public record Starting(Process process, Path log) {

        public SampleNode ready() {
            return new SampleNode(process, log);
        }
    }

    /**
     * Starts a process with the data in the given directory, without waiting for it.
     *
     * @param name name of the node and its directory
     * @param profile gateway, orders or stock
     */
    public static Starting start(
            Path root, String name, String profile, String secret, List<String> bootstrap, String... arguments) {
        Path directory = root.resolve(name);
        try {
            Files.createDirectories(directory);
            Path log = Files.createTempFile(directory, "sample", ".log");
            List<String> command = TestJvm.command(
                    "-Xmx128m",
                    "-jar",
                    Project.ROOT.resolve("sample-app/target/sample-app.jar").toString(),
                    "--spring.profiles.active=" + profile,
                    "--server.port=0",
                    "--corrosion.node.name=" + name,
                    "--corrosion.cluster.host=127.0.0.1",
                    "--corrosion.cluster.port=0",
                    "--corrosion.node.data-directory=" + directory.resolve("data"),
                    "--corrosion.cluster.bootstrap=" + String.join(",", bootstrap));
            command.addAll(List.of(arguments));
            ProcessBuilder builder =
                    new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
            builder.environment().put("CORROSION_SECURITY_SECRET", secret);
            return new Starting(builder.start(), log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the warnings and errors of a log, except those about a machine that is busy or has no network card. */
    public static List<String> warnings(String log) {
        return log.lines()
                .filter(line -> line.contains(" WARN ") || line.contains(" ERROR "))
                .filter(line -> !ABOUT_THE_MACHINE.matcher(line).find())
                .toList();
    }

    public String clusterAddress() {
        return clusterAddress;
    }

    /** Returns the URL of the page. */
    public String url() {
        return "http://127.0.0.1:" + port;
    }

    public String id() {
        return get("/api/whoami").get("node").asString();
    }

    JsonNode get(String path) {
        return send(request(path).GET().build());
    }

    JsonNode post(String path) {
        return send(request(path).POST(HttpRequest.BodyPublishers.noBody()).build());
    }

    JsonNode post(String path, String json) {
        return send(request(path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    JsonNode put(String path, String json) {
        return send(request(path)
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    /** Sends a PUT request and returns the status code. */
    CompletableFuture<Integer> statusOfPut(String path, String json) {
        HttpRequest request = request(path)
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(json))
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
    }

    CompletableFuture<Integer> statusOfGet(String path) {
        return http.sendAsync(request(path).GET().build(), HttpResponse.BodyHandlers.discarding())
                .thenApply(HttpResponse::statusCode);
    }

    /** Returns the lines of a stream of server-sent events. */
    Stream<String> events(String path) throws IOException, InterruptedException {
        HttpRequest request =
                request(path).header("Accept", "text/event-stream").build();
        return http.send(request, HttpResponse.BodyHandlers.ofLines()).body();
    }

    public int status(String path) {
        return statusOfGet(path).join();
    }

    /** Returns the status line of the response to a request for another host name, which HttpClient does not send. */
    String statusLine(String path, String host) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            return response.lines().findFirst().orElse("");
        }
    }

    /** Returns the IDs of the other members that this node considers alive. */
    public List<String> aliveMembers() {
        return rows("SELECT id FROM corrosion_members WHERE state = 'ALIVE' AND id <> '" + id() + "'").stream()
                .map(row -> row.get(0).asString())
                .toList();
    }

    /** Runs a query with the HTTP API of the node. */
    List<JsonNode> rows(String sql) {
        try {
            HttpResponse<Stream<String>> response = http.send(
                    api("/queries", sql).timeout(REQUEST_TIMEOUT).build(), HttpResponse.BodyHandlers.ofLines());
            try (Stream<String> lines = response.body()) {
                return lines.map(JSON::readTree)
                        .peek(SampleNode::checkNoError)
                        .filter(line -> line.has("row"))
                        .map(line -> line.get("row").get(1))
                        .toList();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /**
     * Subscribes to a query in the background and passes on each row and change. Returns a task that ends the
     * subscription, since an unread stream still causes work on the node.
     */
    Runnable follow(String sql, Consumer<JsonNode> rows) {
        HttpRequest request = api("/subscriptions", sql).build();
        Thread reader = new Thread(
                () -> {
                    try (Stream<String> lines = http.send(request, HttpResponse.BodyHandlers.ofLines())
                            .body()) {
                        lines.map(JSON::readTree).forEach(line -> {
                            checkNoError(line);
                            if (line.has("row")) {
                                rows.accept(line.get("row").get(1));
                            } else if (line.has("change")) {
                                rows.accept(line.get("change").get(2));
                            }
                        });
                    } catch (IOException | UncheckedIOException e) {
                        // The node was stopped, or the subscription was ended.
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                },
                "follow-" + port);
        reader.setDaemon(true);
        reader.start();
        return reader::interrupt;
    }

    private static void checkNoError(JsonNode line) {
        if (line.has("error")) {
            throw new IllegalStateException(line.get("error").asString());
        }
    }

    private HttpRequest.Builder api(String path, String sql) {
        return HttpRequest.newBuilder(uri("/corrosion/v1" + path))
                .header("Content-Type", "application/json")
                .header(
                        "Authorization",
                        "Bearer " + get("/api/read-token").get("token").asString())
                .POST(HttpRequest.BodyPublishers.ofString(JSON.writeValueAsString(sql)));
    }

    String log() {
        try {
            return Files.readString(log);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Kills the process without a graceful shutdown. */
    public void kill() {
        process.destroyForcibly();
        exited();
    }

    /** Suspends the process, whose connections stay open. */
    void pause() {
        try {
            Process signal = new ProcessBuilder("/bin/sh", "-c", "kill -STOP " + process.pid())
                    .inheritIO()
                    .start();
            if (signal.waitFor() != 0) {
                throw new IllegalStateException("The process was not suspended");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Stops the process gracefully. */
    @Override
    public void close() {
        process.destroy();
        exited();
    }

    private void exited() {
        try {
            if (!process.waitFor(2, TimeUnit.MINUTES)) {
                process.destroyForcibly();
                throw new IllegalStateException("The node did not stop\n" + log());
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private JsonNode send(HttpRequest request) {
        try {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            if (response.statusCode() >= 300) {
                throw new IllegalStateException(request + ": " + response.statusCode() + " " + response.body());
            }
            return JSON.readTree(response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(uri(path)).timeout(REQUEST_TIMEOUT);
    }

    private URI uri(String path) {
        return URI.create(url() + path);
    }

    private String awaitInLog(Pattern pattern) {
        Awaitility.await().atMost(START_TIMEOUT).until(() -> {
            if (!process.isAlive()) {
                throw new IllegalStateException("The node exited during startup\n" + log());
            }
            return pattern.matcher(log()).find();
        });
        Matcher matcher = pattern.matcher(log());
        if (!matcher.find()) {
            throw new IllegalStateException(pattern + " is not in the log");
        }
        return matcher.group(1);
    }
}
