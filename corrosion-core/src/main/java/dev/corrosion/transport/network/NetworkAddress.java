package dev.corrosion.transport.network;

import dev.corrosion.CorrosionException;
import dev.corrosion.IpNetwork;
import dev.corrosion.internal.OpeningException;
import dev.corrosion.internal.OpeningException.Reason;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Chooses the address of this machine in the configured networks. The first network in which it has one counts. If it
 * has several there, as with aliases and bridges of containers, the one that other machines reach is chosen
 * ({@link ReachableAddress}), otherwise the first of a network card, a tunnel, a bridge, loopback.
 */
public final class NetworkAddress {

    private NetworkAddress() {}

    private record Candidate(InterfaceKind kind, InetAddress ip) {}

    /**
     * Returns the address.
     *
     * @param nodes returns known addresses of nodes, which influence the choice; only called if there is one
     * @throws CorrosionException if this machine has no address in any of the networks
     */
    public static InetAddress choose(
            LocalNetwork machine, List<IpNetwork> networks, Supplier<List<InetAddress>> nodes) {
        List<Candidate> all = machine.interfaces().stream()
                .flatMap(known -> known.addresses().stream().map(address -> new Candidate(known.kind(), address.ip())))
                // A link-local IPv6 address is useless without its interface.
                .filter(candidate -> !(candidate.ip() instanceof Inet6Address ip && ip.isLinkLocalAddress()))
                .toList();
        for (IpNetwork network : networks) {
            List<Candidate> inside = all.stream()
                    .filter(candidate -> network.contains(candidate.ip()))
                    .toList();
            if (inside.size() == 1) {
                return inside.get(0).ip();
            }
            if (!inside.isEmpty()) {
                InetAddress reachable = ReachableAddress.choose(machine, nodes.get());
                return inside.stream()
                        .min(Comparator.comparing(
                                        (Candidate candidate) -> !candidate.ip().equals(reachable))
                                .thenComparing(Candidate::kind))
                        .orElseThrow()
                        .ip();
            }
        }
        throw new OpeningException(
                Reason.NO_ADDRESS_IN_NETWORK,
                "this machine has no address in the networks of the cluster, "
                        + text(networks) + "; its addresses are "
                        + all.stream()
                                .map(candidate -> candidate.ip().getHostAddress())
                                .collect(Collectors.joining(", "))
                        + ": correct corrosion.cluster.network, or set corrosion.cluster.host");
    }

    private static String text(List<IpNetwork> networks) {
        return networks.stream().map(IpNetwork::toString).collect(Collectors.joining(", "));
    }
}
