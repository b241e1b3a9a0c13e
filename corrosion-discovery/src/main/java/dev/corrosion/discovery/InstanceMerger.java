package dev.corrosion.discovery;

import dev.corrosion.IpNetwork;
import dev.corrosion.discovery.InstanceIndex.InstanceEntry;
import dev.corrosion.discovery.catalog.ServiceName;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.registration.ProcessMarker;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.cloud.client.ServiceInstance;

/**
 * Merges the instances of the catalogue with those that other registries list. The catalogue decides about an instance that is in
 * both, since it learns of changes first. Thread-safe.
 */
final class InstanceMerger {

    private static final int MAX_PROCESSES_OF_SERVICE = 4096;

    private final CorrosionDiscovery discovery;
    private final boolean includeUnhealthy;

    /** The processes that lookups have found in the catalogue, by service. Other registries list them long after their stop. */
    private final Map<String, Set<String>> seen = new HashMap<>();

    InstanceMerger(CorrosionDiscovery discovery, boolean includeUnhealthy) {
        this.discovery = discovery;
        this.includeUnhealthy = includeUnhealthy;
    }

    /** Returns whether the catalogue can add an instance to the lists of others, or remove one from them. */
    synchronized boolean knows(String service) {
        return discovery.catalog().service(service).exists() || seen.containsKey(ServiceName.normalize(service));
    }

    synchronized List<ServiceInstance> merge(String service, List<ServiceInstance> listed) {
        List<CorrosionServiceInstance> rows = discovery.catalog().service(service).instances().stream()
                .filter(InstanceEntry::callable)
                .map(InstanceEntry::instance)
                .sorted(Comparator.comparing(CorrosionServiceInstance::getStanding))
                .filter(discovery.options().filter(service)::accepts)
                .toList();
        Set<String> known = remember(service);
        Map<String, CorrosionServiceInstance> own = new LinkedHashMap<>();
        Map<String, CorrosionServiceInstance> byProcess = new HashMap<>();
        for (CorrosionServiceInstance one : rows) {
            CorrosionServiceInstance row = one.getStanding() == rows.get(0).getStanding() ? trusted(one) : one;
            own.putIfAbsent(address(row), row);
            byProcess.putIfAbsent(ProcessMarker.of(row), row);
        }
        byProcess.remove("");
        // The other registry's check of a killed process passes again once its successor has the port.
        Set<String> taken = rows.stream()
                .filter(row -> !isLost(row))
                .map(row -> address(ProcessMarker.otherHost(row), row.getPort()))
                .collect(Collectors.toSet());

        Map<String, ServiceInstance> others = new LinkedHashMap<>();
        List<ServiceInstance> lost = new ArrayList<>();
        for (ServiceInstance other : listed) {
            String process = ProcessMarker.of(other);
            CorrosionServiceInstance row = byProcess.get(process);
            if (row != null) {
                own.replace(address(row), row, confirmed(row, other));
                if (isLost(row) && isUp(row) && !discovery.hasRefused(row)) {
                    lost.add(other);
                }
            } else if (!known.contains(process)) {
                row = own.get(address(other));
                if (row == null && taken.contains(address(other))) {
                    continue;
                }
                if (row == null
                        || isLost(row)) { // a process without Corrosion may have taken the place of a killed one
                    own.remove(address(other));
                    others.putIfAbsent(address(other), other);
                } else {
                    own.put(address(row), confirmed(row, other));
                }
            } else if (!discovery.catalog().service(service).exists()) {
                lost.add(other); // the rows of a lost node are deleted too
            }
        }
        List<ServiceInstance> selected = select(spelledAs(listed, own.values()), others.values());
        // Perhaps only the nodes cannot reach each other.
        return selected.isEmpty() && !includeUnhealthy ? lost : selected;
    }

    private Set<String> remember(String service) {
        Set<String> known = seen.computeIfAbsent(ServiceName.normalize(service), key -> new LinkedHashSet<>());
        discovery
                .catalog()
                .service(service)
                .instances()
                .forEach(entry -> known.add(ProcessMarker.of(entry.instance())));
        known.remove("");
        while (known.size() > MAX_PROCESSES_OF_SERVICE) {
            known.remove(known.iterator().next());
        }
        return known;
    }

    private boolean isLost(CorrosionServiceInstance row) {
        return row.getMetadata().containsKey("standing") && !discovery.isAlive(row.getNodeId());
    }

    private static boolean isUp(CorrosionServiceInstance row) {
        return ServiceStatus.UP.name().equals(row.getStatus());
    }

    /**
     * Sets aside a doubt about the node, for an instance that either registry alone would return. Otherwise a caller that is cut
     * off from the cluster would send all calls to the instances without Corrosion. The metadata keeps the catalogue's standing.
     */
    private CorrosionServiceInstance trusted(CorrosionServiceInstance row) {
        return isUp(row) && row.getStanding() != Standing.OUT && !includeUnhealthy
                ? row.copy(row.getServiceId(), row.getMetadata(), Standing.UP)
                : row;
    }

    /** Adds what the other registry says about an instance, such as its zone. */
    private CorrosionServiceInstance confirmed(CorrosionServiceInstance row, ServiceInstance other) {
        Map<String, String> metadata = new HashMap<>(row.getMetadata());
        metadata.remove("weight", "1");
        metadata(other).forEach(metadata::putIfAbsent);
        metadata.putIfAbsent("weight", "1");
        return trusted(row.copy(row.getServiceId(), metadata, row.getStanding()));
    }

    /** Eureka has names in upper case. A gateway makes its paths from them, and Spring Boot Admin its groups. */
    private static List<CorrosionServiceInstance> spelledAs(
            List<ServiceInstance> listed, Collection<CorrosionServiceInstance> own) {
        String name = listed.isEmpty() ? null : listed.get(0).getServiceId();
        return own.stream()
                .map(one -> name == null ? one : one.copy(name, one.getMetadata(), one.getStanding()))
                .toList();
    }

    private List<ServiceInstance> select(List<CorrosionServiceInstance> own, Collection<ServiceInstance> others) {
        if (includeUnhealthy) {
            return Stream.concat(own.stream(), others.stream()).toList();
        }
        List<CorrosionServiceInstance> candidates = own.stream()
                .filter(one -> others.isEmpty() ? one.getStanding() != Standing.OUT : one.getStanding() == Standing.UP)
                .toList();
        if (candidates.stream().noneMatch(one -> one.getMetadata().containsKey(Shares.METADATA))) {
            return Stream.concat(CatalogService.best(candidates).stream(), others.stream())
                    .toList();
        }
        // The share of a canary is one of all calls, so the other instances need new weights too.
        return List.copyOf(CatalogService.best(
                Stream.concat(candidates.stream(), others.stream().map(InstanceMerger::copy))
                        .toList()));
    }

    private static CorrosionServiceInstance copy(ServiceInstance other) {
        return new CorrosionServiceInstance(
                Objects.requireNonNullElse(other.getInstanceId(), address(other)),
                other.getServiceId(),
                "",
                other.getHost(),
                other.getPort(),
                other.isSecure(),
                Objects.requireNonNullElse(other.getScheme(), ""),
                metadata(other));
    }

    private static Map<String, String> metadata(ServiceInstance other) {
        Map<String, String> metadata = new HashMap<>(Objects.requireNonNullElse(other.getMetadata(), Map.of()));
        metadata.values().removeIf(Objects::isNull);
        return metadata;
    }

    /** Returns one text for all spellings of a host and port. Does not resolve names. */
    static String address(ServiceInstance instance) {
        return address(String.valueOf(instance.getHost()), instance.getPort());
    }

    private static String address(String host, int port) {
        InetAddress ip = IpNetwork.addressOf(host);
        return (ip == null ? host.toLowerCase(Locale.ROOT) : ip.getHostAddress()) + ":" + port;
    }
}
