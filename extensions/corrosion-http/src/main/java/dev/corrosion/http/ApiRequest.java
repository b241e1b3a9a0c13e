package dev.corrosion.http;

import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.TokenFile;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Request that a server passes to {@link HttpApi#handle}. Each instance is handled once. */
public interface ApiRequest {

    /** Returns the HTTP method, such as {@code POST}. */
    String method();

    /** Returns the percent-decoded path relative to the base path of the API. It begins with {@code /v1/}. */
    String path();

    /** Returns the decoded query parameters. If a parameter occurs several times, its first value is used. */
    Map<String, String> query();

    /** Returns the decoded query parameters with all of their values. */
    default Map<String, List<String>> parameters() {
        return each(query());
    }

    /** Converts parameters with a single value to parameters with a list of values. */
    static Map<String, List<String>> each(Map<String, String> query) {
        Map<String, List<String>> parameters = new LinkedHashMap<>();
        query.forEach((name, value) -> parameters.put(name, List.of(value)));
        return parameters;
    }

    /**
     * Returns the first value of a header, or null if the request does not have it.
     *
     * @param name name of the header in lower case
     */
    @Nullable String header(String name);

    /** Whether the client has presented a certificate that the port trusts. */
    default boolean hasCertificate() {
        return false;
    }

    /**
     * Returns the connection of the request, if its rights depend on the user of the client. That is so only on a loopback port of
     * the node: any client may be behind a connection to the application's web server.
     */
    default @Nullable LocalConnection localConnection() {
        return null;
    }

    /** Returns the token that gives all rights on the application's web server while no tokens are configured; null if there is none. */
    default @Nullable TokenFile tokenFile() {
        return null;
    }

    /**
     * Returns what the client may do without an access token, if whoever passes the request has decided that; null if the access
     * tokens decide, which is the default.
     */
    default @Nullable Set<Scope> granted() {
        return null;
    }

    /**
     * Returns the event loop that serves the request and can write its response; null if there is none. A chain of its
     * tasks does not keep it from other connections.
     */
    default @Nullable Executor eventLoop() {
        return null;
    }

    /**
     * Reads the complete body. The body is not read before the mono is subscribed to, which may happen once. The mono fails with
     * an {@link ApiException} if the body cannot be read.
     *
     * @param maxBytes maximum size of the body
     */
    Mono<byte[]> body(long maxBytes);
}
