package dev.corrosion.internal;

import dev.corrosion.CorrosionException;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The configured address of a node, before its name is resolved.
 *
 * @param host a name or an IP address, without brackets
 */
public record HostAndPort(String host, OptionalInt port) {

    private static final String NAME = "[^\\s:/\\\\@,;?#=\"'\\[\\]]+";
    private static final String IPV6 = "\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*(?:%" + NAME + ")?";
    private static final Pattern WITHOUT_BRACKETS = Pattern.compile(IPV6);
    private static final Pattern ADDRESS =
            Pattern.compile("(?:(?<name>" + NAME + ")|\\[(?<ip>" + IPV6 + "|[0-9.]+)])(?::(?<port>[0-9]{1,5}))?");

    /**
     * Reads {@code host}, {@code host:port}, an IPv6 address or {@code [ipv6]:port}.
     *
     * @param property names the text in an error
     * @throws CorrosionException if the text has another form
     */
    public static HostAndPort parse(String text, String property) {
        String address = text.strip();
        if (WITHOUT_BRACKETS.matcher(address).matches()) {
            return new HostAndPort(address, OptionalInt.empty());
        }
        Matcher parts = ADDRESS.matcher(address);
        if (parts.matches()) {
            String host = parts.group(parts.group("name") == null ? "ip" : "name");
            if (parts.group("port") == null) {
                return new HostAndPort(host, OptionalInt.empty());
            }
            int port = Integer.parseInt(parts.group("port"));
            if (port >= 1 && port <= 0xffff) {
                return new HostAndPort(host, OptionalInt.of(port));
            }
        }
        throw new OpeningException(
                OpeningException.Reason.INVALID_ADDRESS,
                "the address '" + text + "' in " + property
                        + " is invalid: write host:port, host, or [ipv6-address]:port, with a port from 1 to 65535"
                        + (text.contains("://") ? ". Nodes talk over UDP, so their address has no scheme" : ""));
    }

    /** Reads {@code corrosion.cluster.advertised-host}. */
    public static HostAndPort advertised(String text) {
        return parse(text, "corrosion.cluster.advertised-host");
    }
}
