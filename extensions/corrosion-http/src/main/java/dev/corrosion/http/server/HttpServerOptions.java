package dev.corrosion.http.server;

import io.netty.handler.ssl.SslContext;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options of the HTTP server. Immutable.
 *
 * @param host host name or IP address to bind
 * @param port TCP port to bind, 0 for any free port
 * @param tls supplies the TLS context for each new connection, with ALPN for h2 and http/1.1; null to disable TLS
 * @param requiresCertificate whether clients must present a certificate that the TLS context trusts; such clients need no token
 *     unless tokens are configured
 * @param maxConnections maximum number of connections; further ones are closed
 * @param maxHeaderBytes maximum size in bytes of the headers of a request, and of its request line
 * @param requestTimeout maximum time for a client to send a request, and to receive one chunk of a streamed response
 * @param idleTimeout time without requests after which a connection is closed
 */
public record HttpServerOptions(
        String host,
        int port,
        @Nullable Supplier<SslContext> tls,
        boolean requiresCertificate,
        int maxConnections,
        int maxHeaderBytes,
        Duration requestTimeout,
        Duration idleTimeout) {

    /** Minimum for {@link #maxHeaderBytes}, which leaves room for an access token and the headers that proxies add. */
    private static final int MIN_HEADER_BYTES = 1024;

    public HttpServerOptions {
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException("the port must be from 0 to 65535: " + port);
        }
        if (maxConnections <= 0) {
            throw new IllegalArgumentException("the maximum number of connections must be positive: " + maxConnections);
        }
        if (maxHeaderBytes < MIN_HEADER_BYTES) {
            throw new IllegalArgumentException(
                    "the maximum size of headers must be at least " + MIN_HEADER_BYTES + " bytes: " + maxHeaderBytes);
        }
        if (requestTimeout.toMillis() <= 0 || idleTimeout.toMillis() <= 0) {
            throw new IllegalArgumentException("timeouts must be positive: " + requestTimeout + " and " + idleTimeout);
        }
        if (requiresCertificate && tls == null) {
            throw new IllegalArgumentException("client certificates require TLS: set an SSL bundle");
        }
    }

    /** Returns options without TLS: 1024 connections, 16 KiB of headers, a request timeout of 30 s and an idle timeout of 75 s. */
    public static HttpServerOptions of(String host, int port) {
        return new HttpServerOptions(
                host, port, null, false, 1024, 16 << 10, Duration.ofSeconds(30), Duration.ofSeconds(75));
    }
}
