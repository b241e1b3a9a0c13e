package dev.corrosion.console.autoconfigure;

import dev.corrosion.internal.access.Scope;
import java.util.Set;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Configuration properties of the console.
 *
 * @param enabled Whether to serve the console.
 * @param path Path at which your application's web server serves the console. If the application has no web server, the
 *     console is served at this path on the port of the HTTP API.
 * @param allowWrites Whether users with corrosion.http.authority, and those with the token that the console has made itself, may
 *     change data and start operations in the console. A token of corrosion.http.tokens needs the scope write instead.
 */
@ConfigurationProperties("corrosion.console")
public record CorrosionConsoleProperties(
        @DefaultValue("false") boolean enabled,
        @DefaultValue("/corrosion") String path,
        @DefaultValue("false") boolean allowWrites) {

    private static final Pattern PATH = Pattern.compile("(/[\\w.~-]+)+");

    /** Returns what a client may do that has none of the configured tokens. */
    Set<Scope> scopes() {
        return allowWrites ? Set.of(Scope.READ, Scope.WRITE) : Set.of(Scope.READ);
    }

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
