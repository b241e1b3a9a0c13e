package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.http.client.HttpClientSettings;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.web.client.HttpClientErrorException.NotFound;
import org.springframework.web.client.RestClient;

/** Starts applications with the files of the pages. Only their addresses and directories are replaced. */
class ProductionTest {

    /** Lets one node start alone after a stop of all. */
    private static final String ALONE = "--corrosion.readiness.fail-on-timeout=false";

    private static final String SHORT_WAIT = "--corrosion.readiness.timeout=2s";

    /** A seed node that does not answer. */
    @AutoClose
    private final DatagramSocket silent = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"));

    private final String silentSeed = "127.0.0.1:" + silent.getLocalPort();

    @TempDir
    Path directory;

    ProductionTest() throws Exception {}

    @SpringBootApplication
    static class Application {}

    @Test
    void clusterStartsAndStartsAgainAfterAStopOfAllNodes() {
        for (int run = 0; run < 2; run++) {
            try (var first = run == 0
                            ? start("production", "first", "")
                            : start("production", "first", silentSeed, ALONE, SHORT_WAIT);
                    var second = start("production", "second", address(first) + "," + silentSeed)) {
                awaitHealth(first, "\"state\":\"CURRENT\"", "\"alive\":1");
                awaitHealth(second, "\"state\":\"CURRENT\"", "\"alive\":1");
                assertThat(get(second, "/actuator/prometheus"))
                        .contains("\ncorrosion_problems", "\ncorrosion_members", "\ncorrosion_versions_missing");
                assertThat(get(second, "/actuator/corrosion/warnings")).startsWith("[");
                assertThat(get(second, "/actuator/corrosion/backups")).contains("\"next\"");
                assertThat(get(second, "/actuator/loadbalancer")).startsWith("{");
                HttpClientSettings clients = second.getBean(HttpClientSettings.class);
                assertThat(clients.connectTimeout()).isEqualTo(Duration.ofSeconds(1));
                assertThat(clients.readTimeout()).isEqualTo(Duration.ofSeconds(10));
            }
        }
    }

    @Test
    void nodeThatReachesNoSeedNodeDoesNotStart() {
        assertThatThrownBy(() -> start("production", "alone", silentSeed, SHORT_WAIT).close())
                .hasStackTraceContaining("has not received the data of a peer");
    }

    @Test
    void seedNodesAndSecretAloneConnectNodes() {
        String details = "--management.endpoint.health.show-details=always";
        try (var first = start("cluster", "first", silentSeed);
                var second = start("cluster", "second", address(first), details)) {
            awaitHealth(second, "\"alive\":1");
        }
    }

    @Test
    void actuatorWithItsOwnPortIsPrivateAndNotRegistered() {
        try (var node = start("production", "first", "")) {
            assertThatThrownBy(() -> get(node, "local.server.port", "/actuator/health")).isInstanceOf(NotFound.class);
            // Lookups follow the table a moment later, so they could miss a second service.
            assertThat(node.getBean(Corrosion.class).query(Statement.of("SELECT service FROM services")))
                    .extracting(row -> row.getString("service"))
                    .containsExactly("orders");
            assertThat(get(node, "/actuator/health/readiness"))
                    .contains("UP");
            assertThat(get(node, "/actuator/corrosion/warnings"))
                    .startsWith("[");
        }
    }

    private ConfigurableApplicationContext start(String profile, String name, String seeds, String... more) {
        Stream<String> arguments = Stream.of(
                "--spring.profiles.active=" + profile,
                "--CLUSTER_SECRET=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=" + seeds,
                "--corrosion.discovery.hostname=127.0.0.1",
                "--corrosion.node.data-directory=" + directory.resolve(name),
                "--corrosion.backup.directory=" + directory.resolve("backups"));
        SpringApplication application = new SpringApplication(Application.class);
        // An argument would give the actuator a port of its own even if the page did not.
        application.addInitializers(context -> {
            if (context.getEnvironment().containsProperty("management.server.port")) {
                TestPropertyValues.of("management.server.port=0", "management.server.address=127.0.0.1")
                        .applyTo(context);
            }
        });
        return application.run(Stream.concat(arguments, Stream.of(more)).toArray(String[]::new));
    }

    private static String address(ConfigurableApplicationContext application) {
        return "127.0.0.1:" + application.getBean(Corrosion.class).status().address().getPort();
    }

    private static void awaitHealth(ConfigurableApplicationContext application, String... parts) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(get(application, "/actuator/health/corrosion"))
                        .contains(parts));
    }

    private static String get(ConfigurableApplicationContext application, String path) {
        return get(application, "local.management.port", path);
    }

    private static String get(ConfigurableApplicationContext application, String portProperty, String path) {
        String port = application.getEnvironment().getRequiredProperty(portProperty);
        return RestClient.create("http://127.0.0.1:" + port)
                .get()
                .uri(path)
                .retrieve()
                .body(String.class);
    }
}
