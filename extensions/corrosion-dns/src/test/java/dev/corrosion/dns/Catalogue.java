package dev.corrosion.dns;

import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.Statement;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryOptions;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.dns.catalog.CatalogFollower;
import dev.corrosion.dns.zone.ZoneOptions;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.test.TestCluster;
import dev.corrosion.test.TestNode;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The catalogue of a node in a test, and what DNS makes of it. */
public final class Catalogue implements AutoCloseable {

    public final CatalogFollower follower;
    private final Corrosion node;
    private final CorrosionDiscovery discovery;

    public Catalogue(Corrosion node, ZoneOptions options) {
        this.node = node;
        this.discovery = new CorrosionDiscovery(node, new LiveStreams(), DiscoveryOptions.DEFAULT);
        this.follower = new CatalogFollower(node, discovery, options);
    }

    /** Starts nodes that have the tables of discovery. Returns when each lists all members and, unless it is alone, is synced. */
    public static TestCluster cluster(int nodes) {
        TestCluster cluster =
                TestCluster.of(nodes).seed(1).schema(CatalogTables.SCHEMA.sql()).start();
        for (TestNode node : cluster.nodes()) {
            await().until(() ->
                    (nodes == 1 || node.corrosion().status().activity().sync().synced())
                            && node.query("SELECT 1 FROM corrosion_members WHERE state = 'ALIVE'")
                                            .size()
                                    == nodes);
        }
        return cluster;
    }

    public static ZoneOptions options() {
        return new ZoneOptions("consul", "dc1", 0, List.of(new byte[] {127, 0, 0, 1}));
    }

    /** Registers a healthy instance that runs on this node. */
    public void register(String id, String service, String host, int port, String... tags) {
        register(node, id, service, host, port, tags);
    }

    /** Registers a healthy instance that runs on a node. */
    public static void register(Corrosion node, String id, String service, String host, int port, String... tags) {
        node.write(registration(node, id, service, host, port, tags));
    }

    /** Registers up to 256 instances of the service "many", all with the tag "tag". */
    public static void registerMany(Corrosion node, int instances) {
        node.write(IntStream.range(0, instances)
                .mapToObj(i -> registration(node, "many-" + i, "many", "10.0.0." + i, 80, "tag"))
                .toArray(Statement[]::new));
    }

    private static Statement registration(
            Corrosion node, String id, String service, String host, int port, String... tags) {
        return Statement.of(
                "INSERT INTO services (instance_id, service, host, port, tags, metadata, node_id, node_started, status)"
                        + " VALUES (?, ?, ?, ?, ?, '{\"rack\": \"7\"}', ?, ?, 'UP')",
                id,
                service,
                host,
                port,
                Arrays.stream(tags).map(tag -> '"' + tag + '"').collect(Collectors.joining(",", "[", "]")),
                node.actorId().toString(),
                node.status().startedAt().toEpochMilli());
    }

    @Override
    public void close() {
        follower.close();
        discovery.close();
    }
}
