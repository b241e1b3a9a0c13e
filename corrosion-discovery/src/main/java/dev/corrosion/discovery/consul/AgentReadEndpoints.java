package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.Member;
import dev.corrosion.NodeStatus;
import dev.corrosion.discovery.consul.filter.Filter;
import dev.corrosion.discovery.entries.CatalogEntities.Check;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.discovery.foreign.ForeignRegistry.CheckState;
import dev.corrosion.discovery.foreign.ForeignService;
import dev.corrosion.discovery.foreign.LocalService;
import dev.corrosion.discovery.foreign.LocalServices;
import dev.corrosion.http.ApiException;
import dev.corrosion.internal.AddressText;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Handles the read requests below {@code /v1/agent/} and {@code /v1/status/}: information about this node and the
 * services registered through its API.
 */
final class AgentReadEndpoints {

    private static final ForeignService SAMPLE = new ForeignService(
            "-", "-", "-", new ForeignService.Address("-", 0, "", "", 1, List.of(), Map.of()), false, List.of());

    /** Characters of all registrations, which take about eight times as many bytes as objects. */
    private static final int LARGE = 32 << 10;

    private final Corrosion corrosion;
    private final LocalServices local;
    private final ConsulJsonMapper mapper;

    AgentReadEndpoints(Corrosion corrosion, ForeignRegistry registry, ConsulJsonMapper mapper) {
        this.corrosion = corrosion;
        this.local = registry.local();
        this.mapper = mapper;
    }

    /**
     * Returns the query for a request.
     *
     * @param topic first two segments of the path, such as {@code agent/service}
     * @param name rest of the path, or an empty string
     * @throws ApiException 400 if the path is unknown
     */
    ResponseQuery query(String topic, String name, ReadParameters parameters) {
        if (name.isEmpty() == topic.equals("agent/service")) {
            throw ConsulAgentApi.unsupported(parameters.path());
        }
        return switch (topic) {
            case "agent/self" -> source -> self(corrosion.status());
            case "agent/members" -> source -> members(corrosion.status());
            case "agent/services" -> services(parameters);
            case "agent/service" -> source -> service(name);
            case "agent/checks" -> checks(parameters);
            // All nodes accept writes. Clients ask for the leader to find out whether writes are possible.
            case "status/leader" -> source -> AddressText.of(corrosion.status().address());
            case "status/peers" -> source -> peers(corrosion.status());
            default -> throw ConsulAgentApi.unsupported(parameters.path());
        };
    }

    /** Returns whether a query builds a large result before it is encoded. */
    boolean isLarge(String topic) {
        return (topic.equals("agent/services") || topic.equals("agent/checks")) && local.size() > LARGE;
    }

    private Map<String, Object> self(NodeStatus node) {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("Datacenter", mapper.datacenter());
        config.put("PrimaryDatacenter", mapper.datacenter());
        config.put("NodeName", node.name());
        config.put("NodeID", node.actorId().toString());
        config.put("Server", true);
        Map<String, Object> self = new LinkedHashMap<>();
        self.put("Config", config);
        self.put("Member", member(node.name(), node.address(), 1));
        self.put("Meta", Map.of());
        return self;
    }

    private List<Map<String, Object>> members(NodeStatus node) {
        List<Map<String, Object>> members = new ArrayList<>();
        members.add(member(node.name(), node.address(), 1));
        node.members().forEach(member -> members.add(member(member.name(), member.address(), serf(member))));
        return members;
    }

    /** Returns the number of a member state in Serf. */
    private static int serf(Member member) {
        return switch (member.state()) {
            case ALIVE, SUSPECT -> 1;
            case LEFT -> 3;
            case DOWN -> 4;
        };
    }

    private static Map<String, Object> member(String name, InetSocketAddress address, int status) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("Name", name);
        json.put("Addr", address.getHostString());
        json.put("Port", address.getPort());
        json.put("Tags", Map.of());
        json.put("Status", status);
        return json;
    }

    private static List<String> peers(NodeStatus node) {
        return Stream.concat(
                        Stream.of(node.address()),
                        node.members().stream().filter(Member::isPresent).map(Member::address))
                .map(AddressText::of)
                .toList();
    }

    private ResponseQuery services(ReadParameters parameters) {
        Filter filter =
                parameters.filter(mapper.registered(new LocalService(SAMPLE, false, "", "")), OmittedFields.SERVICE);
        return source -> {
            Map<String, Object> services = new TreeMap<>();
            local.all().stream()
                    .map(mapper::registered)
                    .filter(filter::test)
                    .forEach(service -> services.put(String.valueOf(service.get("ID")), service));
            return services;
        };
    }

    private Map<String, Object> service(String id) {
        return local.find(id)
                .map(service -> SerializedResponse.hashed(mapper.registered(service)))
                .orElseThrow(() -> ApiException.notFound("Unknown service '" + id + "' on this node"));
    }

    private ResponseQuery checks(ReadParameters parameters) {
        Filter filter = parameters.filter(mapper.check(Instance.SAMPLE, Check.SAMPLE), OmittedFields.CHECK);
        return source -> {
            String node = corrosion.status().name();
            List<Map<String, Object>> all = new ArrayList<>();
            String reason = local.nodeMaintenance();
            if (reason != null) {
                all.add(mapper.check(node, Check.nodeMaintenance(reason)));
            }
            for (LocalService entry : local.all()) {
                ForeignService service = entry.service();
                if (service.maintenance()) {
                    all.add(mapper.registered(node, service, Check.maintenance(service.id(), entry.reason())));
                }
                service.checks().stream()
                        .flatMap(check -> local.check(check.id()).stream())
                        .forEach(state -> all.add(mapper.registered(node, service, check(state))));
            }
            Map<String, Object> checks = new TreeMap<>();
            all.stream().filter(filter::test).forEach(check -> checks.put(String.valueOf(check.get("CheckID")), check));
            return checks;
        };
    }

    private static Check check(CheckState state) {
        var check = state.check();
        return new Check(
                check.id(),
                check.name(),
                check.notes(),
                state.status().name().toLowerCase(Locale.ROOT),
                state.output(),
                check.kind().word(),
                false);
    }
}
