package dev.corrosion.http.autoconfigure;

import dev.corrosion.CorrosionException;
import dev.corrosion.DurationRange;
import dev.corrosion.Secrets;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.http.server.HttpServerOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Configuration properties of the HTTP API. The API is disabled unless a port or a base path is set.
 *
 * @param port TCP port on which the HTTP API is served by its own web server. 0 selects any free port, -1 disables this server.
 *     Default: disabled.
 * @param host Host name or IP address to which the port is bound. Any address other than loopback requires tokens or client
 *     certificates.
 * @param ssl TLS of the port.
 * @param basePath Path below which your application's WebFlux server serves the HTTP API, such as /corrosion. Default:
 *     not served.
 * @param tokens Access tokens for the HTTP API, each with a name, a token, and optionally scopes and tables. If you
 *     configure any token, every request except /v1/ready must send a token. Default: none.
 * @param authority Authority of Spring Security, such as ROLE_OPERATOR, whose users need no token on your application's web
 *     server: for the console, and for the HTTP API below the base path. Default: none.
 * @param durableSubscriptions Whether subscriptions are kept on disk, so that clients can resume them after a restart or a crash of
 *     the node.
 * @param limits Limits of requests, results and connections.
 */
@ConfigurationProperties("corrosion.http")
public record CorrosionHttpProperties(
        @Nullable Integer port,
        @DefaultValue("127.0.0.1") String host,
        @DefaultValue Ssl ssl,
        @Nullable String basePath,
        @DefaultValue List<Token> tokens,
        @Nullable String authority,
        @DefaultValue("true") boolean durableSubscriptions,
        @DefaultValue Limits limits) {

    private static final DataSize MIN_BODY_SIZE = DataSize.ofKilobytes(1);

    /**
     * TLS of the port.
     *
     * @param bundle Name of the SSL bundle with the certificate of the server. Default: no TLS.
     * @param clientAuth Whether clients must present a certificate that the SSL bundle trusts (need) or not (none). A
     *     client with such a certificate needs no token, unless you have configured tokens.
     */
    public record Ssl(
            @Nullable String bundle, @DefaultValue("none") ClientAuth clientAuth) {}

    /** Whether clients must present a certificate. */
    public enum ClientAuth {
        NONE,
        NEED
    }

    /**
     * Access token.
     *
     * @param name Name of the token in error messages.
     * @param token Secret that clients send in the header "Authorization: Bearer". At least 16 printable ASCII characters without
     *     spaces.
     * @param scopes Permitted operations: read for queries, subscriptions, updates, statistics and health; write for transactions and operations of the node; application for all of read, and for transactions that change neither config nor traffic_rules.
     * @param tables Tables to which the token is restricted. If empty, it is valid for all tables.
     */
    public record Token(
            String name,
            String token,
            @DefaultValue("read") Set<Scope> scopes,
            @DefaultValue Set<String> tables) {

        /** Omits the secret. */
        @Override
        public String toString() {
            return "Token[name=" + name + ", scopes=" + scopes + ", tables=" + tables + "]";
        }
    }

    /**
     * Limits of requests, results and connections.
     *
     * @param maxBodySize Maximum size of a request body, at least 1KB. Larger requests are rejected with status 413.
     * @param maxStatements Maximum number of statements in a transaction. Larger transactions are rejected with status 400.
     * @param maxRequests Maximum number of requests that are processed concurrently. Further requests are rejected with status 503.
     * @param maxStreams Maximum number of open streams of subscriptions and table updates. Further ones are rejected with status 503.
     * @param maxRows Maximum number of rows in the result of a query. A larger result ends with an error after that many rows.
     * @param queryTimeout Maximum duration of a query whose request has no timeout parameter. The result then ends with an error.
     * @param maxConnections Maximum number of connections to the port of the HTTP API. Further connections are closed.
     * @param maxHeaderSize Maximum size of the headers of a request to the port of the HTTP API, at least 1KB. Larger requests are
     *     rejected with status 431.
     * @param requestTimeout Maximum time for a client to send a request, and to receive one chunk of a streamed response.
     * @param idleTimeout Time without requests after which a connection to the port of the HTTP API is closed. An HTTP/2 connection
     *     with open streams is closed only if the client does not answer a PING.
     */
    public record Limits(
            @DefaultValue("8MB") DataSize maxBodySize,
            @DefaultValue("10000") int maxStatements,
            @DefaultValue("128") int maxRequests,
            @DefaultValue("1000") int maxStreams,
            @DefaultValue("10000000") long maxRows,
            @DefaultValue("60s") Duration queryTimeout,
            @DefaultValue("1024") int maxConnections,
            @DefaultValue("16KB") DataSize maxHeaderSize,
            @DefaultValue("30s") Duration requestTimeout,
            @DefaultValue("75s") Duration idleTimeout) {}

    /**
     * Returns the authority that takes the place of a token; null if there is none.
     *
     * @param secured whether the application has Spring Security
     * @throws CorrosionException if no user could have it
     */
    public @Nullable String authority(boolean secured) {
        if (authority == null || authority.isBlank()) {
            return null;
        }
        if (!secured) {
            throw new CorrosionException("corrosion.http.authority needs Spring Security, and this application has no"
                    + " filter chain: add Spring Security, or set corrosion.http.tokens instead");
        }
        return authority.strip();
    }

    HttpApiOptions apiOptions() {
        try {
            require("query-timeout", limits.queryTimeout());
            if (limits.maxBodySize().compareTo(MIN_BODY_SIZE) < 0) {
                throw new IllegalArgumentException(
                        "corrosion.http.limits.max-body-size must be at least " + MIN_BODY_SIZE + ", not "
                                + limits.maxBodySize() + "; a number without a unit is bytes: write 8MB");
            }
            return new HttpApiOptions(
                    accessTokens(),
                    durableSubscriptions,
                    new HttpApiLimits(
                            limits.maxBodySize().toBytes(),
                            limits.maxStatements(),
                            limits.maxRequests(),
                            limits.maxStreams(),
                            limits.maxRows(),
                            limits.queryTimeout()));
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    /**
     * Returns the access tokens.
     *
     * @throws CorrosionException if one of them is not a usable secret
     */
    public List<AccessToken> accessTokens() {
        try {
            return IntStream.range(0, tokens.size()).mapToObj(this::accessToken).toList();
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private AccessToken accessToken(int index) {
        Token token = tokens.get(index);
        String secret = Secrets.require(token.token(), "corrosion.http.tokens[" + index + "].token");
        return new AccessToken(token.name(), secret, token.scopes(), token.tables());
    }

    private static void require(String limit, Duration value) {
        DurationRange.TIMEOUT.typed().problem(value).ifPresent(why -> {
            throw new IllegalArgumentException("corrosion.http.limits." + limit + " " + why);
        });
    }

    HttpServerOptions serverOptions(@Nullable Supplier<SslContext> tls) {
        try {
            require("request-timeout", limits.requestTimeout());
            require("idle-timeout", limits.idleTimeout());
            return new HttpServerOptions(
                    host,
                    port == null ? 0 : port,
                    tls,
                    ssl.clientAuth() == ClientAuth.NEED,
                    limits.maxConnections(),
                    Math.toIntExact(limits.maxHeaderSize().toBytes()),
                    limits.requestTimeout(),
                    limits.idleTimeout());
        } catch (IllegalArgumentException e) {
            throw invalid(e);
        }
    }

    private static CorrosionException invalid(IllegalArgumentException e) {
        return new CorrosionException("invalid corrosion.http.* properties: " + e.getMessage(), e);
    }
}
