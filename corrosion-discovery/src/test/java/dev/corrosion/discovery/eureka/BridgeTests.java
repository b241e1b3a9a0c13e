package dev.corrosion.discovery.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.discovery.ServiceRows;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node of another cluster stands for Eureka here. {@code src/test/eureka/clients.py} follows the guide with a real one. */
@Tag("medium")
class BridgeTests {

    private static final Map<String, ?> LONG_LEASE = Map.of("leaseInfo", Map.of("durationInSecs", 3600));

    private Path directory;
    private TestEurekaNode eureka;
    private TestEurekaNode agent;

    @BeforeEach
    void start(@TempDir Path temporary) {
        directory = temporary;
        eureka = new TestEurekaNode(directory.resolve("eureka"));
        agent = startAgent();
    }

    private TestEurekaNode startAgent() {
        return new TestEurekaNode(directory.resolve("agent"), URI.create(eureka.url() + "/wrong"), eureka.url());
    }

    @AfterEach
    void stop() {
        agent.close();
        eureka.close();
    }

    private void assertBothList(Map<String, String> statuses) {
        eureka.awaitCatalog();
        agent.pass(Bridge.INTERVAL);
        assertThat(agent.statuses()).isEqualTo(statuses);
        assertThat(eureka.statuses()).isEqualTo(statuses);
    }

    @Test
    void copiesInstancesAndTheirChangesInBothDirections() {
        eureka.register("orders", "old", LONG_LEASE);
        agent.register("orders", "moved", LONG_LEASE);
        agent.node.write(ServiceRows.instance(agent.node, "orders", "starter", 80));
        assertBothList(Map.of("old", "UP", "moved", "UP", "starter", "UP"));

        for (int i = 0; i < 5; i++) {
            agent.pass(Duration.ofSeconds(32));
            eureka.pass(Duration.ofSeconds(32));
            assertThat(eureka.healthy()).containsExactly("moved", "old", "starter");
            assertThat(agent.healthy()).containsExactly("moved", "old", "starter");
        }
        eureka.status("PUT", "apps/orders/old/status?value=DOWN");
        agent.status("PUT", "apps/orders/moved/status?value=DOWN");
        assertBothList(Map.of("old", "DOWN", "moved", "DOWN", "starter", "UP"));
        assertThat(agent.status("DELETE", "apps/orders/old")).isEqualTo(400);

        eureka.status("DELETE", "apps/orders/old");
        agent.status("DELETE", "apps/orders/moved");
        assertBothList(Map.of("starter", "UP"));
    }

    @Test
    void followsInstanceThatMovesThereAndBackWithItsId() {
        eureka.register("orders", "a", Map.of("status", "DOWN"));
        assertBothList(Map.of("a", "DOWN"));

        assertThat(agent.status("PUT", "apps/orders/a")).isEqualTo(404);
        agent.register("orders", "a", Map.of("lastDirtyTimestamp", 2000));
        assertBothList(Map.of("a", "UP"));

        agent.status("DELETE", "apps/orders/a");
        eureka.register("orders", "a", Map.of("lastDirtyTimestamp", 3000, "status", "STARTING"));
        assertBothList(Map.of("a", "STARTING"));
    }

    @Test
    void removesCopiesThatAnEarlierRunHasLeftInEureka() {
        agent.register("orders", "a", Map.of());
        assertBothList(Map.of("a", "UP"));
        agent.status("DELETE", "apps/orders/a");
        agent.close();

        agent = startAgent();

        assertBothList(Map.of());
    }

    @Test
    void correctsCopyThatWasChangedInEureka() {
        agent.register("orders", "a", Map.of());
        assertBothList(Map.of("a", "UP"));

        eureka.register("orders", "a", Map.of("status", "DOWN", "metadata", Map.of(Bridge.COPY, "true")));
        assertBothList(Map.of("a", "UP"));

        eureka.status("PUT", "apps/orders/a/status?value=OUT_OF_SERVICE");
        assertBothList(Map.of("a", "UP"));
    }

    @Test
    void keepsCopiesWhileEurekaDoesNotAnswer() {
        eureka.register("orders", "old", Map.of());
        assertBothList(Map.of("old", "UP"));

        eureka.node.close();
        agent.pass(Duration.ofSeconds(200));

        assertThat(agent.healthy()).containsExactly("old");
    }
}
