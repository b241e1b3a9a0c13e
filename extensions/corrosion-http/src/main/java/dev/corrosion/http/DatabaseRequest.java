package dev.corrosion.http;

import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.TokenFile;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Request below {@code /v1/databases/NAME/}.
 *
 * @param path the path without the database, which begins with {@code /v1/}
 */
record DatabaseRequest(ApiRequest request, String database, String path) implements ApiRequest {

    /** Returns null if the request names no database. */
    static @Nullable DatabaseRequest of(ApiRequest request) {
        String path = request.path();
        int start = DatabaseNames.PATH.length();
        int end = path.startsWith(DatabaseNames.PATH) ? path.indexOf('/', start) : -1;
        return end < 0 || request instanceof DatabaseRequest
                ? null
                : new DatabaseRequest(request, path.substring(start, end), HttpApi.ROOT + path.substring(end + 1));
    }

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
        return request.header(name);
    }

    @Override
    public boolean hasCertificate() {
        return request.hasCertificate();
    }

    @Override
    public @Nullable LocalConnection localConnection() {
        return request.localConnection();
    }

    @Override
    public @Nullable TokenFile tokenFile() {
        return request.tokenFile();
    }

    @Override
    public @Nullable Set<Scope> granted() {
        return request.granted();
    }

    @Override
    public Mono<byte[]> body(long maxBytes) {
        return request.body(maxBytes);
    }
}
