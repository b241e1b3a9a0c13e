package dev.corrosion.http;

import dev.corrosion.Internal;
import reactor.core.publisher.Mono;

/** Handles requests, whichever server has received them. */
@FunctionalInterface
@Internal
public interface ApiHandler {

    /** Handles a request without blocking. The mono never fails: errors are converted to responses. */
    Mono<ApiResponse> handle(ApiRequest request);
}
