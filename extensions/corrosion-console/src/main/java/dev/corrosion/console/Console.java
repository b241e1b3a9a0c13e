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
import dev.corrosion.internal.DatabaseNames;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Handles the requests of the console, whose paths are relative to its own: the files of the page, which everybody may read, and
 * below {@code /api/} the data, which needs a token or a user with the authority. Queries and subscriptions are those of the HTTP API,
 * with limits of their own.
 */
public final class Console implements ApiHandler, AutoCloseable {

    /** End of the path that the page requests first. The response has the header {@link #CSRF}, if the application uses CSRF tokens. */
    public static final String FIRST_DATA = "/api/node";

    /** Header with the name of the application's own header for CSRF tokens, a space and the token. */
    public static final String CSRF = "x-corrosion-csrf";

    /** Limits for the page, which shows a small part of a large result. */
    static final HttpApiLimits LIMITS = new HttpApiLimits(1L << 20, 1, 32, 64, 100_000, Duration.ofSeconds(30));

    /** Sent by browsers: whether the request was caused by the page itself, or by one of another site. */
    private static final String ORIGIN = "sec-fetch-site";

    private static final String DATA = "/api/";
    private static final Pattern OF_DATABASE = Pattern.compile("/databases/([^/]+)(.*)");

    private final Corrosion corrosion;
    private final ConsoleOptions options;
    private final PageFiles files;
    private final String database;
    private final List<String> databases;
    private final Map<String, Console> named = new HashMap<>();
    private @Nullable HttpApi api;

    /** Creates the console of the global database, with one for each named database below {@code /databases/NAME/}. */
    public Console(Corrosion global, Map<String, Corrosion> named, ConsoleOptions options) {
        this(global, DatabaseNames.GLOBAL, named.keySet().stream().sorted().toList(), options, options.path());
        named.forEach((name, node) -> this.named.put(name, new Console(node, name, databases, options, "/" + name)));
    }

    private Console(Corrosion corrosion, String database, List<String> databases, ConsoleOptions options, String path) {
        this.database = database;
        this.databases = databases;
        this.corrosion = corrosion;
        this.options = options;
        this.files = new PageFiles(path);
    }

    /** Returns the console for the port of the HTTP API, where a certificate can take the place of a token. */
    public ApiMount onPortOfApi() {
        return new ApiMount(options.path(), request -> {
            boolean trusted = request.hasCertificate() && options.admitsCertificates();
            String path = request.path().substring(options.path().length());
            return handle(new ConsoleRequest(request, path, trusted ? options.withoutToken() : null));
        });
    }

    @Override
    public Mono<ApiResponse> handle(ApiRequest request) {
        return Mono.defer(() -> route(request))
                .onErrorResume(ApiException.class, e -> Mono.just(HttpApi.refusal(e)))
                .map(ResponseHeaders::secure);
    }

    private Mono<ApiResponse> route(ApiRequest request) {
        Matcher selected = OF_DATABASE.matcher(request.path());
        if (selected.matches()) {
            Console other = named.get(selected.group(1));
            if (other == null) {
                throw ApiException.notFound("this node does not hold a named database of that name");
            }
            return other.route(new ConsoleRequest(request, selected.group(2), request.granted()));
        }
        return request.path().startsWith(DATA) ? data(request) : Mono.just(files.answer(request));
    }

    private Mono<ApiResponse> data(ApiRequest request) {
        HttpApi known = api();
        return switch (request.path()) {
            case DATA + "query" -> known.handle(authorize(request).at(HttpApi.ROOT + "queries"));
            case DATA + "subscribe" -> known.follow(authorize(request));
            default -> known.handle(authorize(request));
        };
    }

    /**
     * Decides what a client may do. A token comes first, since it may permit more than the authority of the user does.
     *
     * @throws ApiException if the request comes from another site
     */
    private ConsoleRequest authorize(ApiRequest request) {
        String origin = request.header(ORIGIN);
        if (origin != null && !origin.equals("same-origin") && !origin.equals("none")) {
            throw ApiException.forbidden("the data of the console is only for its own page, not for other sites");
        }
        boolean usesToken = !options.tokens().isEmpty() && request.header(ConsoleRequest.TOKEN) != null;
        return new ConsoleRequest(request, request.path(), usesToken ? null : request.granted());
    }

    /** Creates the API with the first request, since most of the time nobody looks at the console. */
    private synchronized HttpApi api() {
        HttpApi known = api;
        if (known == null) {
            known = new HttpApi(
                    corrosion,
                    new HttpApiOptions(options.tokens(), false, LIMITS),
                    List.of(new ConsoleData(corrosion, database, databases)));
            api = known;
        }
        return known;
    }

    @Override
    public synchronized void close() {
        named.values().forEach(Console::close);
        if (api != null) {
            api.close();
        }
    }
}
