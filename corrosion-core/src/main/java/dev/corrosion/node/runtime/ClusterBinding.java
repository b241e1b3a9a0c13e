package dev.corrosion.node.runtime;

import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.InsecureClusterException;
import dev.corrosion.Secrets;
import dev.corrosion.internal.HostAndPort;
import dev.corrosion.transport.network.MachineNetwork;
import dev.corrosion.transport.network.NetworkAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Address on which a node listens. Without a secret or certificates only loopback is allowed, since other machines
 * do not have the random secret that the node then uses.
 *
 * @param address the address to bind
 * @param anyPortIfTaken whether to fall back to any free port
 */
public record ClusterBinding(InetSocketAddress address, boolean anyPortIfTaken) {

    /**
     * Determines the address.
     *
     * @param seeds returns the addresses of the seed nodes, which influence the choice among several own addresses
     * @throws InsecureClusterException if other machines could reach the node and neither a secret nor certificates are
     *     set
     */
    public static ClusterBinding of(CorrosionOptions options, Supplier<List<InetAddress>> seeds) {
        CorrosionOptions.Cluster cluster = options.cluster();
        boolean secured = options.secured();
        InetAddress host = host(cluster, secured, seeds);
        if (!secured && !host.isLoopbackAddress()) {
            throw insecure("binds " + (cluster.host() == null ? host.getHostAddress() : cluster.host()));
        }
        HostAndPort advertised =
                cluster.advertisedHost() == null ? null : HostAndPort.advertised(cluster.advertisedHost());
        if (!secured && advertised != null && !resolve(advertised.host()).isLoopbackAddress()) {
            throw insecure("advertises " + cluster.advertisedHost());
        }
        Integer port = cluster.port();
        boolean isPublished = advertised != null && advertised.port().isPresent(); // it is forwarded to one port only
        return new ClusterBinding(
                new InetSocketAddress(host, port == null ? CorrosionOptions.DEFAULT_PORT : port),
                port == null && !isPublished);
    }

    private static InetAddress host(
            CorrosionOptions.Cluster cluster, boolean secured, Supplier<List<InetAddress>> seeds) {
        if (cluster.host() != null) {
            return resolve(cluster.host());
        }
        if (!cluster.networks().isEmpty()) {
            return NetworkAddress.choose(new MachineNetwork(), cluster.networks(), seeds);
        }
        return secured ? new InetSocketAddress(0).getAddress() : InetAddress.getLoopbackAddress();
    }

    private static InsecureClusterException insecure(String what) {
        return new InsecureClusterException(
                "this node " + what + ", which other machines can reach, but neither a cluster"
                        + " secret nor certificates are set. Set corrosion.security.secret to the"
                        + " same value on all nodes (" + Secrets.howToMakeKey() + "), or corrosion.security.bundle,"
                        + " or bind to 127.0.0.1");
    }

    private static InetAddress resolve(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new CorrosionException("the cluster host '" + host + "' is not an address of this machine", e);
        }
    }
}
