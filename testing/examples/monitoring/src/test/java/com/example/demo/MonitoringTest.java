package com.example.demo;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import tools.jackson.databind.json.JsonMapper;

/** Sends the requests of Prometheus to an application with a login. Only addresses and directories of the page are replaced. */
class MonitoringTest {

    private static final String PROMETHEUS = "token-of-the-prometheus";
    private static final String OPERATOR = "token-of-the-operators";

    private final HttpClient client = HttpClient.newHttpClient();

    @TempDir
    Path directory;

    @Test
    void prometheusFindsAndScrapesTheInstanceAndReadsNothingElse() throws Exception {
        try (var application = start()) {
            String api = "http://127.0.0.1:" + application.getBean(HttpServerLifecycle.class).port();
            String list = await().atMost(Duration.ofMinutes(1))
                    .until(() -> send(get(api + "/v1/prometheus/targets"), PROMETHEUS).body(), body -> body.contains("orders"));
            String actuator = "http://" + JsonMapper.shared().readTree(list).at("/0/targets/0").asString() + "/actuator";

            assertThat(send(get(actuator + "/prometheus")).body()).contains("\ncorrosion_problems");
            assertThat(send(get(actuator + "/health/readiness")).statusCode()).isEqualTo(200);
            assertThat(send(get(actuator + "/corrosion")).statusCode()).as("redirect to the login").isEqualTo(302);
            assertThat(send(get(api + "/v1/prometheus/targets")).statusCode()).isEqualTo(401);
            assertThat(send(readMessages(api), PROMETHEUS).statusCode()).isEqualTo(403);
            assertThat(send(readMessages(api), OPERATOR).statusCode()).isEqualTo(200);
        }
    }

    private ConfigurableApplicationContext start() {
        return SpringApplication.run(
                Application.class,
                "--spring.profiles.active=production,prometheus",
                "--CLUSTER_SECRET=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                "--PROMETHEUS_TOKEN=" + PROMETHEUS,
                "--OPERATOR_TOKEN=" + OPERATOR,
                "--server.address=127.0.0.1",
                "--server.port=0",
                "--management.server.port=0",
                "--corrosion.http.host=127.0.0.1",
                "--corrosion.http.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=",
                "--corrosion.readiness.fail-on-timeout=false",
                "--corrosion.discovery.hostname=127.0.0.1",
                "--corrosion.node.data-directory=" + directory.resolve("data"),
                "--corrosion.backup.directory=" + directory.resolve("backups"));
    }

    private static HttpRequest.Builder get(String url) {
        return HttpRequest.newBuilder(URI.create(url));
    }

    private static HttpRequest.Builder readMessages(String api) {
        return HttpRequest.newBuilder(URI.create(api + "/v1/queries"))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString("\"SELECT text FROM messages\""));
    }

    private HttpResponse<String> send(HttpRequest.Builder request, String token) throws Exception {
        return send(request.header("Authorization", "Bearer " + token));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
