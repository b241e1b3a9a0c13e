package dev.corrosion.client.protocol;

import dev.corrosion.IpNetwork;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/** Parses the text form of addresses: {@code host:port} or {@code [ipv6]:port}. */
final class SocketAddresses {

    private SocketAddresses() {}

    /** Names are not resolved. */
    static InetSocketAddress parse(String text) {
        int colon = text.lastIndexOf(':');
        String host = text.substring(0, colon).replaceAll("^\\[|]$", "");
        int port = Integer.parseInt(text.substring(colon + 1));
        try {
            return new InetSocketAddress(IpNetwork.literal(host), port);
        } catch (UnknownHostException e) {
            return InetSocketAddress.createUnresolved(host, port);
        }
    }
}
