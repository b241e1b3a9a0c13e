package dev.corrosion.discovery.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Statement;
import dev.corrosion.discovery.registration.CorrosionRegistration;
import dev.corrosion.discovery.registration.CorrosionServiceRegistry;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;

/** Tests that failing health indicators do not empty a service, while deliberate statuses do. */
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
class SharedDependencyTests {

    private TestApplications applications;
    private ConfigurableApplicationContext context;
    private Indicators indicators;

    private void run(String timeout) throws SQLException {
        applications = new TestApplications();
        context = applications.run(
                WebApplicationType.NONE,
                Indicators.class,
                "corrosion.discovery.port=1",
                "corrosion.discovery.health.interval=50ms",
                "test.health-timeout=" + timeout);
        indicators = context.getBean(Indicators.class);
    }

    @AfterEach
    void close() throws SQLException {
        indicators.db.complete(Status.UP);
        applications.close();
    }

    private void awaitCalled(String detail, Integer... ports) {
        await().until(() -> applications.services("status_detail").toString().contains(detail));
        assertThat(applications.cluster.query(Statement.of("SELECT port FROM healthy_instances")))
                .extracting(row -> (int) row.getLong("port"))
                .containsExactly(ports);
        await().untilAsserted(
                        () -> assertThat(context.getBean(DiscoveryClient.class).getInstances("orders"))
                                .extracting(ServiceInstance::getPort)
                                .containsExactly(ports));
    }

    @Test
    void callsUnhealthyInstanceOnlyAsLastResort(CapturedOutput output) throws SQLException {
        run("1h");
        indicators.mail = Status.DOWN;
        awaitCalled("mail DOWN", 1);
        assertThat(output.getAll()).containsPattern("WARN.*mail DOWN");

        CorrosionServiceRegistry registry = context.getBean(CorrosionServiceRegistry.class);
        CorrosionRegistration healthy = registry.registration("orders").port(2).build();
        registry.register(healthy);
        awaitCalled("mail DOWN", 2);
        registry.deregister(healthy);

        indicators.db = CompletableFuture.completedFuture(Status.OUT_OF_SERVICE);
        awaitCalled("db OUT_OF_SERVICE");
        registry.setStatus(context.getBean(CorrosionRegistration.class), "DOWN");
        awaitCalled("operator");
    }

    @Test
    void namesIndicatorThatHangsAndStillFollowsLiveness(CapturedOutput output) throws SQLException {
        run("100ms");
        await().until(() -> applications.services("status").equals(List.of("UP"))); // the first check may be slow
        indicators.db = new CompletableFuture<>();
        awaitCalled("timed out", 1);
        await().untilAsserted(() -> assertThat(output.getAll()).containsPattern("WARN.*timed out after 100 ms in db"));

        AvailabilityChangeEvent.publish(context, LivenessState.BROKEN);
        awaitCalled("livenessState");
    }

    static class Indicators {

        volatile Status mail = Status.UP;
        volatile CompletableFuture<Status> db = CompletableFuture.completedFuture(Status.UP);

        @Bean
        HealthIndicator mail() {
            return () -> Health.status(mail).build();
        }

        @Bean
        HealthIndicator db() {
            return () -> Health.status(db.join()).build();
        }
    }
}
