package dev.corrosion.console.autoconfigure;

import dev.corrosion.Internal;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the console.
 *
 * @param enabled Whether to serve the console.
 * @param path Path of the console in the web server of the application, or on the port of the HTTP API if the application has none.
 * @param allowWrites Whether users who are logged in to the application, and local clients if no token is needed, may write and start
 *     operations. Clients with a token may if it has the scope write.
 */
@ConfigurationProperties("corrosion.console")
@Internal
public record CorrosionConsoleProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("/corrosion") String path,
        @DefaultValue("false") boolean allowWrites) {

    private static final Pattern PATH = Pattern.compile("(/[\\w.~-]+)+");

    /** Returns the path with a leading slash and without a trailing one. */
    String normalizedPath() {
        String normalized = (path.startsWith("/") ? "" : "/") + path.replaceAll("/+$", "");
        if (!PATH.matcher(normalized).matches()) {
            throw new ConsoleUnavailableException(
                    "corrosion.console.path must be a path of its own such as /corrosion, not '" + path
                            + "'; it may contain letters, digits and . _ ~ -");
        }
        return normalized;
    }
}
