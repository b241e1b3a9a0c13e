package dev.corrosion.internal;

import java.net.InetSocketAddress;

/** Text form of addresses: {@code host:port} or {@code [ipv6]:port}. */
public final class AddressText {

    private AddressText() {}

    /** Uses the name that the address was created with, if it has one. */
    public static String of(InetSocketAddress address) {
        return bracketed(address.getHostString()) + ":" + address.getPort();
    }

    /** Uses the IP address, unless it is unresolved. */
    public static String numeric(InetSocketAddress address) {
        return address.isUnresolved()
                ? of(address)
                : bracketed(address.getAddress().getHostAddress()) + ":" + address.getPort();
    }

    /** Returns a host as it stands in a URI. */
    public static String bracketed(String host) {
        return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
    }
}
