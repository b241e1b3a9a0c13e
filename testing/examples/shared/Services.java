package services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.awaitility.core.ConditionFactory;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs applications as a reader does: as processes in development mode. Their own temporary directory keeps others out. */
public final class Services implements AutoCloseable {

    public static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Pattern REGISTERED = Pattern.compile("Registered .* at (https?://127\\.0\\.0\\.1:\\d+)");

    private final Path directory = Files.createTempDirectory(Path.of("target").toAbsolutePath(), "services");
    private final List<Process> processes = new ArrayList<>();

    public Services() throws IOException {}

    public static ConditionFactory eventually() {
        return await().atMost(LIMIT);
    }

    /** Returns the working directory of the applications. */
    public Path directory() {
        return directory;
    }

    public Instance start(Class<?> application, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-Djava.io.tmpdir=" + directory,
                "-cp",
                System.getProperty("java.class.path"),
                application.getName(),
                "--server.address=127.0.0.1",
                "--server.port=0"));
        command.addAll(List.of(arguments));
        Path log = directory.resolve(processes.size() + ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        processes.add(process);
        return new Instance(process, log);
    }

    /** Starts a service that answers like the stock of the first guide, and has none of the project's settings. */
    public Instance startStock(String name) throws IOException {
        return start(Stock.class, "--spring.config.name=none", "--spring.application.name=" + name);
    }

    /** Checks what each guide promises: the answer, the stop of an instance, the timeout, and the message without instances. */
    public void checkCalls(Instance caller, String path, String withoutInstances) throws Exception {
        Instance first = startStock("stock");
        Instance second = startStock("stock");
        eventually().until(() -> {
            caller.get(path);
            return first.log().contains(Stock.CALLED) && second.log().contains(Stock.CALLED);
        });
        checkStop(first, caller, path, "42 in stock\n");

        second.get("/hang");
        long began = System.nanoTime();
        assertThat(caller.get(path).statusCode()).isGreaterThanOrEqualTo(500);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .as("time until a call of a hanging instance fails")
                .isBetween(Duration.ofSeconds(4), Duration.ofSeconds(25));

        second.process().destroy();
        eventually()
                .untilAsserted(() -> assertThat(caller.get(path).body() + caller.log()).contains(withoutInstances));
    }

    /** Stops an instance, and checks all calls until it has ended, and one more. */
    public static void checkStop(Instance stopping, Instance caller, String path, String answer) throws Exception {
        stopping.process().destroy();
        eventually().pollInterval(Duration.ofMillis(20)).until(() -> {
            boolean ended = !stopping.process().isAlive();
            assertThat(caller.get(path).body()).isEqualTo(answer);
            return ended;
        });
    }

    @Override
    public void close() {
        processes.forEach(process -> process.destroyForcibly().onExit().join());
    }

    public record Instance(Process process, Path file) {

        public String log() throws IOException {
            return Files.readString(file);
        }

        /** Waits for the line that the guides tell the reader to wait for. */
        public String url() throws IOException {
            eventually().pollDelay(Duration.ZERO).until(() -> !process.isAlive() || REGISTERED.matcher(log()).find());
            var line = REGISTERED.matcher(log());
            assertThat(line.find()).as("registration in %s", file).isTrue();
            return line.group(1);
        }

        public HttpRequest request(String path) throws IOException {
            return HttpRequest.newBuilder(URI.create(url() + path)).timeout(LIMIT).build();
        }

        public HttpResponse<String> get(String path) throws IOException, InterruptedException {
            return HTTP.send(request(path), HttpResponse.BodyHandlers.ofString());
        }
    }

    @EnableAutoConfiguration
    @RestController
    public static class Stock {

        static final String CALLED = "The level was asked for";

        private volatile boolean hanging;

        @GetMapping("/level")
        CompletableFuture<String> level() {
            System.out.println(CALLED);
            return hanging ? new CompletableFuture<>() : CompletableFuture.completedFuture("42 in stock\n");
        }

        @GetMapping("/hang")
        void hang() {
            hanging = true;
        }

        public static void main(String[] args) {
            SpringApplication.run(Stock.class, args);
        }
    }
}
