package dev.corrosion.console.autoconfigure;

import dev.corrosion.Internal;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the console.
 *
 * @param enabled Whether to serve the console.
 * @param path Path at which your application's web server serves the console. If the application has no web server, the
 *     console is served at this path on the port of the HTTP API.
 * @param allowWrites Whether people without a token may change data and start operations in the console. This applies
 *     to users who are logged in to your application, and to clients on the same machine if no token is required. A
 *     client with a token may do so if its token has the scope write.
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
