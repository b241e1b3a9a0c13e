package dev.corrosion.http;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.reactivestreams.Subscription;
import reactor.core.publisher.BaseSubscriber;
import reactor.core.publisher.Flux;

/**
 * Response of the HTTP API.
 *
 * @param status HTTP status code
 * @param headers header names in lower case, with their values
 * @param body the body. A {@link Stream} holds resources until it has been subscribed to or abandoned
 */
public record ApiResponse(int status, Map<String, String> headers, Body body) {

    public ApiResponse {
        headers = Map.copyOf(headers);
    }

    /** Returns a response whose body is a JSON document. */
    public static ApiResponse json(int status, String json) {
        return new ApiResponse(
                status,
                Map.of("content-type", "application/json", "cache-control", "no-store"),
                new Content(json.getBytes(StandardCharsets.UTF_8)));
    }

    /** Body of a response. */
    public sealed interface Body {}

    /** Body whose length is known. The array is not copied and must not be modified. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Content(byte[] bytes) implements Body {}

    /**
     * Body that is sent in chunks as they become available. The server should flush each of them. An error means that the
     * response is incomplete: the server has to abort the connection or the HTTP/2 stream, so that the client notices.
     *
     * @param endless whether the stream goes on until its source fails or the server stops
     */
    public record Stream(Flux<byte[]> chunks, boolean endless) implements Body {

        /** Releases the resources of the stream if the server cannot send it. */
        public void abandon() {
            chunks.subscribe(new BaseSubscriber<>() {
                @Override
                protected void hookOnSubscribe(Subscription subscription) {
                    subscription.cancel();
                }
            });
        }
    }
}
