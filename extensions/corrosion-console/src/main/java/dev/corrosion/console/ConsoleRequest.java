package dev.corrosion.console;

import dev.corrosion.http.ApiRequest;
import dev.corrosion.internal.access.Scope;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Request with another path and other permissions, in which the address and the user of the client play no part. The page sends its
 * token in a header that the application does not use.
 */
record ConsoleRequest(
        ApiRequest request, String path, @Nullable Set<Scope> granted) implements ApiRequest {

    /** The application may authenticate its users by the header Authorization. */
    static final String TOKEN = "x-corrosion-token";

    @Override
    public String method() {
        return request.method();
    }

    @Override
    public Map<String, String> query() {
        return request.query();
    }

    @Override
    public Map<String, List<String>> parameters() {
        return request.parameters();
    }

    @Override
    public @Nullable String header(String name) {
        String token = name.equals("authorization") ? request.header(TOKEN) : null;
        return token == null ? request.header(name) : "Bearer " + token;
    }

    @Override
    public Mono<byte[]> body(long maxBytes) {
        return request.body(maxBytes);
    }

    ConsoleRequest at(String other) {
        return new ConsoleRequest(request, other, granted);
    }
}
