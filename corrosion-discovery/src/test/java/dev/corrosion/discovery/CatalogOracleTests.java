package dev.corrosion.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.build.Seeds;
import dev.corrosion.build.Tier;
import dev.corrosion.spring.LiveStreams;
import java.sql.SQLException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Compares the discovery client with the views after each step of random histories of tables and membership. {@code
 * -Ddiscovery.seeds=FROM..TO} selects other seeds.
 */
@Tag("medium")
@NullUnmarked
class CatalogOracleTests {

    private static final int STEPS = 60;

    static LongStream fewSeeds() {
        return Seeds.range("discovery", 1, 1);
    }

    static LongStream manySeeds() {
        return Seeds.range("discovery", 2, Tier.choose(8, 40));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("fewSeeds")
    void clientReturnsSameInstancesAsViews(long seed) throws SQLException {
        compare(seed);
    }

    @Tag("long")
    @Tag("nightly")
    @ParameterizedTest(name = "seed {0}")
    @MethodSource("manySeeds")
    void clientReturnsSameInstancesAsViewsWithManySeeds(long seed) throws SQLException {
        compare(seed);
    }

    private static void compare(long seed) throws SQLException {
        try (FakeCluster cluster = new FakeCluster()) {
            RandomCatalogHistory history = new RandomCatalogHistory(cluster, seed);
            LiveStreams streams = new LiveStreams();
            try (CorrosionDiscovery first =
                            new CorrosionDiscovery(history.localNode(), streams, DiscoveryOptions.DEFAULT);
                    CorrosionDiscovery second =
                            new CorrosionDiscovery(history.localNode(), streams, options("second", false));
                    CorrosionDiscovery everything =
                            new CorrosionDiscovery(history.localNode(), streams, options("default", true))) {
                for (int step = 0; step < STEPS; step++) {
                    String description = "seed " + seed + ", step " + step + ": " + history.step();
                    assertAnswers(cluster, first, "default", description);
                    assertAnswers(cluster, second, "second", description);
                    assertAllInstances(cluster, everything, description);
                }
                try (CorrosionDiscovery reopened =
                        new CorrosionDiscovery(history.localNode(), streams, DiscoveryOptions.DEFAULT)) {
                    assertThat(contents(reopened)).as("seed " + seed).isEqualTo(contents(first));
                }
            }
        }
    }

    private static Map<String, List<Object>> contents(CorrosionDiscovery discovery) {
        Map<String, List<Object>> contents = new TreeMap<>();
        for (String key : discovery.catalog().services().keySet()) {
            ServiceEntry service = discovery.catalog().service(key);
            contents.put(key, List.of(service.name(), service.instances(), service.selected()));
        }
        return contents;
    }

    private static void assertAnswers(
            FakeCluster cluster, CorrosionDiscovery discovery, String namespace, String description) {
        CorrosionDiscoveryClient client = new CorrosionDiscoveryClient(discovery, 0, OtherDiscoveryClients.NONE);
        List<String> services = cluster
                .query(Statement.of(
                        "SELECT DISTINCT service FROM healthy_instances WHERE namespace = ? ORDER BY service",
                        namespace))
                .stream()
                .map(row -> row.getString("service"))
                .toList();
        assertThat(client.getServices()).as(description).isEqualTo(services);
        for (String service : RandomCatalogHistory.SERVICES) {
            List<String> expected = cluster
                    .query(Statement.of(
                            "SELECT instance_id, standing, host, port FROM healthy_instances"
                                    + " WHERE namespace = ? AND service = ? ORDER BY instance_id",
                            namespace,
                            service))
                    .stream()
                    .map(CatalogOracleTests::text)
                    .toList();
            assertThat(client.getInstances(service))
                    .as(description)
                    .extracting(instance -> text((CorrosionServiceInstance) instance))
                    .isEqualTo(expected);
            assertShares(cluster, discovery, namespace, service, description);
        }
    }

    /** The view has other numbers than the client, but in the same proportion. */
    private static void assertShares(
            FakeCluster cluster, CorrosionDiscovery discovery, String namespace, String service, String description) {
        List<Row> expected = cluster.query(Statement.of(
                "SELECT weight / total(weight) OVER () AS part FROM healthy_instances WHERE namespace = ? AND service = ? ORDER BY instance_id",
                namespace,
                service));
        double[] weights = discovery.instances(service).stream()
                .mapToDouble(
                        instance -> Double.parseDouble(instance.getMetadata().get("weight")))
                .toArray();
        for (int i = 0; i < weights.length; i++) {
            assertThat(weights[i] / Arrays.stream(weights).sum())
                    .as(description)
                    .isCloseTo(expected.get(i).getDouble("part"), within(0.005));
        }
        assertThat(discovery.explain(service).stream()
                        .filter(one -> one.reason() == null)
                        .map(ExplainedInstance::instance)
                        .toList())
                .as(description)
                .isEqualTo(discovery.instances(service));
    }

    /** Rows with an invalid address are in the view but are not instances. */
    private static void assertAllInstances(FakeCluster cluster, CorrosionDiscovery discovery, String description) {
        for (String service : RandomCatalogHistory.SERVICES) {
            String expected = cluster
                    .query(Statement.of(
                            "SELECT instance_id, standing, host, port FROM service_instances WHERE namespace ="
                                    + " 'default' AND service = ? AND (callable OR port = 0) ORDER BY instance_id",
                            service))
                    .stream()
                    .map(row -> row.getString("instance_id") + row.getString("standing"))
                    .collect(Collectors.joining(" "));
            assertThat(discovery.instances(service).stream()
                            .map(CorrosionServiceInstance.class::cast)
                            .map(instance -> instance.getInstanceId() + instance.getStanding())
                            .collect(Collectors.joining(" ")))
                    .as(description)
                    .isEqualTo(expected);
        }
    }

    private static String text(Row row) {
        return row.getString("instance_id") + " " + row.getString("standing") + " " + row.getString("host") + " "
                + row.get("port");
    }

    private static String text(CorrosionServiceInstance instance) {
        return instance.getInstanceId() + " " + instance.getStanding() + " "
                + instance.getHost().replace("[", "").replace("]", "") + " " + instance.getPort();
    }

    private static DiscoveryOptions options(String namespace, boolean includeUnhealthy) {
        return DiscoveryOptions.of(namespace, includeUnhealthy, List.of(), Map.of());
    }
}
