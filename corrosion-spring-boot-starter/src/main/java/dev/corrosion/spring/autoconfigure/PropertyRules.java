package dev.corrosion.spring.autoconfigure;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.DurationRange;
import dev.corrosion.IpNetwork;
import dev.corrosion.Member;
import dev.corrosion.spring.autoconfigure.settings.PropertyCheck;
import java.util.List;
import org.springframework.util.unit.DataSize;

/**
 * Validates the configuration properties before a node is opened. The core checks its options too, for applications
 * without Spring.
 */
final class PropertyRules {

    private static final int MAX_PORT = 65_535;

    private PropertyRules() {}

    static void check(CorrosionProperties properties) {
        node(properties.node());
        store(properties.store());
        cluster(properties.cluster());
        security(properties.security());
        membership(properties.cluster().membership());
        subscription(properties.subscription());
        dataSource(properties.datasource());
        listener(properties.listener());
        new PropertyCheck("corrosion.readiness.")
                .within(DurationRange.TIMEOUT, "timeout", properties.readiness().timeout());
    }

    private static void node(CorrosionProperties.Node node) {
        new PropertyCheck("corrosion.node.")
                .atMostBytes("region", node.region(), Member.MAX_REGION_BYTES)
                .require(
                        !node.region().startsWith(Member.FOUND_REGION),
                        "region",
                        node.region(),
                        "must not begin with '" + Member.FOUND_REGION
                                + "', which is reserved for automatically determined regions");
    }

    private static void store(CorrosionProperties.Store store) {
        new PropertyCheck("corrosion.store.")
                .within(DurationRange.TIMEOUT, "write-timeout", store.writeTimeout())
                .within(DurationRange.TIMEOUT, "query-timeout", store.queryTimeout())
                .within(DurationRange.TIMEOUT, "tombstone-retention", store.tombstoneRetention());
    }

    private static void cluster(CorrosionProperties.Cluster cluster) {
        PropertyCheck check = new PropertyCheck("corrosion.cluster.")
                .atMostBytes("id", cluster.id(), CorrosionOptions.Cluster.MAX_ID_BYTES)
                .within(DurationRange.INTERVAL, "sync-interval", cluster.syncInterval())
                .zeroOrWithin(DurationRange.TIMEOUT, "verify-interval", cluster.verifyInterval())
                .atLeast(
                        "max-bytes-per-second",
                        cluster.maxBytesPerSecond(),
                        DataSize.ofBytes(CorrosionOptions.LEAST_MAX_BYTES_PER_SECOND));
        Integer port = cluster.port();
        if (port != null) {
            check.atLeast("port", port, 0).atMost("port", port, MAX_PORT);
        }
        cluster.network()
                .forEach(network -> check.require(
                        isNetwork(network), "network", network, "must be in CIDR notation, such as 10.0.0.0/8"));
    }

    private static boolean isNetwork(String text) {
        try {
            IpNetwork.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static void security(CorrosionProperties.Security security) {
        for (int i = 0; i < security.writeRules().size(); i++) {
            List<String> tables = security.writeRules().get(i).tables();
            new PropertyCheck("corrosion.security.write-rules[" + i + "].")
                    .require(
                            !tables.isEmpty() && tables.stream().noneMatch(String::isBlank),
                            "tables",
                            tables,
                            "must contain at least one table name or pattern, such as config or *");
        }
        String bundle = security.bundle();
        if (bundle != null) {
            new PropertyCheck("corrosion.security.")
                    .require(
                            security.secret() == null
                                    && security.acceptedSecrets().isEmpty(),
                            "bundle",
                            bundle,
                            "cannot be combined with corrosion.security.secret or corrosion.security.accepted-secrets; use"
                                    + " either certificates or a secret, the same on all nodes");
        }
    }

    private static void membership(CorrosionProperties.Membership membership) {
        new PropertyCheck("corrosion.cluster.membership.")
                .within(DurationRange.PROBE, "small-probe-interval", membership.smallProbeInterval())
                .atMost(
                        "small-probe-interval",
                        membership.smallProbeInterval(),
                        "max-probe-interval",
                        membership.maxProbeInterval())
                .within(DurationRange.PROBE, "probe-interval", membership.probeInterval())
                .atMost(
                        "probe-interval",
                        membership.probeInterval(),
                        "max-probe-interval",
                        membership.maxProbeInterval())
                .within(DurationRange.PROBE, "probe-timeout", membership.probeTimeout())
                .atMost("probe-timeout", membership.probeTimeout(), "max-probe-timeout", membership.maxProbeTimeout())
                .within(DurationRange.PROBE, "probe-slack", membership.probeSlack())
                .atMost("probe-slack", membership.probeSlack(), "max-probe-timeout", membership.maxProbeTimeout())
                .atLeast("indirect-probes", membership.indirectProbes(), 0)
                .atLeast("max-health-multiplier", membership.maxHealthMultiplier(), 1)
                .within(DurationRange.INTERVAL, "min-suspicion", membership.minSuspicion())
                .atLeast("suspicion-multiplier", membership.suspicionMultiplier(), 1)
                .atLeast("suspicion-stretch", membership.suspicionStretch(), 1)
                .atLeast("confirmations", membership.confirmations(), 0)
                .atLeast("retransmit-multiplier", membership.retransmitMultiplier(), 1)
                .within(DurationRange.PROBE, "gossip-interval", membership.gossipInterval())
                .atLeast("gossip-fanout", membership.gossipFanout(), 1)
                .within(DurationRange.INTERVAL, "compare-interval", membership.compareInterval())
                .within(DurationRange.TIMEOUT, "retention", membership.retention());
    }

    private static void subscription(CorrosionProperties.Subscription subscription) {
        DataSize least = DataSize.ofKilobytes(1);
        new PropertyCheck("corrosion.subscription.")
                .atLeast("max-subscribers", subscription.maxSubscribers(), 1)
                .atLeast("max-rows", subscription.maxRows(), 1)
                .atLeast("kept-changes", subscription.keptChanges(), 1)
                .atLeast("kept-bytes", subscription.keptBytes(), least)
                .within(DurationRange.TIMEOUT, "kept-for", subscription.keptFor())
                .atLeast("total-kept-bytes", subscription.totalKeptBytes(), least)
                .zeroOrWithin(DurationRange.TIMEOUT, "linger", subscription.linger())
                .within(DurationRange.TIMEOUT, "journal-kept-for", subscription.journalKeptFor())
                .atLeast("max-journal-size", subscription.maxJournalSize(), DataSize.ofMegabytes(1));
    }

    private static void dataSource(CorrosionProperties.Datasource dataSource) {
        new PropertyCheck("corrosion.datasource.")
                .within(DurationRange.TIMEOUT, "idle-timeout", dataSource.idleTimeout())
                .within(DurationRange.TIMEOUT, "transaction-timeout", dataSource.transactionTimeout())
                .within(DurationRange.TIMEOUT, "wait-timeout", dataSource.waitTimeout());
    }

    private static void listener(CorrosionProperties.Listener listener) {
        new PropertyCheck("corrosion.listener.")
                .atMost("first-retry", listener.firstRetry(), "last-retry", listener.lastRetry())
                .within(DurationRange.PROBE, "first-retry", listener.firstRetry())
                .within(DurationRange.PROBE, "last-retry", listener.lastRetry())
                .atLeast("max-attempts", listener.maxAttempts(), 1);
    }
}
