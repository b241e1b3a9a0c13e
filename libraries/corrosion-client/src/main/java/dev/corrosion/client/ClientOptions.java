package dev.corrosion.client;

import dev.corrosion.Secrets;
import dev.corrosion.internal.DatabaseNames;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * Options of a client. Immutable; start with {@link #of}.
 *
 * @param agents addresses of the HTTP API of agents, such as {@code http://127.0.0.1:8788}. The client uses one at a time, and
 *     the next one when it fails
 * @param name name of the application, for the logs of the agent
 * @param token access token, or null if the agent needs none
 * @param tls supplies the TLS context for {@code https} addresses; null for the JVM's default
 * @param connectTimeout maximum time to wait for the first connection
 * @param requestTimeout maximum time of a request, including the time to connect again
 * @param database named database to use, which the agents must hold; null for the global one
 */
public record ClientOptions(
        List<URI> agents,
        String name,
        @Nullable String token,
        @Nullable Supplier<SSLContext> tls,
        Duration connectTimeout,
        Duration requestTimeout,
        @Nullable String database) {

    /** Port of an agent if the address has none. */
    public static final int DEFAULT_PORT = 8788;

    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    public ClientOptions {
        agents = List.copyOf(agents);
        if (agents.isEmpty()) {
            throw new IllegalArgumentException("no agent is configured: set corrosion.agent to http://127.0.0.1:"
                    + DEFAULT_PORT + " or the address of another one");
        }
        if (token != null) {
            Secrets.require(token, "corrosion.agent-token");
        }
        if (connectTimeout.toMillis() <= 0 || requestTimeout.toMillis() <= 0) {
            throw new IllegalArgumentException(
                    "timeouts of the agent must be positive: " + connectTimeout + " and " + requestTimeout);
        }
        if (database != null && !DatabaseNames.isValid(database)) {
            throw new IllegalArgumentException(
                    "'" + database + "' is not the name of a database: it " + DatabaseNames.RULE);
        }
        database = DatabaseNames.GLOBAL.equals(database) ? null : database;
    }

    /**
     * Creates options without a token.
     *
     * @param agents addresses such as {@code http://127.0.0.1:8788}, {@code 127.0.0.1:8788} or {@code 127.0.0.1}
     * @throws IllegalArgumentException if an address is invalid
     */
    public static ClientOptions of(List<String> agents) {
        return new ClientOptions(
                agents.stream().map(ClientOptions::address).toList(),
                "",
                null,
                null,
                DEFAULT_TIMEOUT,
                DEFAULT_TIMEOUT,
                null);
    }

    public ClientOptions withName(String newName) {
        return new ClientOptions(agents, newName, token, tls, connectTimeout, requestTimeout, database);
    }

    public ClientOptions withToken(@Nullable String newToken) {
        return new ClientOptions(agents, name, newToken, tls, connectTimeout, requestTimeout, database);
    }

    public ClientOptions withTls(@Nullable Supplier<SSLContext> newTls) {
        return new ClientOptions(agents, name, token, newTls, connectTimeout, requestTimeout, database);
    }

    public ClientOptions withTimeouts(Duration newConnectTimeout, Duration newRequestTimeout) {
        return new ClientOptions(agents, name, token, tls, newConnectTimeout, newRequestTimeout, database);
    }

    /** Selects a named database; null for the global one. An agent that does not hold it refuses the client. */
    public ClientOptions withDatabase(@Nullable String newDatabase) {
        return new ClientOptions(agents, name, token, tls, connectTimeout, requestTimeout, newDatabase);
    }

    private static URI address(String text) {
        String stripped = text.strip();
        String complete = stripped.contains("://") ? stripped : "http://" + stripped;
        try {
            URI uri = URI.create(complete);
            String scheme = uri.getScheme().toLowerCase(Locale.ROOT);
            String path = uri.getPath();
            boolean valid = (scheme.equals("http") || scheme.equals("https"))
                    && uri.getHost() != null
                    && (path.isEmpty() || path.equals("/"))
                    && uri.getQuery() == null
                    && uri.getUserInfo() == null;
            if (valid) {
                int port = uri.getPort() < 0 ? DEFAULT_PORT : uri.getPort();
                return URI.create(scheme + "://" + uri.getHost() + ":" + port);
            }
        } catch (IllegalArgumentException e) {
            // same error as for other invalid addresses
        }
        throw new IllegalArgumentException("'" + text
                + "' is not the address of an agent: use http://host:port or https://host:port, without a path");
    }

    /** Omits the token, so that it cannot reach a log. */
    @Override
    public String toString() {
        return "ClientOptions[agents=" + agents + ", name=" + name + (database == null ? "" : ", database=" + database)
                + "]";
    }
}
