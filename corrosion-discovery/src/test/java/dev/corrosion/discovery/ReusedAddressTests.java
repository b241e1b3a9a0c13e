package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.Statement;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.client.ServiceInstance;

/** Both nodes of the service stock are lost, and billing starts at one of their addresses. */
class ReusedAddressTests {

    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");

    @ParameterizedTest(name = "{0}, node at {1}, instance at port {2}")
    @CsvSource({
        "DOWN, 10.0.0.2, 9000, second",
        "SUSPECT, 10.0.0.2, 9000, second",
        "DOWN, 10.0.0.9, 8001, second",
        "SUSPECT, 10.0.0.9, 8001, second",
        "DOWN, 10.0.0.9, 9000, first second",
        "ALIVE, 10.0.0.2, 8001, first second"
    })
    void instanceOfLostNodeIsOutIfAnotherNodeHasItsAddress(Member.State state, String nodeHost, int port, String left)
            throws SQLException {
        try (FakeCluster cluster = new FakeCluster();
                CorrosionDiscovery discovery =
                        new CorrosionDiscovery(cluster.join(1, START), new LiveStreams(), DiscoveryOptions.DEFAULT)) {
            Corrosion first = cluster.join(2, START);
            Corrosion second = cluster.join(3, START);
            cluster.changeHost(first, "10.0.0.2");
            cluster.changeHost(second, "10.0.0.3");
            cluster.write(
                    ServiceRows.instance(first, "stock", "first", 8001),
                    ServiceRows.instance(second, "stock", "second", 8002));
            cluster.state(first, state);
            cluster.state(second, state);
            assertThat(discovery.instances("stock")).hasSize(2);

            Corrosion billing = cluster.join(4, START.plusSeconds(60));
            cluster.changeHost(billing, nodeHost);
            cluster.write(ServiceRows.instance(billing, "billing", "billing", port));

            assertThat(discovery.instances("stock"))
                    .map(ServiceInstance::getInstanceId)
                    .containsExactly(left.split(" "));
            assertThat(cluster.query(Statement.of(
                            "SELECT instance_id FROM healthy_instances WHERE service = 'stock' ORDER BY 1")))
                    .map(row -> row.getString("instance_id"))
                    .containsExactly(left.split(" "));
        }
    }
}
