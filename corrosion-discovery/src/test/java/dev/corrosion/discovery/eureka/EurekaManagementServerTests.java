package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.ServiceRows;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A gateway with Eureka's client makes a public route of each application in the registry. */
class EurekaManagementServerTests {

    @Test
    void registryHasNoManagementServers(@TempDir Path directory) {
        try (TestEurekaNode eureka = new TestEurekaNode(directory)) {
            eureka.node.write(
                    ServiceRows.instance(eureka.node, "orders", "orders", 8080),
                    ServiceRows.instance(eureka.node, "orders-admin", "marked", 9090),
                    ServiceRows.instance(eureka.node, "orders-management", "tagged", 9091),
                    ServiceRows.set("orders", "host = '127.0.0.1'"),
                    ServiceRows.set("marked", "host = '127.0.0.1', metadata = '{\"management-server\":\"true\"}'"),
                    ServiceRows.set("tagged", "host = '127.0.0.1', tags = '[\"management\"]'"));

            await().until(() -> eureka.statuses().containsKey("orders"));
            assertThat(eureka.statuses()).containsOnlyKeys("orders");
        }
    }
}
