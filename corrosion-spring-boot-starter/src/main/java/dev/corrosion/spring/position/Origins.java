package dev.corrosion.spring.position;

import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the requests of a page on another origin. A browser also names the origin in a POST to the page's own one. */
final class Origins {

    private static final Pattern FORWARDED_HOST = Pattern.compile("(?i)(?:^|[;,\\s])host=\"?([^;,\"]+)");

    private Origins() {}

    /**
     * Decides by what the browser says, or else by the host that it has called. The scheme does not count, since a proxy may end TLS.
     *
     * @param origin the value of the header {@code Origin}
     * @param port -1 for the default one
     */
    static boolean isOther(String origin, Function<String, @Nullable String> headers, @Nullable String host, int port) {
        String site = headers.apply("Sec-Fetch-Site");
        if (site != null) {
            return !site.equals("same-origin");
        }
        int scheme = origin.indexOf("://");
        if (scheme < 0) {
            return true;
        }
        String page = normalized(origin.substring(scheme + 3));
        String proxied = headers.apply("X-Forwarded-Host");
        String forwarded = headers.apply("Forwarded");
        Matcher named = FORWARDED_HOST.matcher(forwarded == null ? "" : forwarded);
        return !page.equals(normalized(port < 0 ? String.valueOf(host) : host + ":" + port))
                && !(proxied != null && page.equals(normalized(proxied.split(",", 2)[0])))
                && !(named.find() && page.equals(normalized(named.group(1))));
    }

    private static String normalized(String authority) {
        String text = authority.strip().toLowerCase(Locale.ROOT);
        return text.endsWith(":80") || text.endsWith(":443") ? text.substring(0, text.lastIndexOf(':')) : text;
    }
}
