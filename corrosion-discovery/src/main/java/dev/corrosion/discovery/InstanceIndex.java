package dev.corrosion.discovery;

import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.SnapshotMap;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/** The instances of one namespace as discovery clients get them, by service. Immutable; shares unchanged parts with the last one. */
final class InstanceIndex {

    static final InstanceIndex EMPTY = new InstanceIndex(SnapshotMap.empty(), SnapshotMap.empty(), null);

    private final SnapshotMap<ServiceEntry> servicesByKey;

    /** Services by registered name, where that differs from the normalized name. */
    private final SnapshotMap<ServiceEntry> servicesByName;

    /** Null until it is asked for. */
    private volatile @Nullable List<String> serviceNames;

    private InstanceIndex(
            SnapshotMap<ServiceEntry> servicesByKey,
            SnapshotMap<ServiceEntry> servicesByName,
            @Nullable List<String> serviceNames) {
        this.servicesByKey = servicesByKey;
        this.servicesByName = servicesByName;
        this.serviceNames = serviceNames;
    }

    /**
     * An instance.
     *
     * @param callable whether it has a valid host and port
     */
    record InstanceEntry(CorrosionServiceInstance instance, boolean callable) {}

    /** Returns a copy with one service replaced. An entry without instances removes its service. */
    InstanceIndex withService(String key, ServiceEntry entry) {
        ServiceEntry before = servicesByKey.getOrDefault(key, ServiceEntry.NONE);
        boolean exists = entry.exists();
        SnapshotMap<ServiceEntry> byName = before.exists() ? servicesByName.with(before.name(), null) : servicesByName;
        List<String> names = serviceNames;
        // Known names imply that all services have been derived.
        boolean sameNames = names != null
                && !names.isEmpty()
                && before.isListed() == entry.isListed()
                && (!entry.isListed() || before.name().equals(entry.name()));
        return new InstanceIndex(
                servicesByKey.with(key, exists ? entry : null),
                exists && !key.equals(entry.name()) ? byName.with(entry.name(), entry) : byName,
                sameNames ? names : null);
    }

    /** Returns the services by {@linkplain ServiceName#normalize normalized name}. */
    @SuppressWarnings("unchecked") // the map is immutable
    Map<String, CatalogService> services() {
        return (Map<String, CatalogService>) (Map<String, ? extends CatalogService>) servicesByKey;
    }

    /** Returns the sorted names of the {@linkplain ServiceEntry#isListed listed} services. */
    List<String> serviceNames() {
        List<String> names = serviceNames;
        if (names == null) {
            names = servicesByKey.values().stream()
                    .filter(ServiceEntry::isListed)
                    .map(ServiceEntry::name)
                    .sorted()
                    .toList();
            serviceNames = names;
        }
        return names;
    }

    /** Like {@link #serviceNames}, but includes the services without callable instances. */
    List<String> applicationNames() {
        return servicesByKey.values().stream()
                .filter(entry -> !entry.isManagement())
                .map(ServiceEntry::name)
                .sorted()
                .toList();
    }

    /** Returns the names of the services in which any instance differs from an earlier snapshot, callable or not. */
    List<String> namesChangedSince(InstanceIndex earlier) {
        return SnapshotMap.changedKeys(earlier.servicesByKey, servicesByKey).stream()
                .filter(key ->
                        !service(key).instances().equals(earlier.service(key).instances()))
                .map(key ->
                        servicesByKey.getOrDefault(key, earlier.service(key)).name())
                .toList();
    }

    /** Returns a service by any spelling of its name. Does not allocate if the name is spelled as registered. */
    ServiceEntry service(String serviceId) {
        ServiceEntry entry = servicesByKey.get(serviceId);
        if (entry == null) {
            entry = servicesByName.get(serviceId);
        }
        if (entry == null) {
            entry = servicesByKey.get(ServiceName.normalize(serviceId));
        }
        return entry == null ? ServiceEntry.NONE : entry;
    }

    /** Returns the callable instances of a service. Does not allocate if the name is spelled as registered. */
    List<ServiceInstance> instances(String serviceId) {
        return service(serviceId).selected();
    }

    /** Returns one event for each service whose callable instances differ from an earlier snapshot, sorted by name. */
    List<ServiceChangedEvent> changesSince(InstanceIndex earlier) {
        return SnapshotMap.changedKeys(earlier.servicesByKey, servicesByKey).stream()
                .map(key -> change(
                        earlier.servicesByKey.getOrDefault(key, ServiceEntry.NONE),
                        servicesByKey.getOrDefault(key, ServiceEntry.NONE)))
                .filter(Objects::nonNull)
                .sorted(Comparator.comparing(ServiceChangedEvent::serviceId))
                .toList();
    }

    private static @Nullable ServiceChangedEvent change(ServiceEntry earlier, ServiceEntry later) {
        List<ServiceInstance> before = earlier.selected();
        List<ServiceInstance> after = later.selected();
        if (after.equals(before)) {
            return null;
        }
        // Instances that share an ID are told apart by their address.
        Set<String> shared = sharedIds(before);
        shared.addAll(sharedIds(after));
        Function<ServiceInstance, String> identity =
                one -> shared.contains(id(one)) ? id(one) + " " + one.getUri() : id(one);
        Map<String, ServiceInstance> old = byId(before, identity);
        Map<String, ServiceInstance> now = byId(after, identity);
        return new ServiceChangedEvent(
                (later.exists() ? later : earlier).name(),
                after,
                after.stream().filter(i -> !old.containsKey(identity.apply(i))).toList(),
                before.stream().filter(i -> !now.containsKey(identity.apply(i))).toList(),
                after.stream()
                        .filter(i -> old.containsKey(identity.apply(i)) && !i.equals(old.get(identity.apply(i))))
                        .toList());
    }

    private static Map<String, ServiceInstance> byId(
            List<ServiceInstance> instances, Function<ServiceInstance, String> identity) {
        return instances.stream().collect(Collectors.toMap(identity, one -> one, (first, last) -> last));
    }

    private static String id(ServiceInstance instance) {
        return String.valueOf(instance.getInstanceId());
    }

    private static Set<String> sharedIds(List<ServiceInstance> instances) {
        Set<String> seen = new HashSet<>();
        Set<String> shared = new HashSet<>();
        for (ServiceInstance instance : instances) {
            if (!seen.add(id(instance))) {
                shared.add(id(instance));
            }
        }
        return shared;
    }
}
