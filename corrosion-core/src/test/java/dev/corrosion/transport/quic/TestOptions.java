package dev.corrosion.transport.quic;

import dev.corrosion.feature.Software;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import dev.corrosion.transport.network.AdvertisedHost;
import java.net.InetSocketAddress;
import java.time.Duration;

/** Builds {@link QuicOptions} with values that a node does not let anybody set. */
public final class TestOptions {

    private final NodeIdentity identity;
    private InetSocketAddress bind;
    private AdvertisedHost advertised = AdvertisedHost.of(null);
    private String cluster = "";
    private Software software = Software.current();
    private QuicOptions.Limits limits = QuicOptions.Limits.DEFAULT;
    private Duration idle = QuicOptions.DEFAULT_IDLE_TIMEOUT;
    private Duration connect = QuicOptions.DEFAULT_CONNECT_TIMEOUT;

    public TestOptions(InetSocketAddress bind, NodeIdentity identity) {
        this.bind = bind;
        this.identity = identity;
    }

    TestOptions withBind(InetSocketAddress bind) {
        this.bind = bind;
        return this;
    }

    TestOptions withAdvertisedHost(AdvertisedHost advertised) {
        this.advertised = advertised;
        return this;
    }

    TestOptions withCluster(String cluster) {
        this.cluster = cluster;
        return this;
    }

    public TestOptions withSoftware(Software software) {
        this.software = software;
        return this;
    }

    TestOptions withLimits(QuicOptions.Limits limits) {
        this.limits = limits;
        return this;
    }

    TestOptions withTimeouts(Duration idle, Duration connect) {
        this.idle = idle;
        this.connect = connect;
        return this;
    }

    public QuicOptions build() {
        return new QuicOptions(
                bind, advertised, identity, Revocations.NONE, cluster, software, false, idle, connect, limits);
    }
}
