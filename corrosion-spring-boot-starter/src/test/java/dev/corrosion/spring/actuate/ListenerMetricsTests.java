package dev.corrosion.spring.actuate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.Change;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionListenerAutoConfiguration;
import dev.corrosion.spring.autoconfigure.CorrosionMetricsAutoConfiguration;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.CorrosionListeners;
import dev.corrosion.spring.listener.Delivery;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Path;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** Tests the meters of listeners whose changes one instance handles, with a real node. */
class ListenerMetricsTests {

    static class Mailer {

        final Semaphore permits = new Semaphore(0);

        @CorrosionListener(value = "SELECT id FROM orders", name = "mailer", delivery = Delivery.ONE_INSTANCE)
        void mail(Change<String> change) throws InterruptedException {
            permits.acquire();
            if (change.value().equals("poison")) {
                throw new IllegalStateException("unknown address");
            }
        }
    }

    private static ApplicationContextRunner runner(Path directory) {
        return new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        CorrosionAutoConfiguration.class,
                        CorrosionListenerAutoConfiguration.class,
                        CorrosionMetricsAutoConfiguration.class))
                .withBean(
                        CorrosionSchema.class,
                        () -> new CorrosionSchema("orders", "CREATE TABLE orders (id TEXT NOT NULL PRIMARY KEY);"))
                .withPropertyValues(
                        "corrosion.node.data-directory=" + directory,
                        "corrosion.cluster.port=0",
                        "corrosion.listener.first-retry=10ms",
                        "corrosion.listener.max-attempts=2");
    }

    private static double gauge(MeterRegistry registry, String name) {
        return registry.get(name).tag("listener", "mailer").gauge().value();
    }

    private static long calls(MeterRegistry registry, String result) {
        return registry.get("corrosion.listener.call")
                .tags("listener", "mailer", "result", result)
                .timer()
                .count();
    }

    @Test
    void metersTellWhatWaitsAndWhatHasFailed(@TempDir Path directory) {
        runner(directory).withBean(Mailer.class).run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(ListenerMetrics.class).bindTo(registry);
            assertThat(gauge(registry, "corrosion.listener.waiting")).isZero();
            assertThat(calls(registry, "failed")).isZero();

            context.getBean(CorrosionTemplate.class)
                    .execute("INSERT INTO orders VALUES ('tea'), ('milk'), ('poison')")
                    .block();

            await().untilAsserted(() ->
                    assertThat(gauge(registry, "corrosion.listener.waiting")).isEqualTo(3));
            context.getBean(Mailer.class).permits.release(4);
            await().untilAsserted(() -> {
                assertThat(gauge(registry, "corrosion.listener.failed")).isEqualTo(1);
                assertThat(gauge(registry, "corrosion.listener.waiting")).isZero();
                assertThat(calls(registry, "completed")).isEqualTo(2);
                assertThat(calls(registry, "failed")).isEqualTo(2);
            });
        });
    }

    @Test
    void applicationsWithoutSuchListenersHaveNoMeters(@TempDir Path directory) {
        runner(directory).run(context -> {
            MeterRegistry registry = new SimpleMeterRegistry();
            context.getBean(ListenerMetrics.class).bindTo(registry);
            assertThat(registry.getMeters()).isEmpty();
        });
        runner(directory).withPropertyValues("corrosion.listener.enabled=false").run(context -> assertThat(context)
                .doesNotHaveBean(CorrosionListeners.class)
                .doesNotHaveBean(ListenerMetrics.class));
    }
}
