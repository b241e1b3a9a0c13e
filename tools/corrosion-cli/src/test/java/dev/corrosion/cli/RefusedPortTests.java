package dev.corrosion.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.cli.template.TemplateTask;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.internal.RefusedPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The agent knows that a port of a lost node has refused a connection, but its views do not. */
@Tag("medium")
@NullUnmarked
class RefusedPortTests {

    /** Any program may write the ID of a node. */
    private static final String LOST = "l'\u00f6st";

    private static final RefusedPort FIRST = new RefusedPort(LOST, "127.0.0.1", 1);
    private static final String PORTS = "{% for i in services('WEB') %}{{ i.port }};{% endfor %}";

    @TempDir
    Path directory;

    private TestAgent agent;
    private Path template;
    private Path target;

    @BeforeEach
    void start() {
        agent = new TestAgent(directory);
        template = directory.resolve("nginx.peb");
        target = directory.resolve("nginx.conf");
        register(1);
        register(2);
    }

    @AfterEach
    void stop() {
        agent.close();
    }

    private void register(int port) {
        agent.write(
                "INSERT INTO services (instance_id, service, node_id, host, port, status, source)"
                        + " VALUES (?, 'web', ?, '127.0.0.1', ?, 'UP', 'client')",
                "web-" + port,
                LOST,
                port);
    }

    private String render(String text) throws IOException {
        Files.writeString(template, text);
        assertThat(agent.run("template", "--once", template + ":" + target).err())
                .isEmpty();
        return Files.readString(target);
    }

    @Test
    void templateLeavesOutTheInstance() throws IOException {
        agent.refuse(FIRST, new RefusedPort("other", "127.0.0.1", 2));

        assertThat(render(PORTS)).isEqualTo("2;");
        for (String query : List.of(
                "SELECT port FROM Healthy_Instances WHERE port > ?",
                "/* up */ WITH up AS (SELECT * FROM [healthy_instances]) SELECT port FROM up WHERE port > ?",
                "with recursive n(i) AS (SELECT ? + 1 UNION SELECT i + 1 FROM n LIMIT 2)"
                        + " SELECT port FROM n JOIN service_instances ON port = i WHERE standing = 'KEPT'")) {
            assertThat(render("{% for i in query(\"" + query + "\", 0) %}{{ i.port }};{% endfor %}"))
                    .isEqualTo("2;");
        }
    }

    @Test
    void templateGivesTheShareOfTheInstanceToTheOthers() throws IOException {
        agent.write("INSERT INTO checks (instance_id, check_id, status, definition)"
                + " VALUES ('web-1', '_traffic_rule', 'PASSING', '{\"share\":10000}')");
        assertThat(render(PORTS)).isEqualTo("1;");

        agent.refuse(FIRST);

        assertThat(render(PORTS)).isEqualTo("2;");
    }

    @Test
    void templateFollowsRefusalsAndInstances() throws Exception {
        Files.writeString(template, PORTS);
        agent.refuse(FIRST);
        ExecutorService thread = Executors.newSingleThreadExecutor();
        try (CorrosionClient client = CorrosionClient.connect(ClientOptions.of(List.of(agent.address())))) {
            var unused = thread.submit(() -> {
                new TemplateTask(template, target, "").follow(client, Duration.ZERO);
                return null;
            });
            await().until(() -> Files.exists(target));
            assertThat(target).hasContent("2;");

            register(3);
            await().untilAsserted(() -> assertThat(target).hasContent("2;3;"));
            agent.refuse();
            await().untilAsserted(() -> assertThat(target).hasContent("1;2;3;"));
            agent.restartServer();
            agent.refuse(new RefusedPort(LOST, "127.0.0.1", 3));
            await().untilAsserted(() -> assertThat(target).hasContent("1;2;"));
        } finally {
            thread.shutdownNow();
            assertThat(thread.awaitTermination(2, TimeUnit.MINUTES)).isTrue();
        }
    }

    @Test
    void listShowsTheInstanceAsOut() {
        agent.refuse(FIRST);

        assertThat(agent.run("services").out())
                .containsPattern("web-1 .* OUT .*Its port has refused a connection")
                .containsPattern("web-2 .* KEPT ");
    }
}
