package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.http.ApiResponse;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.springframework.context.SmartLifecycle;
import reactor.core.publisher.Mono;

/**
 * Implements the part of Consul's HTTP API by which processes register services and discover others, so that they can
 * keep using it without Consul. ACLs, sessions and the key-value store are not supported.
 */
public final class ConsulAgentApi implements ApiExtension, SmartLifecycle {

    /** Consul's default datacenter. */
    public static final String DEFAULT_DATACENTER = "dc1";

    /**
     * Phase in which web servers stop accepting requests and wait for those in progress. Blocking queries must be
     * completed before.
     */
    private static final int GRACEFUL_SHUTDOWN_PHASE = DEFAULT_PHASE - 1024;

    private static final String ROOT = "/v1/";
    private static final String AGENT = ROOT + "agent/";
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
                    Stream.of(AGENT, ROOT + "catalog/", ROOT + "health/", ROOT + "status/"), UNSUPPORTED.stream())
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
    private final BlockingQueries queries;
    private volatile boolean running;

    /** @param namespace namespace of requests that do not specify one */
    public ConsulAgentApi(Corrosion corrosion, ForeignRegistry registry, String namespace) {
        this(corrosion, registry, namespace, DEFAULT_DATACENTER);
    }

    /**
     * Creates the API of a node.
     *
     * @param namespace namespace of requests that do not specify one
     * @param datacenter datacenter that is reported to clients and accepted in requests
     */
    public ConsulAgentApi(Corrosion corrosion, ForeignRegistry registry, String namespace, String datacenter) {
        ConsulJsonMapper mapper = new ConsulJsonMapper(datacenter);
        this.defaults = new ReadParameters.Defaults(namespace, datacenter);
        this.agentWrites = new AgentWriteEndpoints(registry, defaults);
        this.agentReads = new AgentReadEndpoints(corrosion, registry, mapper);
        this.catalogReads = new CatalogReadEndpoints(mapper);
        this.queries = new BlockingQueries(corrosion, new CatalogReader(corrosion), Clock.systemUTC());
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
        call.permissions().requireRead("services");
        call.permissions().requireRead("checks");
        String[] parts = call.path().substring(ROOT.length()).split("/", 3);
        String topic = parts[0] + "/" + parts[1];
        String name = parts.length > 2 ? parts[2] : "";
        ReadParameters parameters = ReadParameters.of(call, defaults, PARAMETERS.getOrDefault(topic, Set.of()));
        // Built for each evaluation, so that waiting requests do not keep their compiled filters in memory.
        ResponseQuery query = topic.startsWith("agent/") || topic.startsWith("status/")
                ? source -> agentReads.query(topic, name, parameters).execute(source)
                : source -> catalogReads.query(topic, name, parameters).execute(source);
        return queries.execute(parameters, query, BlockingQueryOptions.of(call, new Random()));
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
        return GRACEFUL_SHUTDOWN_PHASE + 1;
    }
}
