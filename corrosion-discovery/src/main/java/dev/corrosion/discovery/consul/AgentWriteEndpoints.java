package dev.corrosion.discovery.consul;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.entries.CatalogEntities;
import dev.corrosion.discovery.foreign.CheckStatus;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.LocalService;
import dev.corrosion.discovery.foreign.LocalServices;
import dev.corrosion.discovery.foreign.ServiceCheck;
import dev.corrosion.http.ApiException;
import dev.corrosion.http.ApiExtension.Call;
import dev.corrosion.http.ApiResponse;
import dev.corrosion.internal.Texts;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;

/** Handles the write requests of the agent API: {@code PUT} below {@code /v1/agent/}. */
final class AgentWriteEndpoints {

    private static final Logger log = LoggerFactory.getLogger(AgentWriteEndpoints.class);

    private static final Set<String> COMMON_PARAMETERS = Set.of("ns", "namespace", "partition", "ap", "dc");

    /**
     * Time for which the answer to a change is held back until its rows are written and in memory, so that the next lookup shows it. After
     * that it is answered anyway, as by an agent of Consul that cannot reach its servers.
     */
    private static final Duration ROW_PATIENCE = Duration.ofSeconds(1);

    /** The same for a new status of a TTL check; far below the shortest TTL. */
    private static final Duration STATUS_PATIENCE = Duration.ofMillis(200);

    /** Parsed JSON can take 30 times the memory of its text. */
    private static final int MAX_BODY = 128 << 10;

    private static final Pattern PATHS =
            Pattern.compile("/v1/agent/(maintenance|service/(register|(deregister|maintenance)/.+)|check/.+)");

    private final LocalServices local;
    private final ForeignRegistry registry;
    private final LiveCatalog catalog;
    private final ReadParameters.Defaults defaults;

    AgentWriteEndpoints(ForeignRegistry registry, LiveCatalog catalog, ReadParameters.Defaults defaults) {
        this.catalog = catalog;
        this.local = registry.local();
        this.registry = registry;
        this.defaults = defaults;
    }

    /** Returns whether a path is handled by this class. */
    static boolean handles(String path) {
        return PATHS.matcher(path).matches();
    }

    /**
     * Handles a request.
     *
     * @param path path below {@code /v1/agent/}
     */
    Mono<ApiResponse> handle(Call call, String path) {
        if (call.body().length > MAX_BODY) {
            throw ApiException.badRequest("The body has " + call.body().length + " bytes; the maximum is " + MAX_BODY);
        }
        String[] parts = path.split("/", 3);
        String id = parts.length > 2 ? parts[2] : "";
        if (parts[0].equals("maintenance")) {
            return maintenance(call);
        }
        return parts[0].equals("service") ? service(call, parts[1], id) : check(call, parts[1], id);
    }

    private Mono<ApiResponse> service(Call call, String command, String id) {
        switch (command) {
            case "register" -> {
                requireKnown(call, "replace-existing-checks");
                local.register(
                        ServiceDefinitionParser.parse(call.text(), ReadParameters.namespace(call, defaults), local),
                        call.query().containsKey("replace-existing-checks")
                                && ReadParameters.flag(call, "replace-existing-checks"));
                return done();
            }
            case "deregister" -> {
                requireKnown(call);
                return doneOrNotFound(local.deregister(id), "service", id);
            }
            default -> {
                return doneOrNotFound(local.maintenance(id, enable(call), reason(call)), "service", id);
            }
        }
    }

    /**
     * Changes all services registered through this node's API. The node's own application is controlled through
     * Spring's actuator endpoint.
     */
    private Mono<ApiResponse> maintenance(Call call) {
        local.nodeMaintenance(enable(call), reason(call));
        return done();
    }

    private static boolean enable(Call call) {
        requireKnown(call, "enable", "reason");
        if (call.query().getOrDefault("enable", "").isEmpty()) {
            throw ApiException.badRequest("Parameter enable is missing; set ?enable=true or ?enable=false");
        }
        boolean enable = ReadParameters.flag(call, "enable");
        String reason = reason(call);
        if (!reason.isEmpty()) {
            log.info("Maintenance request {} with enable={}, reason: {}", call.path(), enable, reason);
        }
        return enable;
    }

    private static String reason(Call call) {
        String text = Texts.oneLine(call.query().getOrDefault("reason", "")).strip();
        return text.substring(0, Math.min(text.length(), ServiceCheck.MAX_TEXT));
    }

    private Mono<ApiResponse> check(Call call, String command, String id) {
        requireKnown(call, "note");
        String note = call.query().getOrDefault("note", "");
        return switch (command) {
            case "pass" -> report(id, CheckStatus.PASSING, note);
            case "warn" -> report(id, CheckStatus.WARNING, note);
            case "fail" -> report(id, CheckStatus.CRITICAL, note);
            case "update" -> {
                JsonObject body = JsonObject.parse(call.text());
                body.requireKnown(Set.of("Status", "Output"), "a check update");
                yield report(id, CheckDefinitionParser.status(body.text("Status", "")), body.text("Output", ""));
            }
            case "register" -> register(JsonObject.parse(call.text()));
            case "deregister" -> doneOrNotFound(removeCheck(id), "check", id);
            default -> throw ConsulAgentApi.unsupported(call.path());
        };
    }

    /** Maintenance appears as a check, and ends with its removal. */
    private boolean removeCheck(String id) {
        if (id.equals(CatalogEntities.NODE_MAINTENANCE)) {
            local.nodeMaintenance(false, "");
            return true;
        }
        return id.startsWith(CatalogEntities.SERVICE_MAINTENANCE)
                ? local.maintenance(id.substring(CatalogEntities.SERVICE_MAINTENANCE.length()), false, "")
                : local.removeCheck(id);
    }

    /**
     * Adds a check to a registered service. Checks of the node itself are not supported, since membership detects its
     * failure.
     */
    private Mono<ApiResponse> register(JsonObject body) {
        String serviceId = body.text("ServiceID", "");
        ForeignService service = local.find(serviceId)
                .map(LocalService::service)
                .orElseThrow(() -> ApiException.badRequest("Unknown service '" + serviceId
                        + "'; a check must have the ServiceID of a service of this node"));
        String name = body.text("Name", "service:" + service.id());
        ServiceCheck check = CheckDefinitionParser.parse(
                name, body, service.name(), service.address().port());
        return doneOrNotFound(local.addCheck(serviceId, check), "service", serviceId);
    }

    private Mono<ApiResponse> report(String check, CheckStatus status, String output) {
        boolean changes =
                local.check(check).filter(state -> state.status() != status).isPresent();
        if (!local.report(check, status, output)) {
            throw unknown("check", check);
        }
        Mono<Void> written = changes ? visible().onErrorComplete().take(STATUS_PATIENCE) : Mono.empty();
        return written.thenReturn(ApiResponse.json(200, ""));
    }

    private static void requireKnown(Call call, String... others) {
        Set<String> known = new HashSet<>(COMMON_PARAMETERS);
        known.addAll(List.of(others));
        ReadParameters.requireKnown(call, known::contains);
    }

    private Mono<ApiResponse> doneOrNotFound(boolean found, String type, String id) {
        if (!found) {
            throw unknown(type, id);
        }
        return done();
    }

    private static ApiException unknown(String type, String id) {
        return ApiException.notFound("Unknown " + type + " '" + id + "' on this node");
    }

    /** Completes when lookups show the changes that were made so far. */
    private Mono<Void> visible() {
        return registry.published().then(Mono.fromSupplier(registry::lastWrite)).flatMap(catalog::whenApplied);
    }

    private Mono<ApiResponse> done() {
        return visible()
                .take(ROW_PATIENCE)
                .onErrorComplete(OverloadedException.class)
                .onErrorMap(e -> new CorrosionException(
                        "The change is stored, but is not in the catalogue until this is resolved: " + e.getMessage(),
                        e))
                .thenReturn(ApiResponse.json(200, ""));
    }
}
