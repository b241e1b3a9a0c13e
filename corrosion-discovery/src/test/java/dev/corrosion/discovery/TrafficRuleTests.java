package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Rules are written by SQL. The last node applies none, like one of an earlier release, and has the caller. */
@NullUnmarked
class TrafficRuleTests {

    private static final String ALL = "a=1 b=1 c=1";

    private final List<TrafficRuleWriter> writers = new ArrayList<>();
    private TestCluster cluster;
    private TestNode first;
    private TestNode earlier;
    private CorrosionDiscovery caller;

    @BeforeEach
    void start() {
        cluster = CatalogClusters.start(3);
        first = cluster.node(0);
        earlier = cluster.node(2);
        writers.add(new TrafficRuleWriter(first.corrosion()));
        writers.add(new TrafficRuleWriter(cluster.node(1).corrosion()));
        caller = new CorrosionDiscovery(earlier.corrosion(), new LiveStreams(), DiscoveryOptions.DEFAULT);
        register("a", "127.0.0.1", "1");
        register("b", "127.0.0.2", "1");
        register("c", "127.0.0.3", "2");
        cluster.awaitConverged(Duration.ofMinutes(2));
        awaitCalled(ALL);
    }

    @AfterEach
    void stop() {
        caller.close();
        writers.forEach(TrafficRuleWriter::close);
        cluster.close();
    }

    private void register(String key, String host, String version) {
        Corrosion node = earlier.corrosion();
        node.write(
                ServiceRows.instance(node, "Order-Service", key, 80),
                Statement.of("UPDATE services SET host = ?, version = ? WHERE instance_id = ?", host, version, key));
    }

    private void awaitCalled(String expected) {
        await().untilAsserted(() -> assertThat(caller.instances("order-service").stream()
                        .map(one ->
                                one.getInstanceId() + "=" + one.getMetadata().get("weight"))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(expected));
    }

    @Test
    void drainHoldsForRestartedAndNewInstancesUntilAnyNodeResumes() {
        first.write("INSERT INTO traffic_rules (service, instance, set_by, reason, expires_at)"
                + " VALUES ('order_service', 'a', 'ann', 'heap dump', 4102444800000)");
        awaitCalled("b=1 c=1");
        assertThat(caller.explain("order-service"))
                .extracting(ExplainedInstance::reason)
                .containsExactly(
                        "Drained (service order-service, instance a) by ann until 2100-01-01T00:00:00Z: heap dump",
                        null,
                        null);
        assertThat(earlier.query("SELECT instance_id FROM checks WHERE status = 'CRITICAL'"))
                .as("what callers of earlier releases read")
                .extracting(row -> row.get(0))
                .containsExactly("a");

        first.write("INSERT INTO traffic_rules (machine) VALUES ('127.0.0.2')");
        earlier.write("DELETE FROM services WHERE instance_id = 'a'");
        register("a~0123456789ab", "127.0.0.1", "1");
        register("d", "127.0.0.2", "1");
        awaitCalled("c=1");

        earlier.write("DELETE FROM checks");
        register("e", "127.0.0.3", "1");
        awaitCalled("c=1 e=1");

        cluster.awaitConverged(Duration.ofMinutes(2));
        writers.get(0).close();
        cluster.stop(first);
        earlier.write("UPDATE traffic_rules SET share = NULL");
        awaitCalled("a=1 b=1 c=1 d=1 e=1");
        await().until(() -> earlier.query("SELECT 1 FROM checks").isEmpty());
    }

    @Test
    void sharesBecomeSmallWeights() {
        first.write("INSERT INTO traffic_rules (service, version, share) VALUES ('order-service', '2', 5)");
        awaitCalled("a=19 b=19 c=2");
        assertThat(caller.instances("order-service").get(2).getMetadata().get("traffic-rule"))
                .startsWith("Given 5% of the calls");
        assertThat(earlier.query("SELECT weight FROM healthy_instances ORDER BY instance_id"))
                .extracting(row -> row.get(0))
                .containsExactly(4750L, 4750L, 500L);

        first.write("UPDATE traffic_rules SET share = 100");
        awaitCalled("c=1");
        first.write("INSERT INTO traffic_rules (instance, share) VALUES ('127.0.0.1:80', 50)");
        awaitCalled("a=1 c=2");

        first.write("DELETE FROM traffic_rules WHERE instance <> ''");
        earlier.write("UPDATE services SET status = 'DOWN' WHERE instance_id = 'c'");
        awaitCalled("a=1 b=1");
    }

    @Test
    void invalidRulesHaveNoEffect() {
        for (Object share : List.of(101, -1, "half")) {
            assertThatThrownBy(() -> first.write("INSERT INTO traffic_rules (instance, share) VALUES ('a', ?)", share))
                    .hasMessageContaining("share BETWEEN 0 AND 100");
        }
        first.write(
                "INSERT INTO traffic_rules (service, instance, version, reason, updated_at, expires_at, seen) VALUES"
                        + " ('', '', '', '', 0, NULL, NULL), ('', '', '1', '', 0, NULL, NULL), (x'00', '', '', '', 0, NULL, NULL),"
                        + " ('', 'b', '', x'ff', 'now', 9e300, 'x')");
        awaitCalled("a=1 c=1");
    }

    @Test
    void drainsThatWereCheckedWithoutKnowledgeOfEachOtherLeaveAnInstance() {
        String drain =
                "INSERT INTO traffic_rules (service, version, updated_at, seen) VALUES ('order-service', ?, ?, 0)";
        first.write(drain, "1", 10);
        cluster.node(1).write(drain, "2", 20);
        cluster.awaitConverged(Duration.ofMinutes(2));
        awaitCalled("c=1");

        first.write("UPDATE traffic_rules SET seen = NULL WHERE version = '2'");
        awaitCalled("");
    }

    @Tag("nightly")
    @Test
    void ruleExpires() {
        first.write("INSERT INTO traffic_rules (instance) VALUES ('a')");
        awaitCalled("b=1 c=1");
        first.write("UPDATE traffic_rules SET expires_at = 1100000000000");
        awaitCalled(ALL);
    }
}
