package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.spring.StandardJsonParser;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;

/**
 * Decides which ports may get a {@link PortProbe}. Other protocols than HTTP may suffer from it: MySQL blocks a host after 100
 * connections without a handshake, and a service on UDP refuses TCP while it runs.
 */
final class HttpPorts {

    private static final int HTTP = 80;
    private static final int HTTPS = 443;

    private HttpPorts() {}

    /**
     * Returns whether an instance is an application, or has an HTTP check of its own port. The column {@code scheme} proves nothing,
     * since it is {@code http} by default. Only the catalogue of all namespaces has the checks.
     */
    static boolean includes(Row instance) {
        String source = Columns.text(instance, "source");
        if (source.isEmpty() || source.equals(CatalogTables.CLIENT)) {
            return true;
        }
        return instance.asMap().get("checks") instanceof String checks
                && StandardJsonParser.INSTANCE.parseList(checks).stream()
                        .anyMatch(check -> isHttpCheck((List<?>) check, instance.getLong("port")));
    }

    /** Reads a {@link Columns#CHECK}. Its host does not count, since the agent may reach the service as {@code localhost}. */
    private static boolean isHttpCheck(List<?> check, long port) {
        if (!"http".equals(check.get(1)) || !(check.get(4) instanceof String definition)) {
            return false;
        }
        try {
            URI url = new URI(Columns.map(definition).getOrDefault("url", ""));
            int ofScheme = "https".equals(url.getScheme()) ? HTTPS : HTTP;
            return url.getHost() != null && port == (url.getPort() < 0 ? ofScheme : url.getPort());
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
