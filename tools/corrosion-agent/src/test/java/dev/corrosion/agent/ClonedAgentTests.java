package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.build.DiskClone;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Agents on cloned machines take new actor IDs while they run, and keep what is registered with them. */
@Tag("medium")
class ClonedAgentTests {

    private final HttpClient http = HttpClient.newHttpClient();
    private final Path directory;

    ClonedAgentTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void bothServeTheRegistrationsOfBoth() throws Exception {
        try (ConfigurableApplicationContext seed = run("seed", "")) {
            cloneAndRun("127.0.0.1:" + node(seed).status().address().getPort());
        }
    }

    private void cloneAndRun(String seed) throws Exception {
        ActorId shared;
        try (ConfigurableApplicationContext template = run("first", seed)) {
            shared = node(template).actorId();
        }
        DiskClone.copy(directory.resolve("first/corrosion.db"), directory.resolve("second/corrosion.db"));
        try (ConfigurableApplicationContext first = run("first", seed)) {
            await().until(() -> register(first, "one") == 200);
            try (ConfigurableApplicationContext second = run("second", seed)) {
                await().ignoreExceptions()
                        .until(() -> !node(second).actorId().equals(shared) && register(second, "two") == 200);

                await().ignoreExceptions().untilAsserted(() -> {
                    assertThat(node(first).actorId()).isNotEqualTo(shared);
                    for (ConfigurableApplicationContext agent : List.of(first, second)) {
                        assertThat(send(agent, "GET", "/v1/health/service/web?passing", "")
                                        .body())
                                .containsOnlyOnce("\"ID\":\"one@")
                                .containsOnlyOnce("\"ID\":\"two@");
                        assertThat(node(agent)
                                        .query(Statement.of("SELECT node_id FROM services WHERE service = 'web'")))
                                .map(row -> row.getString("node_id"))
                                .contains(
                                        node(first).actorId().toString(),
                                        node(second).actorId().toString());
                    }
                });
            }
        }
    }

    private static Corrosion node(ConfigurableApplicationContext agent) {
        return agent.getBean(Corrosion.class);
    }

    private ConfigurableApplicationContext run(String name, String seeds) {
        return AgentApplication.run(
                "--corrosion.http.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=" + seeds,
                "--corrosion.node.name=" + name,
                "--corrosion.node.data-directory=" + directory.resolve(name));
    }

    private int register(ConfigurableApplicationContext agent, String id) throws IOException, InterruptedException {
        String service = "{\"ID\":\"" + id + "\",\"Name\":\"web\",\"Address\":\"127.0.0.1\",\"Port\":1}";
        return send(agent, "PUT", "/v1/agent/service/register", service).statusCode();
    }

    private HttpResponse<String> send(ConfigurableApplicationContext agent, String method, String path, String body)
            throws IOException, InterruptedException {
        URI uri = URI.create(
                "http://127.0.0.1:" + agent.getBean(HttpServerLifecycle.class).port() + path);
        return http.send(
                HttpRequest.newBuilder(uri)
                        .method(method, HttpRequest.BodyPublishers.ofString(body))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
