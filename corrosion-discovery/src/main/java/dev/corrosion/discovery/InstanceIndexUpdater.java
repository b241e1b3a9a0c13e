package dev.corrosion.discovery;

import dev.corrosion.discovery.InstanceIndex.InstanceEntry;
import dev.corrosion.discovery.InstanceIndex.ServiceEntry;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogRow;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.catalog.SnapshotMap;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Derives the instances for discovery clients from the rows that differ between snapshots of the catalogue. Not thread-safe. */
final class InstanceIndexUpdater {

    /** @param entry null if the row is invalid */
    private record Parsed(CatalogRow row, @Nullable InstanceEntry entry) {}

    private final DiscoveryOptions options;
    private final InvalidRowLogger warnings = new InvalidRowLogger();
    private final Map<String, List<Parsed>> parsedByService = new HashMap<>();
    private Catalog.Namespace source;
    private InstanceIndex index = InstanceIndex.EMPTY;

    InstanceIndexUpdater(DiscoveryOptions options) {
        this.options = options;
        this.source = Catalog.EMPTY.namespace(options.namespace());
    }

    /** Returns the same object as before if no instance has changed. */
    InstanceIndex update(Catalog snapshot) {
        Catalog.Namespace now = snapshot.namespace(options.namespace());
        for (String service : SnapshotMap.changedKeys(source.services(), now.services())) {
            List<InstanceEntry> instances =
                    instances(service, now.service(service).instances());
            if (!instances.equals(index.service(service).instances())) {
                index = index.withService(service, entry(service, instances));
            }
        }
        source = now;
        return index;
    }

    /** Instances that are equal to earlier ones are the same objects. */
    @SuppressWarnings("ReferenceEquality") // unchanged rows are the same objects
    private List<InstanceEntry> instances(String service, List<CatalogRow> rows) {
        Map<String, Parsed> known = new HashMap<>();
        parsedByService
                .getOrDefault(service, List.of())
                .forEach(parsed -> known.put(parsed.row().id(), parsed));
        List<Parsed> all = new ArrayList<>(rows.size());
        for (CatalogRow row : rows) {
            Parsed before = known.get(row.id());
            all.add(before != null && before.row() == row ? before : parse(row, before));
        }
        parsedByService.compute(service, (same, replaced) -> all.isEmpty() ? null : all);
        return all.stream().map(Parsed::entry).filter(Objects::nonNull).toList();
    }

    private Parsed parse(CatalogRow row, @Nullable Parsed before) {
        CorrosionServiceInstance instance =
                ServiceRow.parse(row.row(), row.standing(), Shares.Share.of(row.row()), warnings);
        InstanceEntry entry = instance == null ? null : new InstanceEntry(instance, row.callable());
        return new Parsed(row, before != null && Objects.equals(entry, before.entry()) ? before.entry() : entry);
    }

    private ServiceEntry entry(String service, List<InstanceEntry> instances) {
        return instances.isEmpty()
                ? ServiceEntry.NONE
                : new ServiceEntry(
                        name(instances),
                        instances,
                        InstanceSelector.select(instances, options.filter(service), options.includeUnhealthy()));
    }

    /**
     * Returns the first spelling in natural order. Logs names that differ in more than case, since they may belong to
     * two applications.
     */
    private String name(List<InstanceEntry> instances) {
        String first = instances.stream()
                .map(entry -> entry.instance().getServiceId())
                .min(Comparator.naturalOrder())
                .orElseThrow();
        instances.stream()
                .map(entry -> entry.instance().getServiceId())
                .filter(name -> !name.equalsIgnoreCase(first))
                .findFirst()
                .ifPresent(other -> warnings.logEquivalentNames(first, other));
        return first;
    }
}
