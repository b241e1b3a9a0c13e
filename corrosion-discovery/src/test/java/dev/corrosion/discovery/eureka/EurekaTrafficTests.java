package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.client.traffic.Target;
import dev.corrosion.client.traffic.TrafficControl;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Traffic rules for instances and callers of Eureka's API. */
class EurekaTrafficTests {

    @Test
    void rulesChangeStatusAndWeight(@TempDir Path directory) {
        try (TestEurekaNode eureka = new TestEurekaNode(directory)) {
            TrafficRuleWriter writer = new TrafficRuleWriter(eureka.node);
            try (writer) {
                eureka.register("web", "a", Map.of("status", "UP"));
                eureka.register("web", "b", Map.of("status", "UP"));
                TrafficControl b =
                        new TrafficControl(eureka.node, new Target("default", "web", "b", "", ""), "ann", "");

                b.set("5%", "1h", false);
                await().untilAsserted(() -> assertThat(eureka.get("apps/web").findValuesAsString("weight"))
                        .containsExactly("19", "1"));

                b.set("0%", "1h", false);
                assertThat(eureka.status("PUT", "apps/web/b")).isEqualTo(200);
                await().until(() -> eureka.statuses().equals(Map.of("a", "UP", "b", "OUT_OF_SERVICE")));

                b.resume();
                await().until(() -> eureka.statuses().equals(Map.of("a", "UP", "b", "UP")));
                assertThat(eureka.get("apps/web").findValues("weight")).isEmpty();
            }
        }
    }
}
