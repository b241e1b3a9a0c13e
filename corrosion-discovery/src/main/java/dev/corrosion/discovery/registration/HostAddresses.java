package dev.corrosion.discovery.registration;

import dev.corrosion.internal.ActiveInterfaces;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the addresses of this machine and converts addresses to text. */
final class HostAddresses {

    /** Maximum number of addresses considered; a machine that runs containers has many. */
    static final int MAX_ADDRESSES = 64;

    private static final Logger log = LoggerFactory.getLogger(HostAddresses.class);

    private HostAddresses() {}

    /**
     * Returns the addresses of all active interfaces, sorted by interface. Includes loopback, excludes multicast and
     * IPv6 link-local addresses.
     */
    static List<InetAddress> machineAddresses() {
        try {
            return ActiveInterfaces.among(NetworkInterface.networkInterfaces())
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(address -> !address.isAnyLocalAddress() && !address.isMulticastAddress())
                    // Valid only together with an interface name, which differs between machines.
                    .filter(address -> !(address.isLinkLocalAddress() && address.getAddress().length > 4))
                    .limit(MAX_ADDRESSES)
                    .toList();
        } catch (SocketException e) {
            log.warn("Failed to list the addresses of this machine; continuing without them", e);
            return List.of();
        }
    }

    /** Returns the address as text, without the scope ID, which is meaningless on other machines. */
    static String toText(InetAddress address) {
        String toText = address.getHostAddress();
        int scope = toText.indexOf('%');
        return scope < 0 ? toText : toText.substring(0, scope);
    }

    static String unbracketed(String host) {
        return host.startsWith("[") && host.endsWith("]") ? host.substring(1, host.length() - 1) : host;
    }
}
