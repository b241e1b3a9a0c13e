package dev.corrosion.http.webflux;

import dev.corrosion.http.AccessToken.Scope;
import dev.corrosion.http.ApiHandler;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.LocalHost;
import dev.corrosion.http.UnfinishedStreamException;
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
 * Security. They may let anonymous clients pass, so without tokens only users and local clients may write. On shutdown, endless streams are aborted first, since the web server would wait for them.
 */
public final class WebFluxMount extends MountLifecycle implements WebHandler, SmartLifecycle {

    private final ApiHandler api;
    private final String basePath;
    private final boolean secured;
    private final boolean localOnly;
    private final Duration requestTimeout;

    /**
     * Creates a handler for the API.
     *
     * @param basePath path with a leading slash and without a trailing one
     * @param secured whether the application has Spring Security
     * @param requestTimeout maximum time for a client to send a request body
     */
    public WebFluxMount(HttpApi api, String basePath, boolean secured, Duration requestTimeout) {
        this(api, basePath, secured, false, requestTimeout);
    }

    /** Creates a handler for something else than the API itself; see the first constructor. */
    public WebFluxMount(ApiHandler api, String basePath, boolean secured, Duration requestTimeout) {
        this(api, basePath, secured, false, requestTimeout);
    }

    /**
     * Creates a handler; see the first constructor.
     *
     * @param localOnly whether the server accepts local clients only
     */
    public WebFluxMount(ApiHandler api, String basePath, boolean secured, boolean localOnly, Duration requestTimeout) {
        super(UnfinishedStreamException::new);
        this.api = api;
        this.basePath = basePath;
        this.secured = secured;
        this.localOnly = localOnly;
        this.requestTimeout = requestTimeout;
    }

    @Override
    public Mono<Void> handle(ServerWebExchange exchange) {
        if (!secured || (api instanceof HttpApi known && known.requiresToken())) {
            return handle(exchange, false);
        }
        return Logins.isAuthenticated(exchange)
                .flatMap(user -> handle(exchange, user, user || isLocal(exchange) ? null : Set.of(Scope.READ)));
    }

    private boolean isLocal(ServerWebExchange exchange) {
        return localOnly && LocalHost.accepts(exchange.getRequest().getHeaders().getFirst("host"));
    }

    /**
     * Handles a request.
     *
     * @param authenticated whether the application has authenticated its client
     */
    public Mono<Void> handle(ServerWebExchange exchange, boolean authenticated) {
        return handle(exchange, authenticated, null);
    }

    private Mono<Void> handle(ServerWebExchange exchange, boolean authenticated, @Nullable Set<Scope> granted) {
        return api.handle(new WebFluxRequest(exchange.getRequest(), basePath, authenticated, granted, requestTimeout))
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
