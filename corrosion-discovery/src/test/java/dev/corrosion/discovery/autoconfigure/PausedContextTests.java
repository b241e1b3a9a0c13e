package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.contributor.Status;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Spring pauses a cached test context while another one is in use, and restarts it right before the next test. */
class PausedContextTests {

    private static final Duration LAG = Duration.ofMillis(30);

    @Test
    void isHealthyAndFindsItsInstancesWhenRestartReturns(@TempDir Path directory) {
        try (ConfigurableApplicationContext context = run(directory)) {
            // The next snapshot is late if a listener of this one is slow.
            context.getBean(LiveCatalog.class).listen(snapshot -> LockSupport.parkNanos(LAG.toNanos()));
            CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
            registry.register(registry.registration("reports").port(81).build());
            for (int i = 0; i < 3; i++) {
                context.pause();
                context.restart();

                assertFound(context, "orders", 80);
                assertFound(context, "reports", 81);
                assertThat(context.getBean(HealthEndpoint.class).health().getStatus())
                        .isEqualTo(Status.UP);
            }
        }
    }

    private static void assertFound(ConfigurableApplicationContext context, String service, int port) {
        List<ServiceInstance> found = context.getBean(DiscoveryClient.class).getInstances(service);
        assertThat(found).as(service).extracting(ServiceInstance::getPort).containsExactly(port);
        assertThat(context.getBean(LoadBalancerClient.class).choose(service)).isEqualTo(found.get(0));
    }

    private static ConfigurableApplicationContext run(Path directory) {
        return new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "spring.application.name=orders",
                        "management.endpoints.web.exposure.include=health",
                        "corrosion.discovery.port=80",
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0")
                .run();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}
}
