package dev.corrosion.http.server;

import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.LocalConnection;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/** Adapts a request of Netty. */
record NettyRequest(
        HttpRequest request,
        String path,
        Map<String, String> query,
        Map<String, List<String>> parameters,
        RequestBody content,
        boolean hasCertificate,
        @Nullable LocalConnection localConnection)
        implements ApiRequest {

    /** Returns null if the path of the request is malformed. */
    static @Nullable NettyRequest parse(
            HttpRequest request, RequestBody body, HttpServerOptions options, @Nullable LocalConnection local) {
        try {
            QueryStringDecoder uri = new QueryStringDecoder(request.uri());
            Map<String, String> query = new LinkedHashMap<>();
            uri.parameters().forEach((name, values) -> query.put(name, values.get(0)));
            return new NettyRequest(
                    request, uri.path(), query, uri.parameters(), body, options.requiresCertificate(), local);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    @Override
    public String method() {
        return request.method().name();
    }

    @Override
    public @Nullable String header(String name) {
        return request.headers().get(name);
    }

    @Override
    public Mono<byte[]> body(long maxBytes) {
        return content.read(maxBytes);
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // like execute
    public Executor eventLoop() {
        EventExecutor loop = content.eventLoop();
        return task -> {
            if (loop.inEventLoop()) {
                loop.schedule(task, 0, TimeUnit.NANOSECONDS); // unlike other tasks, timers wait for the next I/O
            } else {
                loop.execute(task);
            }
        };
    }
}
