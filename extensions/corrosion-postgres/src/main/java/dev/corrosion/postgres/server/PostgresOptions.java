package dev.corrosion.postgres.server;

import dev.corrosion.internal.access.AccessToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Options of the server. Immutable.
 *
 * @param host host name or IP address to bind
 * @param port TCP port to bind, 0 for any free port
 * @param tls begins TLS, which clients then have to use; null to disable it
 * @param requiresCertificate whether TLS accepts only clients with a trusted certificate. They need no token, unless there are any
 * @param users access tokens: the name is the user, the secret the password. If there are any, every client needs one
 */
public record PostgresOptions(
        String host,
        int port,
        @Nullable TlsUpgrade tls,
        boolean requiresCertificate,
        PostgresLimits limits,
        List<AccessToken> users) {

    private static final int MAX_PORT = 65_535;

    public PostgresOptions {
        if (port < 0 || port > MAX_PORT) {
            throw new IllegalArgumentException("the port must be from 0 to 65535: " + port);
        }
        if (requiresCertificate && tls == null) {
            throw new IllegalArgumentException("client certificates require TLS: set an SSL bundle");
        }
        users = List.copyOf(users);
    }

    /** Returns options without TLS and tokens, for clients on the same machine. */
    public static PostgresOptions local(int port) {
        return new PostgresOptions("127.0.0.1", port, null, false, PostgresLimits.DEFAULT, List.of());
    }
}
