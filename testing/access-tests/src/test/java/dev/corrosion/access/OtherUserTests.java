package dev.corrosion.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.Capability;
import dev.corrosion.build.Needs;
import dev.corrosion.build.OtherUser;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.InstanceQuery;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** Tests what programs of another user can do with an agent that has no tokens. */
@Tag("medium")
@NullUnmarked
@Needs(Capability.OTHER_USERS)
@ExtendWith(OutputCaptureExtension.class)
class OtherUserTests {

    @TempDir
    static Path directory;

    private static Shop agent;
    private static OtherUser otherUser;
    private static int port;

    @BeforeAll
    static void start() throws Exception {
        agent = Shop.start(WebApplicationType.NONE, directory, List.of("corrosion.discovery.register=false"));
        otherUser = new OtherUser();
        port = otherUser.relayTo(agent.httpPort());
    }

    @AfterAll
    static void stop() throws Exception {
        otherUser.close();
        agent.close();
    }

    private static ConfigurableApplicationContext application(String... settings) {
        return new SpringApplicationBuilder(Shop.Application.class)
                .web(WebApplicationType.REACTIVE)
                .properties(
                        "spring.application.name=billing",
                        "spring.main.banner-mode=off",
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "management.endpoint.health.show-details=always",
                        "corrosion.discovery.tags=blue",
                        "corrosion.agent=127.0.0.1:" + port)
                .run(settings);
    }

    private static List<Row> billing() {
        return agent.node().query(Statement.of("SELECT port FROM healthy_instances WHERE service = 'billing'"));
    }

    @Test
    void applicationUsesDiscoveryWithoutToken(CapturedOutput log) throws Exception {
        try (ConfigurableApplicationContext application = application()) {
            await().until(() -> billing().size() == 1);
            await().until(() -> application
                            .getBean(DiscoveryClient.class)
                            .getInstances("billing")
                            .size()
                    == 1);
            assertThat(application
                            .getBean(CorrosionDiscovery.class)
                            .instances(InstanceQuery.where("? IN (SELECT value FROM json_each(tags))", "blue")))
                    .hasSize(1);
            Client probe = new Client(
                    "probe", application.getEnvironment().getRequiredProperty("local.server.port", Integer.class));
            await().untilAsserted(() -> assertThat(
                            probe.send("GET", "/actuator/health", "").body())
                    .contains("\"diagnosis\":[]")
                    .doesNotContain("DOWN"));
        }
        assertThat(billing()).isEmpty();
        assertThat(log.getAll()).doesNotContain("corrosion.http.tokens");
    }

    @Test
    void applicationDoesNotStartWithoutItsConfiguration() {
        for (String location : List.of("corrosion:", "optional:corrosion:")) {
            assertThatThrownBy(
                            () -> application("--spring.config.import=" + location)
                                    .close(),
                            location)
                    .hasStackTraceContaining("corrosion.http.tokens");
        }
    }

    @Test
    void monitorGetsTheDiagnosisWithoutValuesOfTheConfiguration() throws Exception {
        agent.node()
                .write(
                        Statement.of("INSERT INTO traffic_rules (service, version, share) VALUES ('canary', '2', 5)"),
                        Statement.of(
                                "INSERT INTO config_rejections (id, node_id, instance, keys, reason, valid_until) VALUES ('a', ?, 'billing', 'motto', ?, unixepoch() + 3600)",
                                agent.node().actorId().toString(),
                                Shop.PRIVATE));
        Client owner = new Client("the node's user", agent.httpPort());
        await().until(
                        () -> owner.send("GET", "/v1/health", "").body(),
                        body -> body.contains(Shop.PRIVATE) && body.contains("canary"));

        String health =
                new Client("monitor", port).send("GET", "/v1/health", "").body();

        agent.node().write(Statement.of("DELETE FROM traffic_rules"), Statement.of("DELETE FROM config_rejections"));
        assertThat(health).contains("canary", "rejected").doesNotContain(Shop.PRIVATE);
    }

    @Test
    void healthCheckDoesNotActWithTheRightsOfTheNode() throws Exception {
        String registration = """
                {"Name": "deputy", "Address": "127.0.0.1", "Port": 9, "Check": {"Interval": "1s", "Method": "POST",
                 "HTTP": "http://127.0.0.1:%d/v1/transactions", "Header": {"Content-Type": ["application/json"]},
                 "Body": "[\\"DELETE FROM accounts\\"]"}}""".formatted(agent.httpPort());
        assertThat(new Client("other user", port)
                        .send("PUT", "/v1/agent/service/register", registration)
                        .status())
                .isEqualTo(200);

        Statement output = Statement.of("SELECT output FROM checks WHERE output LIKE '%/v1/transactions%'");
        List<Row> results = await().until(() -> agent.node().query(output), rows -> !rows.isEmpty());

        assertThat(String.valueOf(results.get(0).get("output"))).contains("403");
        assertThat(agent.node().query(Statement.of("SELECT * FROM accounts"))).hasSize(1);
        new Client("other user", port).send("PUT", "/v1/agent/service/deregister/deputy", "");
    }
}
