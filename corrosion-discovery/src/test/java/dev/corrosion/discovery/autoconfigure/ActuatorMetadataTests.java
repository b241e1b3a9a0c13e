package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.corrosion.build.Capability;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.client.RestClient;

/** The metadata leads to the health endpoint by the rules of Spring Boot Admin. */
@Tag("medium")
class ActuatorMetadataTests {

    @AutoClose
    private final TestApplications applications;

    ActuatorMetadataTests() throws SQLException {
        applications = new TestApplications();
    }

    private ServiceInstance register(WebApplicationType type, String properties) {
        DiscoveryClient client = applications
                .run(type, TestApplications.App.class, ("server.address=127.0.0.1 " + properties).split(" +", -1))
                .getBean(DiscoveryClient.class);
        List<ServiceInstance> instances = await().until(() -> client.getInstances("orders"), all -> !all.isEmpty());
        return instances.get(0);
    }

    @ParameterizedTest
    @CsvSource({
        "SERVLET, server.servlet.context-path=/shop/ spring.mvc.servlet.path=/api management.server.base-path=/unused",
        "REACTIVE, spring.webflux.base-path=shop spring.mvc.servlet.path=/unused management.endpoints.web.basePath=/",
        "SERVLET, server.servlet.context-path=/shop management.server.port=0 management.server.address=127.0.0.2"
                + " management.server.base-path=/manage management.endpoints.web.base-path=/ops"
                + " management.endpoints.web.path-mapping.health=state"
    })
    void leadsToTheHealthEndpoint(WebApplicationType type, String properties) {
        assumeTrue(!properties.contains("127.0.0.2") || Capability.LOOPBACK_NETWORK.isPresent());
        ServiceInstance instance = register(type, properties);
        Map<String, String> metadata = Map.copyOf(instance.getMetadata());
        String url = metadata.getOrDefault("management.scheme", instance.getScheme()) + "://"
                + metadata.getOrDefault("management.address", instance.getHost()) + ":"
                + metadata.getOrDefault("management.port", String.valueOf(instance.getPort()))
                + metadata.getOrDefault("management.context-path", "/actuator") + "/"
                + metadata.getOrDefault("health.path", "health");

        assertThat(RestClient.create().get().uri(url).retrieve().body(String.class))
                .contains("\"status\":\"UP\"");
    }

    @Test
    void settingsOfTheUserWin() {
        ServiceInstance instance = register(
                WebApplicationType.SERVLET,
                "management.server.port=0 management.server.base-path=/manage corrosion.discovery.management.port=9001"
                        + " corrosion.discovery.metadata.management.scheme=https"
                        + " corrosion.discovery.metadata.management-context-path=/proxy");

        assertThat(instance.getMetadata())
                .containsEntry("management.port", "9001")
                .containsEntry("management.scheme", "https")
                .containsEntry("management-context-path", "/proxy")
                .doesNotContainKey("management.context-path");
    }
}
