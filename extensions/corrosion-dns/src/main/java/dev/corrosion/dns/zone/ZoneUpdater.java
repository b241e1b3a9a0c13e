package dev.corrosion.dns.zone;

import dev.corrosion.discovery.CatalogService;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.SnapshotMap;
import java.time.Clock;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prepares a new {@link Zone} after each change of the catalogue, the nodes or the addresses of host names. Only the
 * records of services that changed are prepared again, when they are asked for. Thread-safe.
 */
public final class ZoneUpdater {

    /** Not a normalized name, which has no dot. */
    private static final String NODES = ".nodes";

    private final ZoneOptions options;
    private final RecordFactory factory;
    private final HostLookup lookup;
    private final Clock clock;

    /** For each host name that is in use, the services that have it, and {@link #NODES} if nodes do. */
    private final Map<String, Set<String>> usersByHost = new HashMap<>();

    private Map<String, CatalogService> services = Map.of();
    private SnapshotMap<PreparedService> serviceRecords = SnapshotMap.empty();
    private Map<String, List<Node>> nodesByName = Map.of();
    private Map<String, List<Node>> nodesById = Map.of();
    private Map<String, NodeRecords> nodeRecords = Map.of();
    private Map<String, NodeRecords> nodeRecordsById = Map.of();
    private volatile Zone zone;

    /** @param lookup finds the addresses of instances and nodes that are registered with a host name */
    public ZoneUpdater(ZoneOptions options, HostLookup lookup, Clock clock) {
        this.options = options;
        this.factory = new RecordFactory(new RecordEncoder(options.ttl()), options.domain(), lookup);
        this.lookup = lookup;
        this.clock = clock;
        this.zone = new Zone(options, Map.of(), Map.of(), Map.of(), serial());
    }

    /** Returns the latest zone. */
    public Zone zone() {
        return zone;
    }

    /**
     * Takes over the services.
     *
     * @param changed all services by normalized name; those that did not change are the same objects as before
     */
    public synchronized void services(Map<String, CatalogService> changed) {
        for (String name : SnapshotMap.changedKeys(services, changed)) {
            PreparedService before = serviceRecords.get(name);
            CatalogService service = changed.get(name);
            PreparedService now = service == null ? null : new PreparedService(factory, service, before);
            serviceRecords = serviceRecords.with(name, now);
            useHosts(name, before == null ? Set.of() : before.hostNames(), now == null ? Set.of() : now.hostNames());
        }
        services = changed;
        publish();
    }

    private void useHosts(String user, Set<String> before, Set<String> now) {
        for (String host : now) {
            Set<String> users = usersByHost.computeIfAbsent(host, first -> new HashSet<>());
            if (users.add(user) && users.size() == 1) {
                lookup.need(host);
            }
        }
        for (String host : before) {
            Set<String> users = Objects.requireNonNull(usersByHost.get(host));
            if (!now.contains(host) && users.remove(user) && users.isEmpty()) {
                usersByHost.remove(host);
                lookup.release(host);
            }
        }
    }

    /** Takes over the nodes. */
    public synchronized void nodes(List<Node> all) {
        nodesByName = all.stream().collect(Collectors.groupingBy(node -> ServiceName.normalize(node.name())));
        nodesById = all.stream().collect(Collectors.groupingBy(Node::id));
        nodeRecords = prepare(nodesByName);
        Set<String> before = names(nodeRecordsById.values().stream().map(NodeRecords::hosts));
        nodeRecordsById = prepare(nodesById);
        useHosts(NODES, before, names(nodeRecordsById.values().stream().map(NodeRecords::hosts)));
        publish();
    }

    private Map<String, NodeRecords> prepare(Map<String, List<Node>> nodes) {
        return nodes.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        Map.Entry::getKey, entry -> factory.nodes(mostReachable(entry.getValue()))));
    }

    private static List<Node> mostReachable(List<Node> nodes) {
        int best = nodes.stream().mapToInt(Node::rank).min().orElse(0);
        return nodes.stream().filter(node -> node.rank() == best).toList();
    }

    /** Takes over new addresses of a host name. */
    public synchronized void hostChanged(String host) {
        for (String name : usersByHost.getOrDefault(host, Set.of())) {
            CatalogService service = services.get(name);
            if (service != null) {
                serviceRecords = serviceRecords.with(name, new PreparedService(factory, service, null));
            }
        }
        nodeRecords = prepareAgain(host, nodeRecords, nodesByName);
        nodeRecordsById = prepareAgain(host, nodeRecordsById, nodesById);
        publish();
    }

    /** Returns a copy in which the records that a condition applies to are prepared again from their sources. */
    private Map<String, NodeRecords> prepareAgain(
            String host, Map<String, NodeRecords> all, Map<String, List<Node>> nodes) {
        Map<String, NodeRecords> result = new HashMap<>(all);
        result.replaceAll((name, records) -> records.hosts().containsKey(host)
                ? factory.nodes(mostReachable(Objects.requireNonNull(nodes.get(name))))
                : records);
        return Map.copyOf(result);
    }

    private void publish() {
        zone = new Zone(options, serviceRecords, nodeRecords, nodeRecordsById, serial());
    }

    private int serial() {
        return (int) clock.instant().getEpochSecond();
    }

    /** Returns the host names whose addresses are needed. */
    public synchronized Set<String> hostNames() {
        return Set.copyOf(usersByHost.keySet());
    }

    static Set<String> names(Stream<Map<String, Host>> hosts) {
        return hosts.flatMap(some -> some.entrySet().stream())
                .filter(host -> host.getValue().isName())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
