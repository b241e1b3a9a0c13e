package dev.corrosion.console;

import dev.corrosion.http.AccessToken.Scope;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.LocalHost;
import java.util.Set;

/**
 * Decides what a client may do. A token comes first, since it may permit more than the user of the application has. Clients without
 * one are authenticated by the application, or are on the same machine.
 */
final class Access {

    /** Sent by browsers: whether the request was caused by the page itself, or by one of another site. */
    private static final String ORIGIN = "sec-fetch-site";

    private final ConsoleOptions options;
    private final Set<Scope> withoutToken;

    Access(ConsoleOptions options) {
        this.options = options;
        this.withoutToken = options.writable() ? Set.of(Scope.READ, Scope.WRITE) : Set.of(Scope.READ);
    }

    /** @throws ApiException if the client has to authenticate itself, or the request comes from another site */
    ConsoleRequest authorize(ApiRequest request) {
        String origin = request.header(ORIGIN);
        if (origin != null && !origin.equals("same-origin") && !origin.equals("none")) {
            throw ApiException.forbidden("the data of the console is only for its own page, not for other sites");
        }
        boolean hasTokens = !options.tokens().isEmpty();
        if (hasTokens && request.header(ConsoleRequest.TOKEN) != null) {
            return new ConsoleRequest(request, request.path(), false, null);
        }
        if (request.isTrusted()) {
            return new ConsoleRequest(request, request.path(), true, withoutToken);
        }
        if (hasTokens) {
            return new ConsoleRequest(request, request.path(), false, null);
        }
        if (!options.localOnly()) {
            throw ApiException.unauthorized("log in to the application, then reload this page");
        }
        LocalHost.require(request.header("host"));
        return new ConsoleRequest(request, request.path(), false, withoutToken);
    }
}
