package dev.corrosion.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.build.Project;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts agents with the YAML of the manual. Only their addresses and directories are replaced. */
@Tag("long")
class ManualTests {

    private static final Pattern YAML = Pattern.compile("```yaml\n([^`]+)```");
    private static final String GUIDE = "docs/deploy/agent.md";
    private static final String APPLICATION = "3f9c1e7a5b2d48609e7c4a1f8d3b6e02";
    private static final String OPERATOR = "b47e0d2c9a6f41358c1e7b3d5f9a2c68";

    private final Path directory;

    ManualTests(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void agentsFormACluster() throws IOException {
        String yaml = block(GUIDE, "bootstrap");
        try (var first = start("first", yaml, "")) {
            int port = first.getBean(Corrosion.class).status().address().getPort();
            try (var second = start("second", yaml, "127.0.0.1:" + port)) {
                await().untilAsserted(() -> assertThat(
                                send(second, "GET /v1/metrics", "", "").body())
                        .contains("corrosion_members{state=\"alive\"} 1"));
            }
        }
    }

    @Test
    void onlyOperatorsReloadTheSchema() throws Exception {
        try (var agent = start("agent", block(GUIDE, "tokens"), "")) {
            assertThat(send(agent, "GET /v1/health", "", "").statusCode()).isEqualTo(401);
            assertThat(send(agent, "GET /v1/health", APPLICATION, "").statusCode())
                    .isEqualTo(200);
            assertThat(send(agent, "PUT /v1/schema/reload", APPLICATION, "").statusCode())
                    .isEqualTo(403);
            assertThat(send(agent, "PUT /v1/schema/reload", OPERATOR, "").statusCode())
                    .isEqualTo(200);
        }
    }

    @Test
    void eurekaClientRegistersWithItsToken() throws Exception {
        String instance = """
                {"instance": {"app": "ORDERS", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
                "port": {"$": 8080}, "dataCenterInfo": {"name": "MyOwn"}}}""";
        try (var agent = start("agent", block("docs/reference/eureka-api.md", "tokens"), "")) {
            assertThat(send(agent, "POST /eureka/apps/ORDERS", "", instance).statusCode())
                    .isEqualTo(401);
            assertThat(send(agent, "POST /eureka/apps/ORDERS", APPLICATION, instance)
                            .statusCode())
                    .isEqualTo(204);
        }
    }

    private static String block(String page, String text) throws IOException {
        return YAML.matcher(Files.readString(Project.ROOT.resolve(page)))
                .results()
                .map(block -> block.group(1))
                .filter(block -> block.contains(text))
                .findFirst()
                .orElseThrow();
    }

    private ConfigurableApplicationContext start(String name, String yaml, String seeds) throws IOException {
        return AgentApplication.run(
                "--spring.config.location="
                        + Files.writeString(directory.resolve(name + ".yaml"), yaml)
                                .toUri(),
                "--CLUSTER_SECRET=random-key:AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=",
                "--AGENT_TOKEN=" + APPLICATION,
                "--EUREKA_TOKEN=" + APPLICATION,
                "--OPERATOR_TOKEN=" + OPERATOR,
                "--corrosion.http.host=127.0.0.1",
                "--corrosion.http.port=0",
                "--corrosion.cluster.host=127.0.0.1",
                "--corrosion.cluster.port=0",
                "--corrosion.cluster.bootstrap=" + seeds,
                "--corrosion.node.data-directory=" + directory.resolve(name));
    }

    /** Sends a request such as "GET /path", with the token as a password unless it is empty. */
    private static HttpResponse<String> send(
            ConfigurableApplicationContext agent, String line, String token, String body)
            throws IOException, InterruptedException {
        int port = agent.getBean(HttpServerLifecycle.class).port();
        String[] parts = line.split(" ", 2);
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + parts[1]))
                .header("Content-Type", "application/json")
                .method(parts[0], HttpRequest.BodyPublishers.ofString(body));
        if (!token.isEmpty()) {
            byte[] login = ("any:" + token).getBytes(StandardCharsets.UTF_8);
            request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
        }
        return HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
