package dev.corrosion.discovery;

import dev.corrosion.Row;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds the catalogue incrementally from instances, critical checks and members. Each change rebuilds only the
 * affected services. Not thread-safe; used by one subscription of {@link CatalogFeed}.
 */
final class CatalogBuilder {

    private final DiscoveryOptions options;
    private final InvalidRowLogger warnings;

    /** Rows by normalized service name, then by instance ID, so that the order is the same on all nodes. */
    private final Map<String, TreeMap<String, ServiceRow>> rowsByService = new HashMap<>();

    private final Map<String, ServiceRow> rowsByInstance = new HashMap<>();
    private final Set<String> critical = new HashSet<>();
    private final Set<String> changedServices = new HashSet<>();
    private @Nullable NodeAvailability nodes;
    private boolean servicesRead;

    private ServiceCatalog catalog;

    /** @param previous the previous catalogue, whose unchanged parts are reused */
    CatalogBuilder(DiscoveryOptions options, InvalidRowLogger warnings, ServiceCatalog previous) {
        this.options = options;
        this.warnings = warnings;
        this.catalog = previous;
    }

    void applyServices(RowChanges update) {
        if (update.complete()) {
            changedServices.addAll(rowsByService.keySet());
            changedServices.addAll(catalog.servicesByKey().keySet());
            rowsByService.clear();
            rowsByInstance.clear();
            critical.clear();
            servicesRead = true;
        }
        for (RowChanges.RowChange change : update.changes()) {
            remove(String.valueOf(change.row().getString("instance_id")));
            ServiceRow row = change.exists() ? ServiceRow.parse(change.row(), warnings) : null;
            if (row != null) {
                rowsByInstance.put(row.id(), row);
                if (change.row().getLong("critical") > 0) {
                    critical.add(row.id());
                }
                rowsByService
                        .computeIfAbsent(row.key(), service -> new TreeMap<>())
                        .put(row.id(), row);
                changedServices.add(row.key());
            }
        }
    }

    private void remove(String instanceId) {
        critical.remove(instanceId);
        ServiceRow row = rowsByInstance.remove(instanceId);
        if (row != null) {
            String service = row.key();
            Map<String, ServiceRow> rest = Objects.requireNonNull(rowsByService.get(service));
            rest.remove(instanceId);
            if (rest.isEmpty()) {
                rowsByService.remove(service);
            }
            changedServices.add(service);
        }
    }

    void applyMembers(List<Row> rows) {
        NodeAvailability now = NodeAvailability.of(rows);
        NodeAvailability before = nodes;
        nodes = now;
        rowsByService.forEach((service, instances) -> {
            if (before == null
                    || instances.values().stream()
                            .anyMatch(row ->
                                    now.differsFrom(before, row.instance().getNodeId()))) {
                changedServices.add(service);
            }
        });
    }

    /**
     * Returns the current catalogue: the same object if nothing changed, null until services, checks and members have
     * all been read.
     */
    @Nullable ServiceCatalog build() {
        NodeAvailability availability = nodes;
        if (availability == null || !servicesRead) {
            return null;
        }
        Map<String, ServiceCatalog.ServiceEntry> changed = new HashMap<>();
        for (String service : changedServices) {
            ServiceCatalog.ServiceEntry before = catalog.service(service);
            ServiceCatalog.ServiceEntry now = entry(service, availability, before);
            if (!now.instances().equals(before.instances())) {
                changed.put(service, now);
            }
        }
        changedServices.clear();
        catalog = catalog.withServices(changed);
        return catalog;
    }

    private ServiceCatalog.ServiceEntry entry(
            String service, NodeAvailability availability, ServiceCatalog.ServiceEntry before) {
        Map<String, ServiceRow> rows = rowsByService.get(service);
        if (rows == null) {
            return ServiceCatalog.ServiceEntry.NONE;
        }
        Map<ServiceCatalog.InstanceEntry, ServiceCatalog.InstanceEntry> old = new HashMap<>();
        before.instances().forEach(entry -> old.put(entry, entry));
        List<ServiceCatalog.InstanceEntry> all = new ArrayList<>(rows.size());
        for (ServiceRow row : rows.values()) {
            ServiceCatalog.InstanceEntry entry = new ServiceCatalog.InstanceEntry(
                    row.instance().withStanding(standing(row, availability)), row.callable());
            all.add(old.getOrDefault(entry, entry));
        }
        List<ServiceCatalog.InstanceEntry> instances = List.copyOf(all);
        return new ServiceCatalog.ServiceEntry(
                name(rows.values()),
                instances,
                InstanceSelector.select(instances, options.filter(service), options.includeUnhealthy()));
    }

    /**
     * Returns the first spelling in natural order. Logs names that differ in more than case, since they may belong to
     * two applications.
     */
    private String name(Collection<ServiceRow> rows) {
        String first = rows.stream()
                .map(row -> row.instance().getServiceId())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        rows.stream()
                .map(row -> row.instance().getServiceId())
                .filter(name -> !name.equalsIgnoreCase(first))
                .findFirst()
                .ifPresent(other -> warnings.logEquivalentNames(first, other));
        return first;
    }

    private Standing standing(ServiceRow row, NodeAvailability availability) {
        CorrosionServiceInstance instance = row.instance();
        if (!(row.unhealthy() || ServiceStatus.UP.name().equals(instance.getStatus())) || critical.contains(row.id())) {
            return Standing.OUT;
        }
        if (CatalogTables.CLIENT.equals(row.source()) && !availability.byId().containsKey(instance.getNodeId())) {
            return Standing.KEPT; // its agent may have been replaced before this node joined
        }
        Standing ofNode = availability.standing(instance.getNodeId(), row.nodeStarted(), row.ofClient());
        return row.unhealthy() && ofNode != Standing.OUT ? Standing.KEPT : ofNode;
    }
}
