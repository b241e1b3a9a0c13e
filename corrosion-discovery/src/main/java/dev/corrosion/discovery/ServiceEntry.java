package dev.corrosion.discovery;

import dev.corrosion.IpNetwork;
import dev.corrosion.discovery.InstanceIndex.InstanceEntry;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.ManagementServers;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.Shares;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/** A service, whose instances are derived from its rows when they are first asked for. Thread-safe. */
final class ServiceEntry implements CatalogService {

    static final ServiceEntry NONE =
            new ServiceEntry("", List.of(), false, DiscoveryOptions.DEFAULT, new InvalidRowLogger(), null);

    /** @param entry null if the row is invalid */
    private record Parsed(CatalogRow row, @Nullable InstanceEntry entry) {}

    private record Derived(List<Parsed> rows, List<InstanceEntry> instances, List<ServiceInstance> selected) {}

    private final String key;
    private final List<CatalogRow> rows;
    private final boolean management;
    private final DiscoveryOptions options;
    private final InvalidRowLogger warnings;
    private final String name;
    private volatile @Nullable Derived derived;

    private ServiceEntry(
            String key,
            List<CatalogRow> rows,
            boolean management,
            DiscoveryOptions options,
            InvalidRowLogger warnings,
            @Nullable Derived before) {
        this.key = key;
        this.rows = rows;
        this.management = management;
        this.options = options;
        this.warnings = warnings;
        // Invalid rows do not name a service.
        boolean now = before != null || !rows.stream().allMatch(CatalogRow::callable);
        this.derived = now ? derive(before == null ? List.of() : before.rows()) : null;
        List<String> names = (now
                        ? instances().stream().map(entry -> entry.instance().getServiceId())
                        : rows.stream().map(CatalogRow::service).distinct().map(ServiceName::hostOrOriginal))
                .sorted()
                .toList();
        this.name = names.isEmpty() ? "" : names.get(0);
        // Names that differ in more than case may belong to two applications.
        names.stream()
                .filter(other -> !other.equalsIgnoreCase(name))
                .findFirst()
                .ifPresent(other -> warnings.logEquivalentNames(name, other));
    }

    /**
     * Returns the service with other rows. One that has been asked for is derived at once, so that it stays the same object if no
     * instance has changed.
     */
    ServiceEntry with(String service, Catalog.Namespace namespace, DiscoveryOptions settings, InvalidRowLogger logger) {
        Derived before = exists() ? derived : null;
        List<CatalogRow> all = namespace.service(service).instances();
        // The management servers of "user" must not get the calls of an application "user-management".
        List<CatalogRow> own = ManagementServers.without(all, namespace);
        ServiceEntry next =
                new ServiceEntry(service, own.isEmpty() ? all : own, own.isEmpty(), settings, logger, before);
        return before != null
                        && management == next.management
                        && next.instances().equals(before.instances())
                ? this
                : next;
    }

    boolean exists() {
        return derived == null ? !rows.isEmpty() : !instances().isEmpty();
    }

    /** Returns whether it is in the list of services: it has callable instances, which are not management servers. */
    boolean isListed() {
        return !management && !selected().isEmpty();
    }

    boolean isManagement() {
        return management;
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public List<CorrosionServiceInstance> candidates() {
        return InstanceSelector.candidates(instances());
    }

    @Override
    public boolean hasOnlyIpAddresses() {
        return rows.stream().allMatch(row -> IpNetwork.addressOf(Columns.text(row.row(), "host")) != null);
    }

    /** Returns all instances with their standing, sorted by instance ID. */
    List<InstanceEntry> instances() {
        return derived().instances();
    }

    /** Returns the instances for callers, in the same order. */
    List<ServiceInstance> selected() {
        return derived().selected();
    }

    private Derived derived() {
        Derived known = derived;
        if (known == null) {
            synchronized (this) {
                known = Objects.requireNonNullElseGet(derived, () -> derive(List.of()));
                derived = known;
            }
        }
        return known;
    }

    /** Instances that are equal to earlier ones are the same objects. */
    @SuppressWarnings("ReferenceEquality") // unchanged rows are the same objects
    private Derived derive(List<Parsed> earlier) {
        Map<String, Parsed> known = new HashMap<>();
        earlier.forEach(parsed -> known.put(parsed.row().id(), parsed));
        List<Parsed> all = new ArrayList<>(rows.size());
        for (CatalogRow row : rows) {
            Parsed before = known.get(row.id());
            all.add(before != null && before.row() == row ? before : parse(row, before));
        }
        List<InstanceEntry> instances =
                all.stream().map(Parsed::entry).filter(Objects::nonNull).toList();
        return new Derived(
                all, instances, InstanceSelector.select(instances, options.filter(key), options.includeUnhealthy()));
    }

    private Parsed parse(CatalogRow row, @Nullable Parsed before) {
        CorrosionServiceInstance instance =
                ServiceRow.parse(row.row(), row.standing(), Shares.Share.of(row.row()), warnings);
        InstanceEntry entry = instance == null ? null : new InstanceEntry(instance, row.callable());
        return new Parsed(row, before != null && Objects.equals(entry, before.entry()) ? before.entry() : entry);
    }
}
