package dev.corrosion.discovery.catalog;

import dev.corrosion.Row;
import dev.corrosion.discovery.Standing;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Builds the catalogue incrementally from instances and members. A change costs in proportion to the services that it affects.
 * While instances of lost nodes are kept, each change also looks at the addresses of all instances.
 * Not thread-safe; used by one subscription of {@link CatalogFeed}.
 */
final class CatalogBuilder {

    /** @param name normalized name */
    private record ServiceKey(String namespace, String name) {}

    /** The instances of a service by ID, so that the order is the same on all nodes. */
    private static final class Service {

        private final ServiceKey key;
        private final Map<String, CatalogRow> rows = new TreeMap<>();

        Service(ServiceKey key) {
            this.key = key;
        }
    }

    private final Function<Row, @Nullable Object> namespaceOf;
    private final LongSupplier revisions;
    private final Supplier<Set<Port>> refusals;
    private final Map<ServiceKey, Service> services = new HashMap<>();
    private final Map<String, Service> servicesByInstance = new HashMap<>();
    private final Map<String, Set<String>> instancesByNode = new HashMap<>();

    /** Instances whose standing has to be determined. */
    private Set<String> changedInstances = new HashSet<>();

    /** See {@link CatalogRow#mayBeReplaced}. Empty while no node is lost. */
    private final Set<String> replaceable = new HashSet<>();

    private Set<String> replaced = Set.of();

    /** See {@link CatalogRow#isOfLostNode}. */
    private final Map<String, CatalogRow> lost = new HashMap<>();

    private boolean lostChanged;
    private Set<Port> refused = Set.of();

    private Set<Service> changedServices = new HashSet<>();
    private @Nullable NodeAvailability availability;
    private Map<String, Catalog.Node> nodes = Map.of();
    private boolean servicesRead;
    private Catalog catalog = Catalog.EMPTY;

    /**
     * @param revisions returns a higher number each time
     * @param refusals returns {@link Refusals#ports}
     */
    CatalogBuilder(Function<Row, @Nullable Object> namespaceOf, LongSupplier revisions, Supplier<Set<Port>> refusals) {
        this.refusals = refusals;
        this.namespaceOf = namespaceOf;
        this.revisions = revisions;
    }

    void applyServices(RowChanges update) {
        if (update.complete()) {
            List.copyOf(servicesByInstance.keySet()).forEach(this::remove);
            servicesRead = true;
        }
        for (RowChanges.RowChange change : update.changes()) {
            if (change.row().get("instance_id") instanceof String id) {
                remove(id);
                if (change.exists() && namespaceOf.apply(change.row()) instanceof String namespace) {
                    add(namespace, CatalogRow.of(change.row()));
                }
            }
        }
    }

    private void add(String namespace, CatalogRow row) {
        Service service =
                services.computeIfAbsent(new ServiceKey(namespace, ServiceName.normalize(row.service())), Service::new);
        service.rows.put(row.id(), row);
        servicesByInstance.put(row.id(), service);
        instancesByNode.computeIfAbsent(row.nodeId(), node -> new HashSet<>()).add(row.id());
        changedInstances.add(row.id());
    }

    private void remove(String id) {
        Service service = servicesByInstance.remove(id);
        if (service != null) {
            CatalogRow row = Objects.requireNonNull(service.rows.remove(id));
            instancesByNode.computeIfPresent(row.nodeId(), (node, ids) -> ids.remove(id) && ids.isEmpty() ? null : ids);
            changedInstances.remove(id);
            replaceable.remove(id);
            lostChanged |= lost.remove(id) != null;
            changedServices.add(service);
        }
    }

    void applyMembers(List<Row> rows) {
        NodeAvailability before = availability;
        NodeAvailability now = NodeAvailability.of(rows);
        Map<String, Catalog.Node> members = new HashMap<>();
        for (Row row : rows) {
            String id = Columns.text(row, "id");
            Standing standing = now.standing(id, null, false);
            members.put(id, new Catalog.Node(row, standing));
        }
        instancesByNode.forEach((node, ids) -> {
            if (before == null
                    || now.differsFrom(before, node)
                    || !Objects.equals(members.get(node), nodes.get(node))) {
                changedInstances.addAll(ids);
            }
        });
        availability = now;
        nodes = Map.copyOf(members);
    }

    /** Returns a new snapshot, or null until both instances and members have been read. */
    @SuppressWarnings("ReferenceEquality") // members and refusals are new objects after a change
    @Nullable Catalog build() {
        NodeAvailability known = availability;
        if (known == null || !servicesRead) {
            return null;
        }
        Set<Port> ports = refusals.get();
        if (ports != refused) {
            refused = ports;
            lost.values().stream()
                    .filter(row -> row.refused() != ports.contains(Port.of(row.row())))
                    .forEach(row -> changedInstances.add(row.id()));
        }
        updateReplaced(known);
        for (String id : changedInstances) {
            Service service = serviceOf(id);
            CatalogRow row = row(id).on(known, replaced.contains(id), ports);
            service.rows.put(id, row);
            lostChanged |= row.isOfLostNode(known) ? lost.put(id, row) != row : lost.remove(id) != null;
            changedServices.add(service);
        }
        long revision = revisions.getAsLong();
        SnapshotMap<Catalog.Namespace> namespaces = catalog.namespaces();
        for (Service service : changedServices) {
            String name = service.key.namespace();
            Catalog.Namespace now = with(namespaces.getOrDefault(name, Catalog.Namespace.NONE), service, revision);
            namespaces = namespaces.with(name, now.services().isEmpty() ? null : now);
            if (service.rows.isEmpty()) {
                services.remove(service.key);
            }
        }
        // New sets, since iterating over one that has been large stays slow.
        changedInstances = new HashSet<>();
        changedServices = new HashSet<>();
        catalog = new Catalog(
                namespaces,
                nodes,
                lostChanged ? List.copyOf(lost.values()) : catalog.lost(),
                nodes == catalog.nodes() ? catalog.nodesRevision() : revision,
                revision,
                false);
        lostChanged = false;
        return catalog;
    }

    /** Finds the instances of lost nodes whose host and port belong to another instance now. */
    private void updateReplaced(NodeAvailability known) {
        changedInstances.forEach(replaceable::remove);
        changedInstances.stream().filter(id -> row(id).mayBeReplaced(known)).forEach(replaceable::add);
        Set<String> now = new HashSet<>();
        if (!replaceable.isEmpty()) {
            Map<List<?>, List<String>> byAddress = replaceable.stream().collect(Collectors.groupingBy(this::address));
            for (String other : servicesByInstance.keySet()) {
                for (String lost : byAddress.getOrDefault(address(other), List.of())) {
                    if (row(lost).isReplacedBy(row(other), known)) {
                        now.add(lost);
                    }
                }
            }
            replaceable.stream()
                    .filter(id -> now.contains(id) != replaced.contains(id))
                    .forEach(changedInstances::add);
        }
        replaced = now;
    }

    private Service serviceOf(String id) {
        return Objects.requireNonNull(servicesByInstance.get(id));
    }

    private CatalogRow row(String id) {
        return Objects.requireNonNull(serviceOf(id).rows.get(id));
    }

    private List<?> address(String id) {
        Row row = row(id).row();
        return Arrays.asList(serviceOf(id).key.namespace(), row.get("host"), row.get("port"));
    }

    private static Catalog.Namespace with(Catalog.Namespace namespace, Service service, long revision) {
        String name = service.key.name();
        List<CatalogRow> rows = List.copyOf(service.rows.values());
        boolean sameList =
                namesAndTags(rows).equals(namesAndTags(namespace.service(name).instances()));
        return new Catalog.Namespace(
                namespace.services().with(name, rows.isEmpty() ? null : new Catalog.Service(rows, revision)),
                sameList ? namespace.listRevision() : revision);
    }

    private static Set<List<String>> namesAndTags(List<CatalogRow> rows) {
        return rows.stream().map(row -> List.of(row.service(), row.tags())).collect(Collectors.toSet());
    }
}
