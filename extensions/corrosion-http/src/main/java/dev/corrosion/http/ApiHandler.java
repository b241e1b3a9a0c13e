package dev.corrosion.http;

import reactor.core.publisher.Mono;

/** Handles requests, whichever server has received them. */
@FunctionalInterface
public interface ApiHandler {

    /** Handles a request without blocking. The mono never fails: errors are converted to responses. */
    Mono<ApiResponse> handle(ApiRequest request);
}
