package dev.corrosion.discovery.catalog;

import dev.corrosion.internal.AddressText;
import java.net.URI;
import java.net.URISyntaxException;

/** Validates hosts under which instances are registered. */
public final class CallableHost {

    private CallableHost() {}

    /**
     * Returns the given host if it is valid in a URI.
     *
     * @param host name or address; an IPv6 address may be in brackets
     * @throws IllegalArgumentException if it is not valid in a URI, such as a name with an underscore: clients could
     *     not call the instance
     */
    public static String check(String host) {
        String inUri = AddressText.bracketed(host);
        if (!inUri.equals(hostOf("http://" + inUri + ":80/"))) {
            throw new IllegalArgumentException(
                    "Host '" + host + "' is not valid in a URI, so clients could not call it. Use an IP address or a"
                            + " name of letters, digits, hyphens and dots, without scheme and port");
        }
        return host;
    }

    private static String hostOf(String uri) {
        try {
            return String.valueOf(new URI(uri).getHost());
        } catch (URISyntaxException e) {
            return "";
        }
    }
}
