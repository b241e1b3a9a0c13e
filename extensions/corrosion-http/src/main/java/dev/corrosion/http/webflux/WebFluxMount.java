package dev.corrosion.http.webflux;

import dev.corrosion.http.ApiHandler;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.UnfinishedStreamException;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.spring.internal.MountLifecycle;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.io.buffer.DataBuffer;
import org.springframework.http.HttpStatusCode;
import org.springframework.http.server.reactive.ServerHttpResponse;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebHandler;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Serves the HTTP API below a path of a WebFlux application. The filters of the application apply, such as those of Spring
 * Security, but passing them grants nothing. Nor does an address, since a gateway may be on the same machine. On shutdown, endless
 * streams are aborted first, since the web server would wait for them.
 */
public final class WebFluxMount extends MountLifecycle implements WebHandler, SmartLifecycle {

    /**
     * Who needs none of the configured tokens.
     *
     * @param authority authority of the users who need no token; null if there are none
     * @param scopes what those users may do
     * @param token gives all rights; null if there is none
     */
    public record Access(
            @Nullable String authority,
            Set<Scope> scopes,
            @Nullable TokenFile token) {}

    private final ApiHandler api;
    private final String basePath;
    private final Access access;
    private final Duration requestTimeout;

    /**
     * @param basePath path with a leading slash and without a trailing one
     * @param requestTimeout maximum time for a client to send a request body
     */
    public WebFluxMount(ApiHandler api, String basePath, Access access, Duration requestTimeout) {
        super(UnfinishedStreamException::new);
        this.api = api;
        this.basePath = basePath;
        this.access = access;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public Mono<Void> handle(ServerWebExchange exchange) {
        String authority = access.authority();
        if (authority == null) {
            return handle(exchange, null);
        }
        return exchange.getPrincipal()
                .map(user -> Logins.hasAuthority(user, authority))
                .defaultIfEmpty(false)
                .flatMap(has -> handle(exchange, has ? access.scopes() : null));
    }

    private Mono<Void> handle(ServerWebExchange exchange, @Nullable Set<Scope> granted) {
        return api.handle(new WebFluxRequest(exchange.getRequest(), basePath, access.token(), granted, requestTimeout))
                .flatMap(response -> write(exchange.getResponse(), response));
    }

    private Mono<Void> write(ServerHttpResponse to, ApiResponse response) {
        to.setStatusCode(HttpStatusCode.valueOf(response.status()));
        response.headers().forEach(to.getHeaders()::set);
        if (response.body() instanceof ApiResponse.Content content) {
            to.getHeaders().setContentLength(content.bytes().length);
            return to.writeWith(Mono.fromSupplier(() -> to.bufferFactory().wrap(content.bytes())));
        }
        return stream(to, (ApiResponse.Stream) response.body());
    }

    private Mono<Void> stream(ServerHttpResponse to, ApiResponse.Stream stream) {
        AtomicBoolean sent = new AtomicBoolean();
        Flux<byte[]> chunks = stream.chunks().doOnSubscribe(subscription -> sent.set(true));
        Flux<Mono<DataBuffer>> buffers = (stream.endless() ? untilStopped(chunks) : chunks)
                .map(bytes ->
                        Mono.<DataBuffer>fromSupplier(() -> to.bufferFactory().wrap(bytes)))
                .startWith(head(to))
                .onErrorResume(e -> UnfinishedResponse.breakOff(to, e));
        return to.writeAndFlushWith(buffers).doFinally(signal -> {
            if (!sent.get()) {
                stream.abandon();
            }
        });
    }

    /** Empty buffer that causes the headers to be sent before the first line is available. */
    private static Mono<DataBuffer> head(ServerHttpResponse to) {
        return Mono.fromSupplier(() -> to.bufferFactory().wrap(new byte[0]));
    }
}
