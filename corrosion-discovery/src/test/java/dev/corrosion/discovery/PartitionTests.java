package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;

/** Discovery during network partitions, with real nodes connected by an in-memory network. */
@Tag("medium")
class PartitionTests {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private static TestCluster startClusterWithOrdersOnEachNode(int nodes) {
        TestCluster cluster = CatalogClusters.start(nodes);
        for (TestNode node : cluster.nodes()) {
            node.corrosion().write(ServiceRows.instance(node.corrosion(), "orders", node.name(), 80));
        }
        cluster.awaitConverged(TIMEOUT);
        return cluster;
    }

    private static CorrosionDiscovery discovery(TestNode node) {
        return new CorrosionDiscovery(node.corrosion(), new LiveStreams(), DiscoveryOptions.DEFAULT);
    }

    @Test
    void nodeStartedWhileIsolatedReturnsInstancesFromItsDatabase() {
        try (TestCluster cluster = startClusterWithOrdersOnEachNode(3)) {
            TestNode restarted = cluster.node(0);
            cluster.kill(restarted);
            cluster.isolate(restarted);
            cluster.start(restarted);
            try (CorrosionDiscovery discovery = discovery(restarted)) {
                assertThat(discovery.instances("orders"))
                        .extracting(ServiceInstance::getInstanceId)
                        .contains("node-1", "node-2");
                cluster.awaitMembers(restarted, 1, TIMEOUT);

                await().untilAsserted(() -> assertThat(discovery.instances("orders"))
                        .extracting(i -> ((CorrosionServiceInstance) i).getStanding())
                        .containsExactly(Standing.KEPT, Standing.KEPT));

                cluster.heal();
                await().untilAsserted(() -> assertThat(discovery.instances("orders"))
                        .extracting(i -> ((CorrosionServiceInstance) i).getStanding())
                        .containsExactly(Standing.UP, Standing.UP));
            }
        }
    }

    @Test
    void minorityKeepsUnreachableInstancesAndMajorityDropsThem() {
        try (TestCluster cluster = startClusterWithOrdersOnEachNode(3);
                CorrosionDiscovery minority = discovery(cluster.node(0));
                CorrosionDiscovery majority = discovery(cluster.node(1))) {
            await().until(() -> minority.instances("orders").size() == 3);
            cluster.partition(Set.of(cluster.node(0)), Set.of(cluster.node(1), cluster.node(2)));
            cluster.awaitMembers(cluster.node(0), 1, TIMEOUT);
            cluster.awaitMembers(cluster.node(1), 2, TIMEOUT);

            await().untilAsserted(() -> assertThat(majority.instances("orders"))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactly("node-1", "node-2"));
            await().untilAsserted(() -> assertThat(
                            minority.instances("orders", instance -> !"node-0".equals(instance.getInstanceId())))
                    .extracting(
                            i -> ((CorrosionServiceInstance) i).getMetadata().get("standing"))
                    .containsExactly("KEPT", "KEPT"));
            assertThat(minority.instances("orders"))
                    .extracting(ServiceInstance::getInstanceId)
                    .containsExactly("node-0");
        }
    }

    @Test
    void snapshotMatchesViewOnRealNodes() {
        try (TestCluster cluster = startClusterWithOrdersOnEachNode(3);
                CorrosionDiscovery discovery = discovery(cluster.node(0))) {
            InstanceQuery orders = InstanceQuery.where("service = 'orders'");
            List<List<CorrosionServiceInstance>> watched = new CopyOnWriteArrayList<>(List.of(List.of()));
            discovery.watch(orders).subscribe(watched::add);
            await().until(() -> watched.get(watched.size() - 1).size() == 3);
            cluster.node(1).write("UPDATE services SET status = 'DOWN' WHERE instance_id = 'node-1'");
            cluster.node(2)
                    .write("INSERT INTO checks (instance_id, check_id, status) VALUES ('node-2', 'disk', 'CRITICAL')");

            await().until(() -> discovery.instances("orders").size() == 1);
            assertThat(discovery.instances(orders)).isEqualTo(discovery.instances("orders"));
            await().until(() -> watched.get(watched.size() - 1).equals(discovery.instances("orders")));
            cluster.node(2).write("UPDATE checks SET status = 'PASSING'");
            await().until(() -> discovery.instances("orders").size() == 2);
        }
    }
}
