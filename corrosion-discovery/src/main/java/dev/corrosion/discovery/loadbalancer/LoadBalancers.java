package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.CorrosionServiceInstance;
import dev.corrosion.discovery.ExplainedInstance;
import dev.corrosion.discovery.ServiceStatus;
import dev.corrosion.discovery.Standing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.springframework.cloud.client.ServiceInstance;

/** The load balancers of an application: one for each name that it has called. Thread-safe. */
public final class LoadBalancers {

    /**
     * A call is retried only if its first attempt has failed within this time. HTTP clients restart their timeouts for
     * each attempt, and the load balancer cannot read those timeouts. A later retry could therefore double the wait of
     * the application.
     */
    private static final Duration MOVE_WITHIN = Duration.ofMillis(100);

    private final CorrosionDiscovery discovery;
    private final Duration moveWithin;
    private final Map<String, AdaptiveLoadBalancer> byService = new ConcurrentSkipListMap<>();
    private final List<Consumer<AdaptiveLoadBalancer>> listeners = new ArrayList<>();

    public LoadBalancers(CorrosionDiscovery discovery) {
        this(discovery, MOVE_WITHIN);
    }

    LoadBalancers(CorrosionDiscovery discovery, Duration moveWithin) {
        this.discovery = discovery;
        this.moveWithin = moveWithin;
    }

    synchronized AdaptiveLoadBalancer create(String service, ClientSettings settings) {
        AdaptiveLoadBalancer balancer = new AdaptiveLoadBalancer(
                service,
                settings,
                () -> registered(service),
                instance -> hasStopped(service, instance),
                discovery::reportRefusal,
                moveWithin);
        byService.put(balancer.service, balancer);
        listeners.forEach(listener -> listener.accept(balancer));
        return balancer;
    }

    private List<ServiceInstance> registered(String service) {
        return discovery.isLoaded() ? discovery.instances(service) : List.of();
    }

    /**
     * Returns whether an instance of the catalogue has removed its row, or taken itself out by its status. The row of a
     * crashed one keeps the status UP. Instances of other registries have no node.
     */
    private boolean hasStopped(String service, ServiceInstance instance) {
        Predicate<ServiceInstance> same = other -> other.getPort() == instance.getPort()
                && Objects.equals(other.getInstanceId(), instance.getInstanceId());
        return instance instanceof CorrosionServiceInstance own
                && !own.getNodeId().isEmpty()
                && registered(service).stream().noneMatch(same)
                && discovery.explain(service).stream()
                        .map(ExplainedInstance::instance)
                        .filter(same)
                        .allMatch(row -> row.getStanding() == Standing.OUT
                                && !row.getStatus().equals(ServiceStatus.UP.name()));
    }

    /** Tells a listener of each load balancer, now and later. */
    synchronized void listen(Consumer<AdaptiveLoadBalancer> listener) {
        byService.values().forEach(listener);
        listeners.add(listener);
    }

    Collection<AdaptiveLoadBalancer> all() {
        return byService.values();
    }

    /** Returns the instances that the load balancer has, followed by the other ones in the catalogue. */
    List<InstanceView> instances(String service) {
        AdaptiveLoadBalancer balancer = byService.get(service);
        List<InstanceView> all = new ArrayList<>(balancer == null ? List.of() : balancer.instances());
        Set<String> known =
                all.stream().map(view -> view.id() + " " + view.address()).collect(Collectors.toSet());
        String otherwise = balancer == null
                ? "This application has created no load balancer for the service yet, or has one of its own"
                : "The application's ServiceInstanceListSupplier does not return it";
        for (ExplainedInstance one : discovery.explain(service)) {
            InstanceView view =
                    InstanceView.excluded(one.instance(), Objects.requireNonNullElse(one.reason(), otherwise) + ".");
            if (!known.contains(view.id() + " " + view.address())) {
                all.add(view);
            }
        }
        return all;
    }
}
