package dev.corrosion.http;

import org.jspecify.annotations.Nullable;

/**
 * Prevents DNS rebinding. A server without authentication is reachable by local clients only, but a web page can resolve the name
 * of its own host to a loopback address. The request then has that name in its Host header.
 */
public final class LocalHost {

    private LocalHost() {}

    /**
     * Requires a request for localhost or an IP address.
     *
     * @param host the Host header; null if there is none
     * @throws ApiException with status 421 if it has another name
     */
    public static void require(@Nullable String host) {
        if (host != null && !isAddressOrLocalhost(host)) {
            throw new ApiException(
                    ApiException.MISDIRECTED,
                    "unexpected host " + host + ": without access tokens, use localhost or an IP address");
        }
    }

    private static boolean isAddressOrLocalhost(String host) {
        if (host.startsWith("[")) {
            return true; // an IPv6 address
        }
        int port = host.indexOf(':');
        String name = port < 0 ? host : host.substring(0, port);
        return name.equalsIgnoreCase("localhost") || name.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }
}
