package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.spring.internal.NodeFollower;
import dev.corrosion.spring.internal.ServerLifecycle;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

/**
 * Implements the part of Consul's HTTP API by which processes register services and discover others, so that they can
 * keep using it without Consul. ACLs, sessions and the key-value store are not supported.
 */
public final class ConsulAgentApi implements ApiExtension, NodeFollower {

    private static final String ROOT = "/v1/";
    private static final String AGENT = ROOT + "agent/";
    private static final String CATALOG = ROOT + "catalog/";
    private static final String HEALTH = ROOT + "health/";
    private static final String KEYS = ROOT + "kv/";

    /** Prefixes of the other parts of Consul's API. */
    private static final List<String> UNSUPPORTED = Stream.of(
                    "acl/",
                    "config",
                    "connect/",
                    "coordinate/",
                    "discovery-chain/",
                    "event/",
                    "exported-services",
                    "internal/",
                    "kv",
                    "namespace",
                    "operator/",
                    "partition",
                    "peering",
                    "query",
                    "session/",
                    "snapshot",
                    "txn")
            .map(ROOT::concat)
            .toList();

    private static final List<String> ROOTS = Stream.concat(
                    Stream.of(AGENT, CATALOG, HEALTH, ROOT + "status/"), UNSUPPORTED.stream())
            .toList();

    /** Supported parameters by path, in addition to the common ones. */
    private static final Map<String, Set<String>> PARAMETERS = Map.of(
            "agent/members", Set.of("segment", "wan"),
            "catalog/nodes", Set.of(ReadParameters.NODE_META),
            "catalog/services", Set.of(ReadParameters.NODE_META),
            "catalog/service", Set.of(ReadParameters.NODE_META, ReadParameters.TAG),
            "health/service", Set.of(ReadParameters.NODE_META, ReadParameters.TAG, ReadParameters.PASSING),
            "health/checks", Set.of(ReadParameters.NODE_META),
            "health/state", Set.of(ReadParameters.NODE_META));

    private final ReadParameters.Defaults defaults;
    private final AgentWriteEndpoints agentWrites;
    private final AgentReadEndpoints agentReads;
    private final CatalogReadEndpoints catalogReads;
    private final LiveCatalog catalog;
    private final Answers answers;
    private final BlockingQueries queries;
    private volatile boolean running;

    /**
     * Creates the API of a node.
     *
     * @param namespace namespace of requests that do not specify one
     * @param datacenter datacenter that is reported to clients and accepted in requests
     */
    public ConsulAgentApi(
            Corrosion corrosion, ForeignRegistry registry, String namespace, String datacenter, LiveCatalog catalog) {
        ConsulJsonMapper mapper = new ConsulJsonMapper(datacenter);
        this.defaults = new ReadParameters.Defaults(namespace, datacenter);
        this.catalog = catalog;
        this.answers = new Answers(catalog, Runtime.getRuntime().maxMemory() / 16);
        this.agentWrites = new AgentWriteEndpoints(registry, catalog, defaults);
        this.agentReads = new AgentReadEndpoints(corrosion, registry, mapper);
        this.catalogReads = new CatalogReadEndpoints(mapper);
        this.queries = new BlockingQueries(catalog, answers, Clock.systemUTC());
    }

    @Override
    public Optional<String> problem() {
        return Optional.ofNullable(catalog.problem()).map(Throwable::getMessage);
    }

    @Override
    public boolean isForAllLocalUsers() {
        return true;
    }

    @Override
    public List<String> roots() {
        return ROOTS;
    }

    /** Registrations and their checks belong to this node, as to an agent of Consul that has no leader. */
    @Override
    public boolean needsData(String method, String path) {
        return !path.startsWith("/v1/agent/");
    }

    @Override
    public ApiResponse answer(Call call) {
        return Objects.requireNonNull(answerLater(call).block());
    }

    @Override
    public @Nullable Mono<ApiResponse> answerWithoutBlocking(Call call) {
        if (!call.method().equals("GET") || !isOfCatalog(call.path())) {
            return null;
        }
        Answers.Answer answer = answers.kept(parameters(call));
        return answer == null ? null : queries.execute(answer, options(call));
    }

    private static boolean isOfCatalog(String path) {
        return path.startsWith(CATALOG) || path.startsWith(HEALTH);
    }

    @Override
    public Mono<ApiResponse> answerLater(Call call) {
        if (call.path().startsWith(KEYS)) {
            // With a 404, clients would assume that the key does not exist.
            throw ApiException.badRequest("The key-value store is not supported");
        }
        boolean changes = AgentWriteEndpoints.handles(call.path());
        if (UNSUPPORTED.stream().anyMatch(call.path()::startsWith)
                || (!changes && call.method().equals("PUT"))) {
            throw unsupported(call.method() + " " + call.path());
        }
        String method = changes ? "PUT" : "GET";
        if (!call.method().equals(method)) {
            throw ApiException.methodNotAllowed(method);
        }
        return changes ? change(call) : read(call);
    }

    /** Not 404, which several clients return as an empty result or as success. */
    static ApiException unsupported(String request) {
        return ApiException.badRequest(request + " is not supported; see 'Migrate from Consul' in the manual");
    }

    private Mono<ApiResponse> change(Call call) {
        call.permissions().requireWrite("services");
        call.permissions().requireWrite("checks");
        try {
            return agentWrites.handle(call, call.path().substring(AGENT.length()));
        } catch (IllegalStateException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }

    private Mono<ApiResponse> read(Call call) {
        Answers.Lookup lookup = lookup(parameters(call));
        BlockingQueryOptions options = options(call);
        if (!catalog.isLoaded() && isOfCatalog(call.path())) {
            return catalog.whenLoaded()
                    .onErrorComplete()
                    .then(Mono.defer(() -> queries.execute(answers.get(lookup), options)));
        }
        return queries.execute(answers.get(lookup), options);
    }

    private ReadParameters parameters(Call call) {
        call.permissions().requireRead("services");
        call.permissions().requireRead("checks");
        return ReadParameters.of(call, defaults, PARAMETERS.getOrDefault(topic(call.path()), Set.of()));
    }

    private static BlockingQueryOptions options(Call call) {
        return BlockingQueryOptions.of(call, ThreadLocalRandom.current());
    }

    /** Returns the first two segments after the root, such as {@code health/service}. */
    private static String topic(String path) {
        int end = path.indexOf('/', path.indexOf('/', ROOT.length()) + 1);
        return path.substring(ROOT.length(), end < 0 ? path.length() : end);
    }

    /** The query is built for each evaluation, so that waiting requests do not keep their compiled filters in memory. */
    private Answers.Lookup lookup(ReadParameters parameters) {
        String path = parameters.path();
        String topic = topic(path);
        String name = path.substring(Math.min(path.length(), ROOT.length() + topic.length() + 1));
        if (!isOfCatalog(path)) {
            ResponseQuery query =
                    source -> agentReads.query(topic, name, parameters).execute(source);
            return new Answers.Lookup(parameters, CatalogScope.AGENT, query, agentReads.isLarge(topic));
        }
        CatalogScope scope = CatalogReadEndpoints.scope(topic, name, parameters);
        ResponseQuery query =
                source -> catalogReads.query(topic, name, parameters).execute(source);
        return new Answers.Lookup(parameters, scope, query, scope.equals(CatalogScope.CATALOG));
    }

    /** Returns the number of requests that wait for a change. */
    int waiting() {
        return queries.waiting();
    }

    @Override
    public void start() {
        queries.start();
        running = true;
    }

    /** Completes the waiting requests, since the web server would wait for them during its shutdown. */
    @Override
    public void stop() {
        running = false;
        queries.stop();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    @Override
    public boolean isPauseable() {
        return false;
    }

    @Override
    public int getPhase() {
        return ServerLifecycle.GRACEFUL_SHUTDOWN_PHASE + 1;
    }
}
