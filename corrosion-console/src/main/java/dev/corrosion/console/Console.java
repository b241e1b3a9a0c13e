package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiHandler;
import dev.corrosion.http.ApiMount;
import dev.corrosion.http.ApiRequest;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Handles the requests of the console, whose paths are relative to its own: the files of the page, which everybody may read, and
 * below {@code /api/} the data, which needs a token or an authenticated user. Queries and subscriptions are those of the HTTP API,
 * with limits of their own.
 */
public final class Console implements ApiHandler, AutoCloseable {

    /** End of the path that the page requests first. The response has the header {@link #CSRF}, if the application uses CSRF tokens. */
    public static final String FIRST_DATA = "/api/node";

    /** Header with the name of the application's own header for CSRF tokens, a space and the token. */
    public static final String CSRF = "x-corrosion-csrf";

    /** Limits for the page, which shows a small part of a large result. */
    static final HttpApiLimits LIMITS = new HttpApiLimits(1L << 20, 1, 32, 64, 100_000, Duration.ofSeconds(30));

    private static final String DATA = "/api/";
    private static final int OK = 200;

    private final Corrosion corrosion;
    private final ConsoleOptions options;
    private final Access access;
    private final PageFiles files;
    private @Nullable HttpApi api;

    /** @param corrosion the node; it is not closed with the console */
    public Console(Corrosion corrosion, ConsoleOptions options) {
        this.corrosion = corrosion;
        this.options = options;
        this.access = new Access(options);
        this.files = new PageFiles(options.path());
    }

    /** Returns the console for the port of the HTTP API, where the rules of the API for tokens apply. */
    public ApiMount onPortOfApi() {
        return new ApiMount(options.path(), request -> {
            boolean trusted = request.isTrusted() && options.tokens().isEmpty();
            String path = request.path().substring(options.path().length());
            return handle(new ConsoleRequest(request, path, trusted, null));
        });
    }

    @Override
    public Mono<ApiResponse> handle(ApiRequest request) {
        return Mono.defer(() -> request.path().startsWith(DATA) ? data(request) : Mono.just(files.answer(request)))
                .onErrorResume(ApiException.class, e -> Mono.just(HttpApi.refusal(e)))
                .map(ResponseHeaders::secure);
    }

    private Mono<ApiResponse> data(ApiRequest request) {
        HttpApi known = api();
        return switch (request.path()) {
            case DATA + "query" -> known.handle(access.authorize(request).at(HttpApi.ROOT + "queries"));
            case DATA + "subscribe" -> {
                ConsoleRequest read = access.authorize(request).keepingBody(LIMITS.bodyBytes());
                yield known.handle(read)
                        .flatMap(checked -> checked.status() == OK
                                ? known.handle(read.at(HttpApi.ROOT + "subscriptions"))
                                : Mono.just(checked));
            }
            default -> known.handle(access.authorize(request));
        };
    }

    /** Creates the API with the first request, since most of the time nobody looks at the console. */
    private synchronized HttpApi api() {
        HttpApi known = api;
        if (known == null) {
            known = new HttpApi(
                    corrosion,
                    new HttpApiOptions(options.tokens(), false, LIMITS),
                    List.of(new ConsoleData(corrosion)));
            api = known;
        }
        return known;
    }

    @Override
    public synchronized void close() {
        if (api != null) {
            api.close();
        }
    }
}
