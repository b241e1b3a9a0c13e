package dev.corrosion.test;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.Synchronous;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** Options of nodes in tests: short intervals, no waits for the disk, and no connections outside the test. */
final class TestOptions {

    /** Nodes in memory answer immediately; the timeouts allow for a busy machine. */
    static final MembershipOptions MEMBERSHIP = MembershipOptions.builder()
            .smallProbeInterval(Duration.ofMillis(100))
            .probeInterval(Duration.ofMillis(100))
            .probeTimeout(Duration.ofMillis(200))
            .minSuspicion(Duration.ofMillis(800))
            .suspicionStretch(2)
            .gossipInterval(Duration.ofMillis(20))
            .compareInterval(Duration.ofMillis(500))
            .build();

    static final Duration SYNC_INTERVAL = Duration.ofMillis(200);

    private static final CorrosionOptions DEFAULTS =
            CorrosionOptions.builder().database(Path.of("defaults")).build();

    private TestOptions() {}

    /** Returns the defaults for nodes that are configured by the test. */
    static CorrosionOptions.Builder builder() {
        return CorrosionOptions.builder()
                .synchronous(Synchronous.NORMAL)
                .membership(MEMBERSHIP)
                .syncInterval(SYNC_INTERVAL)
                .verifyInterval(Duration.ZERO);
    }

    /** Sets the directory, address and seed nodes of a node, regardless of other settings. */
    static CorrosionOptions at(TestNode node, List<TestNode> nodes, CorrosionOptions.Builder options) {
        return options.database(node.database())
                .clusterId("")
                .host(node.address().getHostString())
                .port(node.address().getPort())
                .advertisedHost(null)
                .secret(null)
                .acceptedSecrets(List.of())
                .certificates(null)
                .revoked(List.of())
                .revokedFile(null)
                .bootstrap(nodes.stream()
                        .filter(other -> other != node)
                        .map(other -> other.address().getHostString() + ":"
                                + other.address().getPort())
                        .toList())
                .build();
    }

    /**
     * Copies the options of an application for use in a test. Intervals that the application has changed are kept.
     * Write rules are omitted, because they refer to certificates, which nodes in memory do not have. {@link #at} replaces
     * the database, the addresses and the credentials.
     */
    static CorrosionOptions.Builder like(CorrosionOptions application) {
        CorrosionOptions.Builder options = application
                .withoutSchema()
                .synchronous(Synchronous.NORMAL)
                .writeRules(List.of())
                .networks(List.of())
                .waitForSync(null)
                .membership(
                        application.membership().equals(DEFAULTS.membership()) ? MEMBERSHIP : application.membership())
                .syncInterval(
                        application.syncInterval().equals(DEFAULTS.syncInterval())
                                ? SYNC_INTERVAL
                                : application.syncInterval())
                .verifyInterval(
                        application.verifyInterval().equals(DEFAULTS.verifyInterval())
                                ? Duration.ZERO
                                : application.verifyInterval());
        application.schema().forEach(source -> options.schema(source.name(), source.sql()));
        return options;
    }

    static InetSocketAddress address(int number) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 10_000 + number);
    }
}
