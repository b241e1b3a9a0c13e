package dev.corrosion.transport.network;

import dev.corrosion.internal.ActiveInterfaces;
import dev.corrosion.internal.NodeLog;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.DatagramChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The network of the machine on which this process runs. */
public final class MachineNetwork implements LocalNetwork {

    private static final NodeLog log = new NodeLog(MachineNetwork.class);

    /** The port is irrelevant, since nothing is sent. This one is reserved for data to be discarded. */
    private static final int DISCARD_PORT = 9;

    /** Addresses of the machine's own name on Debian and SUSE, which no interface lists. */
    private static final List<String> OWN_NAME = List.of("127.0.1.1", "127.0.0.2");

    /** Linux treats all addresses in 127.0.0.0/8 as local. */
    private static final boolean HAS_ALL_LOOPBACK =
            System.getProperty("os.name", "").startsWith("Linux");

    @Override
    public List<InetAddress> addresses() {
        List<InetAddress> addresses = LocalNetwork.super.addresses();
        return HAS_ALL_LOOPBACK
                ? Stream.concat(addresses.stream(), OWN_NAME.stream().map(MachineNetwork::literal))
                        .distinct()
                        .toList()
                : addresses;
    }

    @Override
    public List<LocalInterface> interfaces() {
        try {
            return ActiveInterfaces.among(NetworkInterface.networkInterfaces())
                    .map(MachineNetwork::describe)
                    .toList();
        } catch (SocketException e) {
            log.debug("Failed to list the network interfaces", e);
            return List.of();
        }
    }

    /** Connects a datagram socket, which determines the route without sending anything. */
    @Override
    public Optional<InetAddress> sourceTo(InetAddress destination) {
        try (DatagramChannel socket = DatagramChannel.open()) {
            socket.connect(new InetSocketAddress(destination, DISCARD_PORT));
            return socket.getLocalAddress() instanceof InetSocketAddress local
                            && !local.getAddress().isAnyLocalAddress()
                    ? Optional.of(withoutScope(local.getAddress()))
                    : Optional.empty();
        } catch (IOException | UnsupportedAddressTypeException e) {
            log.debug("No route to {}: {}", destination, e.toString());
            return Optional.empty();
        }
    }

    private static LocalInterface describe(NetworkInterface network) {
        return new LocalInterface(
                network.getName(),
                kind(network),
                network.getInterfaceAddresses().stream()
                        .filter(Objects::nonNull)
                        .map(MachineNetwork::describe)
                        .toList());
    }

    private static LocalInterface.Address describe(InterfaceAddress address) {
        return new LocalInterface.Address(withoutScope(address.getAddress()), address.getNetworkPrefixLength());
    }

    private static InterfaceKind kind(NetworkInterface network) {
        try {
            if (network.isLoopback()) {
                return InterfaceKind.LOOPBACK;
            }
            String description = Objects.requireNonNullElse(network.getDisplayName(), "");
            return InterfaceKind.of(network.getName(), description, network.isPointToPoint());
        } catch (SocketException gone) {
            return InterfaceKind.INTERNAL;
        }
    }

    static InetAddress literal(String address) {
        try {
            return InetAddress.getByName(address);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns an address without its scope, such as the name of an interface, which is only valid on this machine. */
    public static InetAddress withoutScope(InetAddress address) {
        return address(address.getAddress());
    }

    static InetAddress address(byte[] bytes) {
        try {
            return InetAddress.getByAddress(bytes);
        } catch (UnknownHostException e) {
            throw new IllegalStateException(e);
        }
    }
}
