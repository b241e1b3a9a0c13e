package dev.corrosion.http;

import dev.corrosion.client.protocol.Operation;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Adds paths to the HTTP API. They are served on the same ports as the API itself, with the same access tokens and within the same
 * limits.
 */
public interface ApiExtension {

    /** Returns the prefixes of the paths to serve, such as {@code /v1/agent/}. Paths of the API itself take precedence. */
    List<String> roots();

    /**
     * Returns whether a request needs the data of the cluster, and so gets status 503 while the node is {@linkplain
     * dev.corrosion.Corrosion#unavailable unavailable}. Must not block.
     */
    default boolean needsData(String method, String path) {
        return true;
    }

    /**
     * Handles a request. Called on a worker thread, which may block on the database.
     *
     * @throws ApiException with the status and message of the error response. Of other exceptions, an {@link
     *     IllegalArgumentException} results in status 400, all others in status 500
     */
    ApiResponse answer(Call call);

    /**
     * Handles a request whose response may have to wait for an event. Until the returned mono completes, the request occupies
     * neither a thread nor one of the concurrent requests that are permitted; the extension has to limit the number of waiting
     * requests itself. Called on a worker thread, which may block on the database. The mono is cancelled if the client
     * disconnects.
     *
     * <p>The default implementation calls {@link #answer}.
     */
    default Mono<ApiResponse> answerLater(Call call) {
        return Mono.just(answer(call));
    }

    /**
     * Handles a request like {@link #answerLater(Call)}, if that takes microseconds, as with a kept response. Called first, on a thread
     * of the server, which must not block.
     *
     * @return null if the request needs a worker thread, as by default
     */
    default @Nullable Mono<ApiResponse> answerWithoutBlocking(Call call) {
        return null;
    }

    /** Like {@link #answerLater(Call)}, for extensions that need the headers of the request. */
    default Mono<ApiResponse> answerLater(Call call, Headers headers) {
        return answerLater(call);
    }

    /** Like {@link #answerWithoutBlocking(Call)}, for extensions that need the headers of the request. */
    default @Nullable Mono<ApiResponse> answerWithoutBlocking(Call call, Headers headers) {
        return answerWithoutBlocking(call);
    }

    /** Returns why this extension cannot give current answers, so that the node is neither ready nor healthy. Must not block. */
    default Optional<String> problem() {
        return Optional.empty();
    }

    /**
     * Returns whether all local users may use this extension on a port without tokens. Its calls then have only the rights to look
     * up and register services, even those of the node's user.
     */
    default boolean isForAllLocalUsers() {
        return false;
    }

    /** Returns what the clients of a session get for {@link Operation.RefusedPorts}; empty if this extension has no catalogue. */
    default Optional<Flux<Operation.PortList>> refusedPorts() {
        return Optional.empty();
    }

    /** Headers of a request. */
    interface Headers {

        /** Returns the first value of a header whose name is given in lower case, or null if there is none. */
        @Nullable String get(String name);
    }

    /**
     * Request with its complete body.
     *
     * @param method HTTP method, such as PUT. Web pages of other sites can make a browser send GET and POST requests, so only
     *     other methods may change anything, unless the content type has to be JSON
     * @param path begins with one of the {@link #roots}
     * @param query first value of each query parameter
     * @param parameters all values of each query parameter
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Call(
            String method,
            String path,
            Map<String, String> query,
            Map<String, List<String>> parameters,
            byte[] body,
            Permissions permissions) {

        /** Returns the body, decoded as UTF-8. */
        public String text() {
            return new String(body, StandardCharsets.UTF_8);
        }

        /** Fails with status 404 if the request has another path, and with 405 if it has another method. */
        public void require(String onlyMethod, String onlyPath) {
            if (!path.equals(onlyPath)) {
                throw ApiException.notFound("no such path: " + path);
            }
            if (!method.equals(onlyMethod)) {
                throw ApiException.methodNotAllowed(onlyMethod);
            }
        }
    }

    /** Permissions of the client that sent the request. */
    interface Permissions {

        /**
         * Requires read access to a table, or with {@code *} to all tables.
         *
         * @throws ApiException if the client does not have it
         */
        void requireRead(String table);

        /**
         * Requires write access to a table, or with {@code *} to all tables.
         *
         * @throws ApiException if the client does not have it
         */
        void requireWrite(String table);
    }
}
