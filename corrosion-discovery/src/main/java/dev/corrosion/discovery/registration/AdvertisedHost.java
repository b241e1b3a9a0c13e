package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.IpNetwork;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines the host under which this application is registered. Uses the first of these that is available: the
 * configured hostname, the configured IP address, the address of this machine in the first matching preferred network,
 * the address found by Spring Cloud's {@code inetutils} if those are configured, the address to which the web server is
 * bound, the address at which other nodes reach this node.
 *
 * <p>The last is known to be reachable from other nodes, and it is a loopback address only if the node accepts
 * connections from this machine alone. If this machine has several addresses in a preferred network, the address of the
 * node is preferred, since others may lead to local containers.
 *
 * @param hostname configured hostname
 * @param ipAddress configured IP address
 * @param preferIpAddress whether to ignore {@code hostname}
 * @param preferredNetworks preferred networks, best first
 * @param serverAddress address to which the web server is bound
 * @param nodeAddress address at which other nodes reach this node
 * @param networkIsConfigured whether any property of {@code inetutils} that affects {@code firstOfMachine} is set
 * @param firstOfMachine returns the address found by {@code inetutils}
 */
@Internal
public record AdvertisedHost(
        @Nullable String hostname,
        @Nullable String ipAddress,
        boolean preferIpAddress,
        List<IpNetwork> preferredNetworks,
        @Nullable InetAddress serverAddress,
        InetSocketAddress nodeAddress,
        boolean networkIsConfigured,
        Supplier<String> firstOfMachine) {

    public AdvertisedHost {
        preferredNetworks = List.copyOf(preferredNetworks);
    }

    /**
     * Returns the host; an IPv6 address is not in brackets.
     *
     * @throws IllegalArgumentException if networks are preferred and this machine has no address in any of them
     */
    public String find() {
        return find(HostAddresses.machineAddresses());
    }

    String find(List<InetAddress> machineAddresses) {
        if (hostname != null && !hostname.isBlank() && !preferIpAddress) {
            return hostname;
        }
        if (ipAddress != null && !ipAddress.isBlank()) {
            return HostAddresses.unbracketed(ipAddress);
        }
        if (!preferredNetworks.isEmpty()) {
            return findInPreferredNetworks(machineAddresses)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "No address of this machine is in the preferred networks " + preferredNetworks
                                    + "; its addresses are "
                                    + machineAddresses.stream()
                                            .map(HostAddresses::toText)
                                            .toList()));
        }
        if (networkIsConfigured) {
            return firstOfMachine.get();
        }
        if (serverAddress != null && !serverAddress.isAnyLocalAddress()) {
            return HostAddresses.toText(serverAddress);
        }
        InetAddress node = nodeAddress.getAddress();
        if (node == null) {
            return nodeAddress.getHostString();
        }
        return node.isAnyLocalAddress() ? firstOfMachine.get() : HostAddresses.toText(node);
    }

    private Optional<String> findInPreferredNetworks(List<InetAddress> machineAddresses) {
        return preferredNetworks.stream()
                .flatMap(
                        network -> Stream.concat(Stream.ofNullable(nodeAddress.getAddress()), machineAddresses.stream())
                                .filter(address -> !address.isAnyLocalAddress() && network.contains(address)))
                .findFirst()
                .map(HostAddresses::toText);
    }
}
