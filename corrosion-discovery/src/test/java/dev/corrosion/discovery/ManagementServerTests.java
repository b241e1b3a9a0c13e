package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.ServiceInstance;

/** A gateway makes a public route of each service that a discovery client lists. */
@NullUnmarked
class ManagementServerTests {

    private static final String MARKED = "metadata = '{\"management-server\":\"true\"}'";
    private static final String TAGGED = "tags = '[\"management\"]'";
    private static final String PLAIN = "tags = '[]'";

    private FakeCluster cluster;
    private Corrosion node;
    private CorrosionDiscovery discovery;

    @BeforeEach
    void start() throws SQLException {
        cluster = new FakeCluster();
        node = cluster.join(1, Instant.EPOCH);
        discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
    }

    @AfterEach
    void close() throws SQLException {
        discovery.close();
        cluster.close();
    }

    private void register(Corrosion owner, String service, int port, String columns) {
        String id = service + port;
        cluster.write(
                ServiceRows.instance(owner, service, id, port), ServiceRows.set(id, "host = '127.0.0.1', " + columns));
        await().until(() -> !ports(service).isEmpty());
    }

    private List<Integer> ports(String service) {
        return discovery.instances(service).stream()
                .map(ServiceInstance::getPort)
                .toList();
    }

    private void assertListed(String... services) {
        assertThat(new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE).getServices())
                .containsExactly(services);
        assertThat(new CorrosionReactiveDiscoveryClient(discovery, 0)
                        .getServices()
                        .toIterable())
                .containsExactly(services);
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders-management", "orders-admin", "actuator"})
    void isFoundButNotListed(String name) {
        register(node, "orders", 8080, PLAIN);
        register(node, name, 9090, MARKED);

        assertListed("orders");
        assertThat(ports(name)).containsExactly(9090);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Order-Service-management", "Order-Service-admin-port"})
    void isNotListedIfAnEarlierReleaseHasRegisteredIt(String name) {
        register(node, "Order-Service", 8080, PLAIN);
        register(node, name, 9090, TAGGED);

        assertListed("Order-Service");
        assertThat(ports(name)).containsExactly(9090);
    }

    @Test
    void isNotListedIfItsApplicationArrivesLater() {
        register(node, "orders-management", 9090, TAGGED);
        assertListed("orders-management");
        register(node, "orders", 8080, PLAIN);

        assertListed("orders");
    }

    @Test
    void servicesWithSimilarNameOrTagAreListed() {
        register(node, "user", 8080, PLAIN);
        register(node, "user-management", 8081, PLAIN);
        register(node, "reports", 8082, TAGGED);
        register(cluster.join(2, Instant.EPOCH), "user-roles-management", 8083, TAGGED);

        assertListed("reports", "user", "user-management", "user-roles-management");
    }

    @Test
    void getsNoCallsOfAServiceWithTheSameName() {
        register(node, "user", 8080, PLAIN);
        register(node, "user-management", 9090, MARKED);
        register(node, "user-management", 8081, PLAIN);

        await().until(() -> ports("user-management").contains(8081));
        assertThat(ports("user-management")).containsExactly(8081);
        assertListed("user", "user-management");
    }
}
