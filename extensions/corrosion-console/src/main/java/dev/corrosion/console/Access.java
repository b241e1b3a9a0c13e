package dev.corrosion.console;

import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiRequest;

/** Decides what a client may do. A token comes first, since it may permit more than the authority of the user does. */
final class Access {

    /** Sent by browsers: whether the request was caused by the page itself, or by one of another site. */
    private static final String ORIGIN = "sec-fetch-site";

    private final ConsoleOptions options;

    Access(ConsoleOptions options) {
        this.options = options;
    }

    /** @throws ApiException if the client has to authenticate itself, or the request comes from another site */
    ConsoleRequest authorize(ApiRequest request) {
        String origin = request.header(ORIGIN);
        if (origin != null && !origin.equals("same-origin") && !origin.equals("none")) {
            throw ApiException.forbidden("the data of the console is only for its own page, not for other sites");
        }
        boolean usesToken = !options.tokens().isEmpty() && request.header(ConsoleRequest.TOKEN) != null;
        return new ConsoleRequest(request, request.path(), usesToken ? null : request.granted());
    }
}
