package dev.corrosion.http;

import dev.corrosion.CorrosionException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import tools.jackson.core.JsonGenerator;

/** Creates responses of the API. */
final class Responses {

    private static final String JSON = "application/json";
    private static final String LINES = "application/x-ndjson";

    private Responses() {}

    static ApiResponse json(int status, Consumer<JsonGenerator> properties) {
        return json(status, Map.of(), properties);
    }

    static ApiResponse error(ApiException e) {
        return json(e.status(), e.headers(), json -> json.writeStringProperty("error", e.reason()));
    }

    /** Returns a response with newline-delimited JSON that ends regularly. */
    static ApiResponse lines(Map<String, String> headers, Flux<byte[]> lines) {
        return new ApiResponse(200, with(headers, LINES), new ApiResponse.Stream(lines, false));
    }

    /** Returns a response with all its lines of JSON. */
    static ApiResponse lines(byte[] lines) {
        return new ApiResponse(200, with(Map.of(), LINES), new ApiResponse.Content(lines));
    }

    /**
     * Returns a response with newline-delimited JSON that continues until the client disconnects. If the source ends, the last line
     * contains the error, if there is one, and the response is marked as incomplete.
     */
    static ApiResponse events(Map<String, String> headers, Flux<byte[]> lines) {
        return endless(headers, withErrorLine(lines).concatWith(Mono.error(UnfinishedStreamException::new)));
    }

    /** Like {@link #events}, but ends regularly, since a browser drops the unread lines of an incomplete response, and so the error. */
    static ApiResponse eventsForPage(Flux<byte[]> lines) {
        return endless(Map.of(), withErrorLine(lines));
    }

    private static Flux<byte[]> withErrorLine(Flux<byte[]> lines) {
        return lines.onErrorResume(
                CorrosionException.class, e -> Flux.just(JsonLines.error(String.valueOf(e.getMessage()))));
    }

    private static ApiResponse endless(Map<String, String> headers, Flux<byte[]> lines) {
        return new ApiResponse(200, with(headers, LINES), new ApiResponse.Stream(new Coalescing(lines), true));
    }

    private static ApiResponse json(int status, Map<String, String> headers, Consumer<JsonGenerator> properties) {
        return new ApiResponse(status, with(headers, JSON), new ApiResponse.Content(JsonLines.object(properties)));
    }

    private static Map<String, String> with(Map<String, String> headers, String type) {
        Map<String, String> all = new HashMap<>(headers);
        all.put("content-type", type);
        all.put("cache-control", "no-store");
        return all;
    }
}
