package dev.corrosion.discovery;

import dev.corrosion.discovery.catalog.ServiceName;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Options for lookups in the catalogue. Immutable.
 *
 * @param namespace namespace whose services are visible
 * @param includeUnhealthy whether lookups also return instances that should not be called
 * @param defaultTags tags that an instance must have, unless {@code tags} has an entry for its service
 * @param tags tags that an instance must have, by service name in any spelling
 */
public record DiscoveryOptions(
        String namespace, boolean includeUnhealthy, Set<String> defaultTags, Map<String, Set<String>> tags) {

    /** Namespace used if none is configured. */
    public static final String DEFAULT_NAMESPACE = "default";

    /** Returns healthy instances of the default namespace. */
    public static final DiscoveryOptions DEFAULT = new DiscoveryOptions(DEFAULT_NAMESPACE, false, Set.of(), Map.of());

    public DiscoveryOptions {
        if (namespace.isBlank()) {
            throw new IllegalArgumentException("The namespace must not be empty; set corrosion.discovery.namespace");
        }
        defaultTags = Set.copyOf(defaultTags);
        tags = tags.entrySet().stream()
                .collect(Collectors.toUnmodifiableMap(
                        entry -> ServiceName.normalize(entry.getKey()),
                        entry -> Set.copyOf(entry.getValue()),
                        DiscoveryOptions::union));
    }

    /** Creates options from lists, as they are bound from properties. */
    public static DiscoveryOptions of(
            String namespace, boolean includeUnhealthy, List<String> defaultTags, Map<String, List<String>> tags) {
        return new DiscoveryOptions(
                namespace,
                includeUnhealthy,
                new HashSet<>(defaultTags),
                tags.entrySet().stream()
                        .collect(Collectors.toMap(Map.Entry::getKey, entry -> new HashSet<>(entry.getValue()))));
    }

    private static Set<String> union(Set<String> first, Set<String> second) {
        Set<String> all = new HashSet<>(first);
        all.addAll(second);
        return Set.copyOf(all);
    }

    InstanceFilter filter(String serviceId) {
        Set<String> required = tags.getOrDefault(ServiceName.normalize(serviceId), defaultTags);
        return required.isEmpty() ? InstanceFilter.ANY : InstanceFilter.tags(required);
    }
}
