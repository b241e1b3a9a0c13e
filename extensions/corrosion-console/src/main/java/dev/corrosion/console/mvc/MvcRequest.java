package dev.corrosion.console.mvc;

import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.internal.access.Scope;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.server.RequestPath;
import org.springframework.web.util.ServletRequestPathUtils;
import org.springframework.web.util.UriUtils;
import reactor.core.publisher.Mono;

/**
 * Adapts a request of the servlet API.
 *
 * @param path path below that of the console
 */
record MvcRequest(
        HttpServletRequest request, String path, @Nullable Set<Scope> granted) implements ApiRequest {

    static MvcRequest of(HttpServletRequest request, String basePath, @Nullable Set<Scope> granted) {
        RequestPath path = ServletRequestPathUtils.hasParsedRequestPath(request)
                ? ServletRequestPathUtils.getParsedRequestPath(request)
                : ServletRequestPathUtils.parseAndCache(request);
        String relative = path.pathWithinApplication().value().substring(basePath.length());
        return new MvcRequest(request, UriUtils.decode(relative, StandardCharsets.UTF_8), granted);
    }

    @Override
    public String method() {
        return request.getMethod();
    }

    @Override
    public Map<String, String> query() {
        Map<String, String> query = new LinkedHashMap<>();
        request.getParameterMap().forEach((name, values) -> query.put(name, values[0]));
        return query;
    }

    @Override
    public @Nullable String header(String name) {
        return request.getHeader(name);
    }

    /** Blocks while the client sends, as usual in a servlet container, which limits the time. */
    @Override
    public Mono<byte[]> body(long maxBytes) {
        return Mono.fromCallable(() -> {
                    byte[] bytes = request.getInputStream().readNBytes((int) Math.min(maxBytes + 1, Integer.MAX_VALUE));
                    if (bytes.length > maxBytes) {
                        throw ApiException.bodyTooLarge(maxBytes);
                    }
                    return bytes;
                })
                .onErrorMap(IOException.class, e -> ApiException.bodyIncomplete());
    }
}
