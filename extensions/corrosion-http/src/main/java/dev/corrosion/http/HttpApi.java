package dev.corrosion.http;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.OverloadedException;
import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.internal.access.Caller;
import dev.corrosion.internal.access.ReadAccess;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.sql.SqliteMessages;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/**
 * HTTP API of a node, independent of the server that receives the requests. Authenticates requests, routes them and creates the
 * responses. Thread-safe; does not block the calling thread.
 */
public final class HttpApi implements ApiHandler, AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(HttpApi.class);

    /** Prefix of all paths. */
    public static final String ROOT = "/v1/";

    private static final String SUBSCRIPTIONS = ROOT + "subscriptions";
    private static final String READY = ROOT + "ready";
    private static final String UPDATES = ROOT + "updates/";

    /** Maximum number of concurrent requests that read the state of the whole node or count rows. */
    private static final int MAX_SLOW = 4;

    /** Maximum time to wait for one of the node's read connections. */
    private static final Duration WAIT_FOR_READER = Duration.ofSeconds(10);

    /** For requests that acquire their permit themselves. */
    private static final Gate UNBOUNDED = new Gate(Integer.MAX_VALUE, "");

    /** @param isForAllLocalUsers whether the user of a local client plays no part */
    private record Route(
            String method,
            Gate gate,
            BiFunction<ApiRequest, Caller, Mono<ApiResponse>> endpoint,
            boolean needsData,
            boolean isForAllLocalUsers) {

        Route(String method, Gate gate, BiFunction<ApiRequest, Caller, Mono<ApiResponse>> endpoint) {
            this(method, gate, endpoint, true, false);
        }
    }

    private final Corrosion corrosion;
    private final Authorization authenticator;
    private final Workers workers;
    private final Workers resultWorkers;
    private final Map<String, Route> routes;
    private final List<ApiExtension> extensions;
    private final List<ApiMount> mounts;
    private final Map<String, HttpApi> named;
    private final HttpApiLimits limits;
    private final Gate requests;
    private final Subscriptions subscriptions;
    private final Updates updates;
    private final ClientSessions sessions;
    private final Route liveResults;

    /** Extensions, such as discovery, have permits and threads that SQL requests cannot use up. */
    private final Gate extensionRequests;

    private final Workers extensionWorkers;

    /** Transactions wait for the writer, so they share neither permits nor threads with requests that read. */
    private final Workers writeWorkers;

    /** Creates the API without extensions. */
    public HttpApi(Corrosion corrosion, HttpApiOptions options) {
        this(corrosion, options, List.of());
    }

    /** Creates the API with extensions. */
    public HttpApi(Corrosion corrosion, HttpApiOptions options, List<ApiExtension> extensions) {
        this(corrosion, options, extensions, List.of(), Map.of());
    }

    /**
     * Creates the API of a node that holds named databases.
     *
     * @param corrosion the node; it is not closed with the API
     * @param mounts handlers of other paths
     * @param named their APIs, which are served below {@code /v1/databases/NAME/} and closed with this one
     */
    public HttpApi(
            Corrosion corrosion,
            HttpApiOptions options,
            List<ApiExtension> extensions,
            List<ApiMount> mounts,
            Map<String, HttpApi> named) {
        this.named = Map.copyOf(named);
        this.corrosion = corrosion;
        this.extensions = List.copyOf(extensions);
        this.mounts = List.copyOf(mounts);
        limits = options.limits();
        authenticator = new Authorization(options.tokens());
        workers = new Workers(limits.requests());
        resultWorkers = new Workers(limits.requests());
        requests = new Gate(limits.requests(), "max concurrency limit reached");
        extensionWorkers = new Workers(limits.requests());
        extensionRequests = new Gate(limits.requests(), "max concurrency limit reached");
        writeWorkers = new Workers(limits.requests());
        Gate writes = new Gate(limits.requests(), "max concurrency limit reached");
        Gate probes = new Gate(MAX_SLOW, "max concurrency limit reached");
        Gate expensive = new Gate(MAX_SLOW, "max concurrency limit reached");
        Gate streams = new Gate(limits.streams(), "limit of " + limits.streams() + " open streams reached");
        DataSource database = NodeInternals.of(corrosion)
                .serverDataSource(DataSourceOptions.defaults().withWaitTimeout(WAIT_FOR_READER));
        ReadAccess authorizer = new ReadAccess(corrosion, database);
        subscriptions = new Subscriptions(corrosion, authorizer, workers, streams, options);
        updates = new Updates(corrosion, workers, streams);
        liveResults =
                new Route("POST", requests, new LiveResults(corrosion, database, workers, streams, limits)::handle);
        sessions = new ClientSessions(corrosion, authorizer, this.extensions);
        routes = Map.of(
                ROOT + "transactions",
                new Route("POST", writes, new Transactions(corrosion, writeWorkers, limits)::handle),
                ROOT + "queries",
                new Route(
                        "POST",
                        requests,
                        new Queries(corrosion, database, authorizer, workers, resultWorkers, limits)::handle),
                SUBSCRIPTIONS,
                new Route("POST", requests, subscriptions::subscribe),
                ROOT + "health",
                new Route(
                        "GET",
                        probes,
                        new Health(corrosion, this::extensionProblem, extensionWorkers)::handle,
                        false,
                        false),
                ROOT + "table_stats",
                new Route("POST", expensive, new TableStats(corrosion, workers, limits)::handle));
    }

    /** Whether every request needs an access token. */
    public boolean requiresToken() {
        return authenticator.requiresToken();
    }

    /**
     * Handles a request. The mono never fails: errors are converted to responses. If the response does not depend on the body of
     * the request, the body may remain unread.
     */
    @Override
    public Mono<ApiResponse> handle(ApiRequest request) {
        for (ApiMount mount : mounts) {
            if (mount.matches(request.path())) {
                return mount.handler().handle(request);
            }
        }
        return Mono.defer(() -> {
                    DatabaseRequest selecting = DatabaseRequest.of(request);
                    if (selecting != null) {
                        return selected(selecting).handle(selecting);
                    }
                    if (request.path().equals(READY)) {
                        return Mono.just(ready(request));
                    }
                    Caller caller = authenticator.caller(request);
                    return serve(route(request.method(), request.path()), request, caller);
                })
                .onErrorResume(e -> Mono.just(Responses.error(answer(request, e))));
    }

    /** Like {@link #handle}, for a request of the console that posts a query to get its {@linkplain LiveResults live results}. */
    public Mono<ApiResponse> follow(ApiRequest request) {
        return Mono.defer(() -> serve(liveResults, request, authenticator.caller(request)))
                .onErrorResume(e -> Mono.just(Responses.error(answer(request, e))));
    }

    private Mono<ApiResponse> serve(Route route, ApiRequest request, Caller caller) {
        if (!route.method().equals(request.method())) {
            throw ApiException.methodNotAllowed(route.method());
        }
        if (route.needsData()) {
            requireAvailable();
        }
        return caller.isOtherUser() && !route.isForAllLocalUsers()
                ? withUser(request).flatMap(user -> enter(route, request, user))
                : enter(route, request, caller);
    }

    private static Mono<ApiResponse> enter(Route route, ApiRequest request, Caller caller) {
        Gate.Place permit = route.gate().enter();
        return Mono.defer(() -> route.endpoint().apply(request, caller)).doFinally(signal -> permit.close());
    }

    private Mono<Caller> withUser(ApiRequest request) {
        return Authorization.withUser(request, extensionWorkers.call(() -> Caller.otherUserOf(corrosion)));
    }

    /**
     * Admits a client that wants to use this node as its agent. The mono emits what begins the session on the upgraded connection.
     * It fails with an {@link ApiException} if the client lacks a valid token, or if the node is unavailable and the client wants
     * more than its status.
     */
    public Mono<Function<ClientSession.Output, ClientSession>> admit(ApiRequest request) {
        return Mono.defer(() -> {
                    DatabaseRequest selecting = DatabaseRequest.of(request);
                    if (selecting != null) {
                        return selected(selecting).admit(selecting);
                    }
                    Caller caller = authenticator.caller(request);
                    if (!Boolean.parseBoolean(request.header("corrosion-diagnostics"))) {
                        requireAvailable();
                    }
                    return (caller.isOtherUser() ? withUser(request) : Mono.just(caller))
                            .<Function<ClientSession.Output, ClientSession>>map(
                                    user -> output -> sessions.open(user, output));
                })
                .onErrorMap(e -> answer(request, e));
    }

    /** Returns the node of the global database. */
    public Corrosion node() {
        return corrosion;
    }

    private HttpApi selected(DatabaseRequest request) {
        HttpApi api = request.database().equals(DatabaseNames.GLOBAL) ? this : named.get(request.database());
        if (api == null) {
            authenticator.caller(request); // only clients may learn the names
            throw ApiException.notFound(DatabaseNames.notHeld(request.database(), named.keySet()));
        }
        return api;
    }

    private void requireAvailable() {
        corrosion.unavailable().ifPresent(reason -> {
            throw ApiException.overloaded(reason);
        });
    }

    private Optional<String> extensionProblem() {
        return extensions.stream()
                .flatMap(extension -> extension.problem().stream())
                .findFirst();
    }

    /** Answers probes. They cannot send a token, so the answer has no details. */
    private ApiResponse ready(ApiRequest request) {
        if (!request.method().equals("GET")) {
            throw ApiException.methodNotAllowed("GET");
        }
        // A rollout must not replace the next holder before this one has its copies.
        boolean ready = corrosion.syncState().isReady()
                && extensionProblem().isEmpty()
                && (request instanceof DatabaseRequest
                        || named.values().stream()
                                .allMatch(api -> api.corrosion.syncState().isReady()));
        return Responses.json(
                ready ? 200 : ApiException.UNAVAILABLE, json -> json.writeBooleanProperty("ready", ready));
    }

    /** Returns the response to a request that was refused. */
    public static ApiResponse refusal(ApiException reason) {
        return Responses.error(reason);
    }

    private Route route(String method, String path) {
        Route known = routes.get(path);
        if (known != null) {
            return known;
        }
        if (path.equals(SessionCodec.PATH)) {
            throw ApiException.badRequest("sessions need corrosion.http.port and a connection of their own: send"
                    + " Upgrade: " + SessionCodec.PROTOCOL + " by HTTP/1.1");
        }
        String subscription = lastSegment(path, SUBSCRIPTIONS + "/");
        if (subscription != null) {
            return new Route("GET", requests, (request, caller) -> subscriptions.resume(request, caller, subscription));
        }
        String table = lastSegment(path, UPDATES);
        if (table != null) {
            return new Route("POST", requests, (request, caller) -> updates.follow(caller, table));
        }
        for (ApiExtension extension : extensions) {
            for (String root : extension.roots()) {
                if (path.startsWith(root)) {
                    return new Route(
                            method,
                            UNBOUNDED,
                            (request, caller) -> extended(extension, request, caller),
                            extension.needsData(method, path),
                            extension.isForAllLocalUsers());
                }
            }
        }
        throw ApiException.notFound("no such path: " + path);
    }

    /** Returns the one segment that follows a prefix, or null if the path is another one. */
    private static @Nullable String lastSegment(String path, String prefix) {
        int start = prefix.length();
        return path.startsWith(prefix) && path.length() > start && path.indexOf('/', start) < 0
                ? path.substring(start)
                : null;
    }

    /** Releases the permit before the response, which may have to wait for a long time. */
    private Mono<ApiResponse> extended(ApiExtension extension, ApiRequest request, Caller caller) {
        if (caller.isOtherUser() && !extension.isForAllLocalUsers()) {
            caller.requireOperator(); // the extension may check nothing itself
        }
        CallerPermissions permissions = new CallerPermissions(caller);
        Gate.Place permit = extensionRequests.enter();
        return request.body(limits.bodyBytes())
                .flatMap(body -> {
                    ApiExtension.Call call = new ApiExtension.Call(
                            request.method(), request.path(), request.query(), request.parameters(), body, permissions);
                    Mono<ApiResponse> answer = extension.answerWithoutBlocking(call, request::header);
                    return answer == null
                            ? extensionWorkers.call(() -> extension.answerLater(call, request::header))
                            : Mono.just(answer);
                })
                .doFinally(signal -> permit.close())
                .flatMap(answer -> answer)
                .onErrorMap(
                        IllegalArgumentException.class,
                        e -> new ApiException(ApiException.BAD_REQUEST, String.valueOf(e.getMessage()), e));
    }

    private static ApiException answer(ApiRequest request, Throwable e) {
        if (e instanceof ApiException known) {
            return known;
        }
        if (e instanceof RefusedException refused) {
            return ApiException.of(refused);
        }
        if ((e instanceof HeapFullException full && !full.isTemporary()) || SqliteMessages.isTooBig(e)) {
            return ApiException.badRequest(String.valueOf(e.getMessage()));
        }
        if (e instanceof OverloadedException || e instanceof HeapFullException) {
            return ApiException.overloaded(String.valueOf(e.getMessage()));
        }
        if (e instanceof CorrosionException) {
            return new ApiException(ApiException.FAILED, String.valueOf(e.getMessage()), e);
        }
        log.error("Failed to handle {} {}", request.method(), request.path(), e);
        return new ApiException(ApiException.FAILED, "internal error; see the log of the server", e);
    }

    /** Waits up to some seconds for tasks in progress. Servers have to end open streams before. */
    @Override
    public void close() {
        named.values().forEach(HttpApi::close);
        sessions.close();
        workers.close();
        resultWorkers.close();
        writeWorkers.close();
        extensionWorkers.close();
    }
}
