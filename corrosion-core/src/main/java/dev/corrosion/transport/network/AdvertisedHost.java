package dev.corrosion.transport.network;

import dev.corrosion.CorrosionException;
import dev.corrosion.IpNetwork;
import dev.corrosion.internal.HostAndPort;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the address that a node advertises to others.
 *
 * @param name configured host name or address, with or without a port. If null, the bound address is advertised or, if the node listens on all
 *     addresses, the one chosen by {@link ReachableAddress}
 * @param nodes known addresses of nodes, which influence the choice
 * @param lookUp returns the present addresses of these nodes; may block for some seconds
 * @param network network of this machine
 * @param networks networks of the cluster, best first, in which the node follows the address of this machine
 */
public record AdvertisedHost(
        @Nullable String name,
        List<InetAddress> nodes,
        Supplier<List<InetAddress>> lookUp,
        LocalNetwork network,
        List<IpNetwork> networks) {

    public AdvertisedHost {
        nodes = List.copyOf(nodes);
        networks = List.copyOf(networks);
    }

    /** Returns an instance for the network of this machine, without known nodes. */
    public static AdvertisedHost of(@Nullable String name) {
        return new AdvertisedHost(name, List.of(), List::of, new MachineNetwork(), List.of());
    }

    /** Returns an instance with the nodes that a lookup finds now, and later. */
    public AdvertisedHost among(Supplier<List<InetAddress>> seeds) {
        return new AdvertisedHost(name, seeds.get(), seeds, network, networks);
    }

    /** Returns an instance with other known nodes. */
    AdvertisedHost knowing(List<InetAddress> known) {
        return new AdvertisedHost(name, known, lookUp, network, networks);
    }

    /** Returns an instance that follows the address of this machine in these networks. */
    public AdvertisedHost within(List<IpNetwork> wanted) {
        return new AdvertisedHost(name, nodes, lookUp, network, wanted);
    }

    /** Returns another address if the used one is gone. It stays the same if this machine has no suitable one, since it may return. */
    InetAddress follow(InetAddress used, InetAddress bound, List<InetAddress> present) {
        if (networks.isEmpty()) {
            boolean usable = present.contains(used) && !used.isLoopbackAddress();
            InetAddress found = usable || !isChosen(bound) ? used : find(bound);
            return found.isLoopbackAddress() ? used : found;
        }
        return networks.stream()
                .filter(candidate -> present.stream().anyMatch(candidate::contains))
                .findFirst()
                .filter(best -> !(best.contains(used) && present.contains(used)))
                .map(best -> choose())
                .orElse(used);
    }

    InetAddress choose() {
        return networks.isEmpty()
                ? ReachableAddress.choose(network, nodes)
                : NetworkAddress.choose(network, networks, () -> nodes);
    }

    /** Returns whether the address is chosen automatically and may therefore change while the node runs. */
    public boolean isChosen(InetAddress bound) {
        return name == null && bound.isAnyLocalAddress();
    }

    /**
     * Returns the address to advertise. Resolves host names, so it must not be called on an event loop.
     *
     * @throws CorrosionException if the name cannot be resolved
     */
    public InetAddress find(InetAddress bound) {
        if (name != null) {
            return MachineNetwork.withoutScope(
                    resolve(HostAndPort.advertised(name).host()));
        }
        return bound.isAnyLocalAddress() ? choose() : MachineNetwork.withoutScope(bound);
    }

    /** Returns the port to advertise. */
    public int port(int bound) {
        return name == null ? bound : HostAndPort.advertised(name).port().orElse(bound);
    }

    /** Prefers addresses beyond loopback, since some systems resolve their own name to both. */
    private static InetAddress resolve(String host) {
        try {
            InetAddress[] found = InetAddress.getAllByName(host);
            return Stream.of(found)
                    .filter(address -> !address.isLoopbackAddress())
                    .findFirst()
                    .orElse(found[0]);
        } catch (UnknownHostException e) {
            throw new CorrosionException("cannot resolve the advertised host " + host, e);
        }
    }
}
