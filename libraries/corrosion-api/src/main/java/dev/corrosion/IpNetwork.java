package dev.corrosion;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * IP network in CIDR notation, such as {@code 10.0.0.0/8} or {@code fd00::/8}.
 *
 * @param address an address in the network
 * @param bits length of the prefix
 */
public record IpNetwork(InetAddress address, int bits) {

    private static final String IPV6 = "[\\p{XDigit}.]*:[\\p{XDigit}:.]*(%[^]]+)?";
    private static final Pattern LITERAL = Pattern.compile("[0-9.]+|" + IPV6 + "|\\[" + IPV6 + "]");
    private static final Pattern FOUR_BYTES = Pattern.compile("((25[0-5]|2[0-4]\\d|[01]?\\d?\\d)(\\.(?!$)|$)){4}");

    public IpNetwork {
        if (bits < 0 || bits > address.getAddress().length * Byte.SIZE) {
            throw new IllegalArgumentException("Prefix length " + bits + " is invalid for " + address.getHostAddress());
        }
    }

    /**
     * Parses a network. Without a prefix length it contains the single address.
     *
     * @throws IllegalArgumentException if the text is not a network
     */
    public static IpNetwork parse(String text) {
        String[] parts = text.strip().split("/", -1);
        try {
            InetAddress address = literal(parts[0]);
            int bits = parts.length == 1 ? address.getAddress().length * Byte.SIZE : Integer.parseInt(parts[1]);
            if (parts.length <= 2) {
                return new IpNetwork(address, bits);
            }
        } catch (NumberFormatException | UnknownHostException e) {
            throw new IllegalArgumentException(message(text), e);
        }
        throw new IllegalArgumentException(message(text));
    }

    private static String message(String text) {
        return "'" + text + "' is not a network in CIDR notation, such as 10.0.0.0/8 or fd00::/8";
    }

    /** Returns whether a host has the form of an IP address, and not that of a name. */
    @Internal
    public static boolean isLiteral(String host) {
        return LITERAL.matcher(host).matches();
    }

    /** Like {@link InetAddress#getByName}, but refuses a name instead of resolving it. */
    @Internal
    public static InetAddress literal(String text) throws UnknownHostException {
        if (!isLiteral(text)) {
            throw new UnknownHostException(text);
        }
        return InetAddress.getByName(text);
    }

    /** Returns the address that a host spells out, or null for any other text. It never asks DNS, as the JDK would for 300.0.0.1. */
    @Internal
    public static @Nullable InetAddress addressOf(String host) {
        try {
            return host.contains(":") || FOUR_BYTES.matcher(host).matches() ? literal(host) : null;
        } catch (UnknownHostException e) {
            return null;
        }
    }

    /** Returns whether the network contains the address. */
    public boolean contains(InetAddress other) {
        byte[] prefix = address.getAddress();
        byte[] bytes = other.getAddress();
        if (prefix.length != bytes.length) {
            return false;
        }
        for (int bit = 0; bit < bits; bit++) {
            int mask = 0x80 >>> (bit % Byte.SIZE);
            if (((prefix[bit / Byte.SIZE] ^ bytes[bit / Byte.SIZE]) & mask) != 0) {
                return false;
            }
        }
        return true;
    }

    @Override
    public String toString() {
        return address.getHostAddress() + "/" + bits;
    }
}
