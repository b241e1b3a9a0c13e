package dev.corrosion.discovery.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.client.traffic.Target;
import dev.corrosion.client.traffic.TrafficControl;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Traffic rules for instances and callers of Consul's API. */
class ConsulTrafficTests {

    @Test
    void rulesHoldAlsoAfterTheInstanceRegistersAgain(@TempDir Path directory) throws Exception {
        try (TestConsulAgent agent = new TestConsulAgent(directory)) {
            TrafficRuleWriter writer = new TrafficRuleWriter(agent.node);
            try (writer) {
                register(agent, 1, 80);
                register(agent, 2, 80);
                TrafficControl canary =
                        new TrafficControl(agent.node, new Target("default", "web", "", "", "2"), "ann", "");

                canary.set("5%", "1h", false);
                awaitWeights(agent, "[19, 1]");

                canary.set("0%", "1h", false);
                register(agent, 2, 81);
                awaitWeights(agent, "[1]");
                assertThat(agent.get("/v1/health/service/web").body())
                        .contains("_service_maintenance:web2", "Drained (service web, version 2) by ann");

                canary.resume();
                awaitWeights(agent, "[1, 1]");
            }
        }
    }

    private static void register(TestConsulAgent agent, int version, int port) throws Exception {
        agent.put(
                "/v1/agent/service/register",
                "{\"ID\":\"web" + version + "\",\"Name\":\"web\",\"Address\":\"127.0.0.1\",\"Port\":" + port
                        + ",\"Meta\":{\"version\":\"" + version + "\"}}");
    }

    private static void awaitWeights(TestConsulAgent agent, String expected) {
        await().untilAsserted(() -> assertThat(new JsonMapper()
                        .readTree(agent.get("/v1/health/service/web?passing").body())
                        .findValues("Passing")
                        .toString())
                .isEqualTo(expected));
    }
}
