package dev.corrosion.discovery;

import static org.awaitility.Awaitility.await;

import dev.corrosion.MembershipOptions;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.test.TestCluster;
import java.time.Duration;

/** Starts real nodes with the tables of discovery, connected by an in-memory network. */
public final class CatalogClusters {

    /** As in any test cluster, but a node that is cut off does not slow down its probes, for which tests would wait. */
    private static final MembershipOptions MEMBERSHIP = MembershipOptions.builder()
            .smallProbeInterval(Duration.ofMillis(100))
            .probeInterval(Duration.ofMillis(100))
            .probeTimeout(Duration.ofMillis(200))
            .maxHealthMultiplier(1)
            .minSuspicion(Duration.ofMillis(800))
            .suspicionStretch(1)
            .gossipInterval(Duration.ofMillis(20))
            .compareInterval(Duration.ofMillis(100))
            .build();

    private CatalogClusters() {}

    /** Starts two or more nodes. Returns when all are synced, since a node refuses requests until then. */
    public static TestCluster start(int nodes) {
        TestCluster cluster = TestCluster.of(nodes)
                .seed(1)
                .schema(CatalogTables.SCHEMA.sql())
                .options(options -> options.membership(MEMBERSHIP))
                .start();
        await().until(() -> cluster.nodes().stream()
                .allMatch(node -> node.corrosion().status().activity().sync().synced()));
        return cluster;
    }
}
