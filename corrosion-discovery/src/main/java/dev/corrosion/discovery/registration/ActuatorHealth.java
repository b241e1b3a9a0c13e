package dev.corrosion.discovery.registration;

import dev.corrosion.Internal;
import dev.corrosion.discovery.ServiceStatus;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.health.actuate.endpoint.HealthDescriptor;
import org.springframework.boot.health.actuate.endpoint.HealthEndpoint;
import org.springframework.boot.health.actuate.endpoint.HealthEndpointGroup;
import org.springframework.boot.health.contributor.HealthContributors;
import org.springframework.boot.health.contributor.ReactiveHealthContributors;
import org.springframework.boot.health.contributor.Status;

/**
 * {@link ApplicationHealth} based on Spring Boot's health endpoint. Excludes the health of discovery, which would
 * depend on itself; of the node, which does not affect whether requests can be served; and of readiness, which already
 * decides whether the application is registered. Also excludes other registries and the Config Server: an application
 * can serve requests while they are unreachable, and otherwise an outage would remove all instances from the catalogue
 * at once.
 */
@Internal
public final class ActuatorHealth implements ApplicationHealth {

    /** Names of excluded health contributors. */
    private static final Set<String> EXCLUDED = Set.of(
            "corrosion",
            "corrosionDatabases",
            "readinessState",
            // Spring Cloud's combined health of all registries.
            "discoveryComposite",
            "discoveryClient",
            "reactiveDiscoveryClients",
            // Contributed by the clients of other registries and of the Config Server.
            "consul",
            "eureka",
            "zookeeper",
            "kubernetes",
            "nacosDiscovery",
            "nacosConfig",
            "clientConfigServer");

    /** Statuses other than the four standard ones count as DOWN if they are mapped to this HTTP status or above. */
    private static final int FIRST_ERROR = 400;

    private final HealthEndpoint endpoint;
    private final HealthEndpointGroup group;
    private final @Nullable String groupName;
    private final HealthContributors contributors;
    private final @Nullable ReactiveHealthContributors reactive;
    private volatile String running = "";

    /** Follows the health group with the name {@code groupName}, or the overall health if that is null. */
    public ActuatorHealth(
            HealthEndpoint endpoint,
            HealthEndpointGroup group,
            @Nullable String groupName,
            HealthContributors contributors,
            @Nullable ReactiveHealthContributors reactive) {
        this.endpoint = endpoint;
        this.group = group;
        this.groupName = groupName;
        this.contributors = contributors;
        this.reactive = reactive;
    }

    @Override
    public HealthReport check() {
        Map<String, Status> statuses = new TreeMap<>();
        for (String name : includedNames()) {
            running = name;
            HealthDescriptor health =
                    groupName == null ? endpoint.healthForPath(name) : endpoint.healthForPath(groupName, name);
            if (health != null) {
                statuses.put(name, health.getStatus());
            }
        }
        running = "";
        if (statuses.isEmpty()) {
            return HealthReport.UP;
        }
        ServiceStatus status =
                status(group.getStatusAggregator().getAggregateStatus(new LinkedHashSet<>(statuses.values())));
        if (status == ServiceStatus.DOWN && statuses.containsValue(Status.OUT_OF_SERVICE)) {
            status =
                    ServiceStatus
                            .OUT_OF_SERVICE; // deliberate, so that a failure beside it must not make the instance a
            // last resort
        }
        return status == ServiceStatus.UP ? HealthReport.UP : new HealthReport(status, detail(statuses));
    }

    @Override
    public String waitingFor() {
        return running;
    }

    private Set<String> includedNames() {
        Stream<String> all = contributors.stream().map(HealthContributors.Entry::name);
        if (reactive != null) {
            all = Stream.concat(all, reactive.stream().map(ReactiveHealthContributors.Entry::name));
        }
        return all.filter(name -> !EXCLUDED.contains(name)).collect(Collectors.toSet());
    }

    private ServiceStatus status(Status status) {
        if (status.equals(Status.DOWN)) {
            return ServiceStatus.DOWN;
        }
        if (status.equals(Status.OUT_OF_SERVICE)) {
            return ServiceStatus.OUT_OF_SERVICE;
        }
        boolean known = status.equals(Status.UP) || status.equals(Status.UNKNOWN);
        return !known && group.getHttpCodeStatusMapper().getStatusCode(status) >= FIRST_ERROR
                ? ServiceStatus.DOWN
                : ServiceStatus.UP;
    }

    /** Contains only names and statuses, since details may be confidential. */
    private String detail(Map<String, Status> statuses) {
        List<String> failing = new ArrayList<>();
        statuses.forEach((name, status) -> {
            if (status(status) != ServiceStatus.UP) {
                failing.add(name + " " + status.getCode());
            }
        });
        return String.join(", ", failing);
    }
}
