package dev.corrosion.transport.network;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Chooses the address of this machine that other machines can reach. Uses the first of these addresses that exists:
 *
 * <ol>
 *   <li>source address of packets to other nodes whose addresses are known
 *   <li>address in the network in which this machine is listed as one of these nodes
 *   <li>source address of the default route
 *   <li>address of a network card, then of a tunnel, then a link-local address of these
 *   <li>loopback address, which is sufficient if all nodes are on this machine
 * </ol>
 *
 * <p>Each step prefers IPv4 to IPv6, since more machines support it. The network of containers on this machine is only
 * chosen if other nodes are in it.
 */
public final class ReachableAddress {

    /** Addresses reserved for documentation (RFC 5737, RFC 3849), for which the system uses the default route. */
    private static final List<String> EXTERNAL = List.of("198.51.100.1", "203.0.113.1", "192.0.2.1", "2001:db8::1");

    /** Number of addresses that are tried to find one of another machine in the same network. */
    private static final int MAX_NEIGHBOURS = 16;

    private final LocalNetwork network;
    private final List<LocalInterface> interfaces;
    private final Set<InetAddress> own;

    private record Candidate(LocalInterface on, LocalInterface.Address address) {}

    private ReachableAddress(LocalNetwork network) {
        this.network = network;
        this.interfaces = network.interfaces();
        this.own = Set.copyOf(interfaces.stream()
                .flatMap(known -> known.addresses().stream())
                .map(LocalInterface.Address::ip)
                .toList());
    }

    /**
     * Returns the address at which other machines most likely reach this one.
     *
     * @param nodes known addresses of nodes, possibly including this one
     */
    public static InetAddress choose(LocalNetwork network, List<InetAddress> nodes) {
        ReachableAddress addresses = new ReachableAddress(network);
        return addresses
                .sourceTowards(nodes.stream().filter(node -> !addresses.own.contains(node)))
                .or(() -> addresses.namedAmong(nodes).min(Comparator.comparing(ReachableAddress::bytes)))
                .or(() -> addresses.sourceTowards(EXTERNAL.stream().map(MachineNetwork::literal)))
                .or(addresses::ofInterfaces)
                .orElseGet(InetAddress::getLoopbackAddress);
    }

    /** Returns the addresses of this machine that these nodes speak for: those that lead to other nodes, or else those that are listed. */
    static List<InetAddress> indicatedBy(LocalNetwork network, List<InetAddress> nodes) {
        ReachableAddress addresses = new ReachableAddress(network);
        List<InetAddress> sources = addresses
                .sourcesTowards(nodes.stream().filter(node -> !addresses.own.contains(node)))
                .toList();
        return sources.isEmpty() ? addresses.namedAmong(nodes).toList() : sources;
    }

    private Optional<InetAddress> sourceTowards(Stream<InetAddress> destinations) {
        return sourcesTowards(destinations).min(Comparator.comparing(ReachableAddress::bytes));
    }

    private Stream<InetAddress> sourcesTowards(Stream<InetAddress> destinations) {
        return destinations
                .flatMap(destination -> network.sourceTo(destination).stream())
                .filter(ReachableAddress::isUsable);
    }

    private Stream<InetAddress> namedAmong(List<InetAddress> nodes) {
        return Stream.of(InterfaceKind.PHYSICAL, InterfaceKind.TUNNEL)
                .flatMap(this::candidates)
                .filter(candidate -> nodes.contains(candidate.address().ip()))
                .map(this::primaryAddress);
    }

    private Optional<InetAddress> ofInterfaces() {
        return Stream.of(InterfaceKind.PHYSICAL, InterfaceKind.TUNNEL)
                .flatMap(kind -> candidates(kind)
                        .sorted(Comparator.comparing(
                                candidate -> bytes(candidate.address().ip()))))
                .min(Comparator.comparing(candidate -> candidate.address().ip().isLinkLocalAddress()))
                .map(this::primaryAddress);
    }

    private Stream<Candidate> candidates(InterfaceKind kind) {
        return interfaces.stream().filter(known -> known.kind() == kind).flatMap(known -> known.addresses().stream()
                // A link-local IPv6 address is useless without its interface, which has another name on other machines.
                .filter(address -> !(address.ip() instanceof Inet6Address ip && ip.isLinkLocalAddress()))
                .map(address -> new Candidate(known, address)));
    }

    /**
     * Returns the address that this machine uses within the network of a candidate. If an interface has several, this
     * is the first one instead of a virtual IP, which may move to another machine.
     */
    private InetAddress primaryAddress(Candidate candidate) {
        return candidate.on().addresses().stream()
                .filter(address ->
                        bytes(address.ip()) == bytes(candidate.address().ip()))
                .filter(address -> !address.ip().isLinkLocalAddress())
                .flatMap(address -> neighbour(address).stream())
                .findFirst()
                .flatMap(network::sourceTo)
                .filter(ReachableAddress::isUsable)
                .orElse(candidate.address().ip());
    }

    private Optional<InetAddress> neighbour(LocalInterface.Address address) {
        return IntStream.rangeClosed(1, MAX_NEIGHBOURS)
                .mapToObj(distance -> neighbour(address, distance))
                .flatMap(Optional::stream)
                .filter(neighbour -> !own.contains(neighbour))
                .findFirst();
    }

    /** Returns another address in the same network; empty if it is reserved or outside the network. */
    private static Optional<InetAddress> neighbour(LocalInterface.Address address, int distance) {
        byte[] bytes = address.ip().getAddress();
        int hostBits = Math.min(Byte.SIZE, bytes.length * Byte.SIZE - address.prefix());
        int last = bytes.length - 1;
        int mask = (1 << hostBits) - 1;
        int host = (bytes[last] ^ distance) & mask;
        if (distance > mask || (hostBits > 1 && (host == 0 || host == mask))) {
            return Optional.empty();
        }
        bytes[last] = (byte) ((bytes[last] & ~mask) | host);
        return Optional.of(MachineNetwork.address(bytes));
    }

    static boolean isUsable(InetAddress address) {
        return !address.isLoopbackAddress() && !address.isLinkLocalAddress() && !address.isAnyLocalAddress();
    }

    private static int bytes(InetAddress address) {
        return address.getAddress().length;
    }
}
