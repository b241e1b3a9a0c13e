package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.IpNetwork;
import java.net.InetAddress;

/**
 * IP network in CIDR notation, such as {@code 10.0.0.0/8} or {@code fd00::/8}.
 *
 * @param address an address in the network
 * @param bits length of the prefix
 */
@Internal
public record Network(InetAddress address, int bits) {

    public Network {
        new IpNetwork(address, bits); // checks the prefix
    }

    /**
     * Parses a network. Without a prefix length it contains the single address.
     *
     * @throws IllegalArgumentException if the text is not a network
     */
    public static Network parse(String text) {
        IpNetwork parsed = IpNetwork.parse(text);
        return new Network(parsed.address(), parsed.bits());
    }

    /** Returns whether the network contains the address. */
    public boolean contains(InetAddress other) {
        return new IpNetwork(address, bits).contains(other);
    }

    @Override
    public String toString() {
        return new IpNetwork(address, bits).toString();
    }
}
