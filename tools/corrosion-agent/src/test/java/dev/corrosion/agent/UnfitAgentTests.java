package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Statement;
import dev.corrosion.client.diagnosis.Diagnosis;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationStartedEvent;
import org.springframework.context.ConfigurableApplicationContext;

/** An instance that starts with a schema which the rows do not fit stops a rollout, until the advice is followed. */
@Tag("medium")
class UnfitAgentTests {

    private static final String WIDE = "CREATE TABLE orders (id INTEGER PRIMARY KEY, state TEXT);";
    private static final String NARROW = WIDE.replace("TEXT", "TEXT CHECK (state <> 'refunded')");

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;

    UnfitAgentTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void waitsUntilTheRowsAreCorrectedAndThenStaysReady() throws Exception {
        try (Corrosion source = Corrosion.open(source().build())) {
            source.write(Statement.of("INSERT INTO orders VALUES (1, 'refunded'), (2, 'paid')"));
            CompletableFuture<ConfigurableApplicationContext> started = new CompletableFuture<>();
            CompletableFuture<?> ready = CompletableFuture.runAsync(
                    () -> run(source.status().address().getPort(), "synced", started::complete),
                    task -> new Thread(task).start());
            CompletableFuture.anyOf(started, ready).join();
            try (ConfigurableApplicationContext agent = started.join()) {
                awaitUnfit(agent);
                assertThat(ready).isNotDone();

                source.write(Statement.of("UPDATE orders SET state = 'paid'"));
                ready.join();
                await().untilAsserted(() -> assertReady(agent)); // the catalogue is read after the copy

                source.write(Statement.of("UPDATE orders SET state = 'refunded'"));
                await().untilAsserted(() ->
                        assertThat(get(agent, "/v1/health").body()).contains("orders hides 2 rows"));
                assertReady(agent);
            }
        }
    }

    @Test
    void losesItsReadinessIfItHasNotWaitedUntilTheSchemaIsWidened() throws Exception {
        try (Corrosion source = Corrosion.open(source().build())) {
            source.write(Statement.of("INSERT INTO orders VALUES (1, 'refunded'), (2, 'paid')"));
        }
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress());
                ConfigurableApplicationContext agent = run(silent.getLocalPort(), "nothing", context -> {})) {
            Corrosion node = agent.getBean(Corrosion.class);
            List<String> seeds = List.of("127.0.0.1:" + node.status().address().getPort());
            try (Corrosion source = Corrosion.open(source().bootstrap(seeds).build())) {
                awaitUnfit(agent);

                node.migrate(List.of(new CorrosionOptions.SchemaSource("orders", WIDE)), false);

                await().untilAsserted(() -> assertReady(agent));
                Statement all = Statement.of("SELECT * FROM orders");
                assertThat(node.query(all)).hasSize(2).isEqualTo(source.query(all));
            }
        }
    }

    private CorrosionOptions.Builder source() {
        return CorrosionOptions.builder()
                .database(directory.resolve("source.db"))
                .schema(WIDE)
                .port(0);
    }

    private ConfigurableApplicationContext run(
            int seed, String waitFor, Consumer<ConfigurableApplicationContext> started) {
        Path schema = directory.resolve("orders.sql");
        try {
            Files.writeString(schema, NARROW);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        SpringApplication application = AgentApplication.application();
        application.addPrimarySources(List.of(ApplicationAvailabilityAutoConfiguration.class)); // as in applications
        application.addListeners(event -> {
            if (event instanceof ApplicationStartedEvent start) {
                started.accept(start.getApplicationContext());
            }
        });
        return application.run(
                "--corrosion.http.port=0",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=127.0.0.1:" + seed,
                "--corrosion.schema.locations=" + schema.toUri(),
                "--corrosion.readiness.wait-for=" + waitFor,
                "--corrosion.readiness.timeout=1h",
                "--corrosion.node.data-directory=" + directory.resolve("agent"));
    }

    private void awaitUnfit(ConfigurableApplicationContext agent) {
        ApplicationAvailability availability = agent.getBean(ApplicationAvailability.class);
        await().untilAsserted(() -> {
            assertThat(Diagnosis.problems(agent.getBean(Corrosion.class).status()))
                    .singleElement()
                    .asString()
                    .contains("orders hides 1 row", "state <> 'refunded'", "correct or delete them");
            assertThat(availability.getReadinessState()).isEqualTo(ReadinessState.REFUSING_TRAFFIC);
            assertThat(availability.getLivenessState()).isEqualTo(LivenessState.CORRECT);
            assertThat(get(agent, "/v1/ready").statusCode()).isEqualTo(503);
        });
    }

    private void assertReady(ConfigurableApplicationContext agent) throws Exception {
        assertThat(agent.getBean(ApplicationAvailability.class).getReadinessState())
                .isEqualTo(ReadinessState.ACCEPTING_TRAFFIC);
        assertThat(get(agent, "/v1/ready").statusCode()).isEqualTo(200);
        assertThat(get(agent, "/v1/health").statusCode()).isEqualTo(200);
    }

    private HttpResponse<String> get(ConfigurableApplicationContext agent, String path) throws Exception {
        URI uri = URI.create(
                "http://127.0.0.1:" + agent.getBean(HttpServerLifecycle.class).port() + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }
}
