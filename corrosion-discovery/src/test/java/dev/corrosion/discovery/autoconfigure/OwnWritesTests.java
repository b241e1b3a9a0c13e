package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.consul.ConsulAgentApi;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import dev.corrosion.http.ApiExtension;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.mockito.Mockito;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Whoever changes a registration finds that change in the next lookup, though the catalogue in memory lags. */
class OwnWritesTests {

    /** Callers wait this long for the catalogue, and then return anyway. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private static final Duration LAG = Duration.ofMillis(30);

    @Test
    void lookupsShowOwnChanges(@TempDir Path directory) {
        try (ConfigurableApplicationContext context = new SpringApplicationBuilder(App.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "spring.main.banner-mode=off",
                        "corrosion.discovery.register=false",
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.host=127.0.0.1",
                        "corrosion.cluster.port=0")
                .run()) {
            // The next snapshot is late if a listener of this one is slow.
            context.getBean(LiveCatalog.class).listen(snapshot -> LockSupport.parkNanos(LAG.toNanos()));
            CorrosionDiscovery discovery = context.getBean(CorrosionDiscovery.class);
            CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
            ConsulAgentApi api = context.getBean(ConsulAgentApi.class);
            CorrosionRegistration web =
                    registry.registration("web").host("127.0.0.1").port(80).build();
            for (int i = 0; i < 3; i++) {
                assertShown(discovery, 1, () -> registry.register(web));
                assertShown(discovery, 0, () -> registry.setStatus(web, "OUT_OF_SERVICE"));
                assertShown(discovery, 1, () -> registry.setStatus(web, "UP"));
                assertShown(discovery, 0, () -> registry.deregister(web));
                assertShown(discovery, 1, () -> put(api, "register", "{\"Name\": \"web\", \"Port\": 80}"));
                assertShown(discovery, 0, () -> put(api, "deregister/web", ""));
            }
        }
    }

    private static void assertShown(CorrosionDiscovery discovery, int instances, Runnable change) {
        long start = System.nanoTime();
        change.run();
        int found = discovery.instances("web").size();
        if (System.nanoTime() - start < PATIENCE.toNanos()) {
            assertThat(found).isEqualTo(instances);
        } else {
            await().until(() -> discovery.instances("web").size() == instances);
        }
    }

    private static void put(ConsulAgentApi api, String path, String body) {
        api.answer(new ApiExtension.Call(
                "PUT",
                "/v1/agent/service/" + path,
                Map.of(),
                Map.of(),
                body.getBytes(StandardCharsets.UTF_8),
                Mockito.mock(ApiExtension.Permissions.class)));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class App {}
}
