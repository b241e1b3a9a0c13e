package dev.corrosion.postgres.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.DurationRange;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.postgres.server.PostgresLimits;
import dev.corrosion.postgres.server.PostgresOptions;
import dev.corrosion.postgres.server.TlsUpgrade;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the port for clients of PostgreSQL. Its users are the tokens of the HTTP API.
 *
 * @param port TCP port for clients of PostgreSQL, such as psql and JDBC drivers. 0 selects any free port, -1 disables it.
 *     Default: disabled.
 * @param host Host name or IP address to which the port is bound. Any address other than loopback requires corrosion.http.tokens or
 *     client certificates.
 * @param ssl TLS of the port.
 * @param limits Limits of connections and statements.
 */
@ConfigurationProperties("corrosion.postgres")
public record CorrosionPostgresProperties(
        @Nullable Integer port,
        @DefaultValue("127.0.0.1") String host,
        @DefaultValue Ssl ssl,
        @DefaultValue Limits limits) {

    /**
     * TLS of the port.
     *
     * @param bundle Name of the SSL bundle with the certificate of the server. Clients then have to use TLS. Default: no TLS.
     * @param clientAuth Whether clients must present a certificate that the SSL bundle trusts (need) or not (none). A
     *     client with such a certificate needs no password, unless you have configured tokens.
     */
    public record Ssl(
            @Nullable String bundle, @DefaultValue("none") ClientAuth clientAuth) {}

    /** Whether clients must present a certificate. */
    public enum ClientAuth {
        NONE,
        NEED
    }

    /**
     * Limits of connections and statements.
     *
     * @param maxConnections Maximum number of connections. Further clients get an error.
     * @param maxMessageSize Maximum size of a statement with its parameters, and of a row of COPY, at least 16KB.
     * @param maxStatements Maximum number of prepared statements of a connection.
     * @param startupTimeout Maximum time for a client to connect and authenticate.
     * @param statementTimeout Maximum duration of a statement. Clients can shorten it by SET statement_timeout.
     * @param idleTimeout Time for which a transaction that has written may stay open without a statement. The node then
     *     rolls it back, because it blocks all other writes. While a change of a service registration is waiting, the
     *     limit is a sixth of this time. The node also closes a result that the client has not read for this time.
     */
    public record Limits(
            @DefaultValue("100") int maxConnections,
            @DefaultValue("8MB") DataSize maxMessageSize,
            @DefaultValue("1000") int maxStatements,
            @DefaultValue("10s") Duration startupTimeout,
            @DefaultValue("60s") Duration statementTimeout,
            @DefaultValue("30s") Duration idleTimeout) {}

    PostgresOptions options(@Nullable TlsUpgrade tls, List<AccessToken> tokens) {
        try {
            require("startup-timeout", limits.startupTimeout());
            require("statement-timeout", limits.statementTimeout());
            require("idle-timeout", limits.idleTimeout());
            return new PostgresOptions(
                    host,
                    port == null ? 0 : port,
                    tls,
                    ssl.clientAuth() == ClientAuth.NEED,
                    new PostgresLimits(
                            limits.maxConnections(),
                            Math.toIntExact(limits.maxMessageSize().toBytes()),
                            limits.maxStatements(),
                            limits.startupTimeout(),
                            limits.statementTimeout(),
                            limits.idleTimeout()),
                    tokens);
        } catch (IllegalArgumentException | ArithmeticException e) {
            throw new CorrosionException("invalid corrosion.postgres.* properties: " + e.getMessage(), e);
        }
    }

    private static void require(String limit, Duration value) {
        DurationRange.TIMEOUT.typed().problem(value).ifPresent(why -> {
            throw new IllegalArgumentException("corrosion.postgres.limits." + limit + " " + why);
        });
    }
}
