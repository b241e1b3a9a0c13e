package dev.corrosion.dns.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.dns.DnsClient;
import dev.corrosion.http.autoconfigure.HttpServerLifecycle;
import java.nio.file.Path;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** An application without a node answers from the catalogue of its agent. */
@Tag("medium")
@NullUnmarked
class DnsWithAgentTests {

    private static ConfigurableApplicationContext run(String... properties) {
        return new SpringApplicationBuilder(DnsAutoConfigurationTests.App.class)
                .web(WebApplicationType.NONE)
                .properties("spring.main.banner-mode=off", "corrosion.discovery.deregister-delay=0")
                .properties(properties)
                .run();
    }

    @Test
    void findsServicesAndNodes(@TempDir Path directory) throws Exception {
        try (ConfigurableApplicationContext agent = run(
                        "spring.application.name=agent",
                        "corrosion.discovery.register=false",
                        "corrosion.cluster.port=0",
                        "corrosion.http.port=0",
                        "corrosion.node.data-directory=" + directory);
                ConfigurableApplicationContext orders = run(
                        "spring.application.name=orders",
                        "corrosion.discovery.port=8080",
                        "corrosion.discovery.ip-address=10.0.0.7",
                        "corrosion.agent=http://127.0.0.1:"
                                + agent.getBean(HttpServerLifecycle.class).port(),
                        "corrosion.dns.port=0")) {
            assertThat(orders.getBean(Corrosion.class)).isInstanceOf(CorrosionClient.class);
            DnsClient client =
                    new DnsClient(orders.getBean(DnsServerLifecycle.class).port());
            await().untilAsserted(() -> assertThat(
                            client.ask("A", "orders.service.consul").answers())
                    .containsExactly("orders.service.consul. A 10.0.0.7"));
            await().untilAsserted(() -> assertThat(
                            client.ask("A", "agent.node.consul").answers())
                    .containsExactly("agent.node.consul. A 127.0.0.1"));
        }
    }
}
