package dev.corrosion.http;

import dev.corrosion.internal.access.Caller;
import reactor.core.publisher.Mono;

/** Handler of one path of the API. */
interface Endpoint {

    /**
     * Handles a request without blocking. Errors are reported as {@link ApiException}, thrown or emitted by the mono.
     *
     * @param caller the authenticated client, whose permissions have not been checked yet
     */
    Mono<ApiResponse> handle(ApiRequest request, Caller caller);
}
