package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.ExplainedInstance;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The load balancers of an application: one for each name that it has called. Thread-safe. */
public final class LoadBalancers {

    private final CorrosionDiscovery discovery;
    private final Map<String, AdaptiveLoadBalancer> byService = new ConcurrentSkipListMap<>();
    private final List<Consumer<AdaptiveLoadBalancer>> listeners = new ArrayList<>();

    public LoadBalancers(CorrosionDiscovery discovery) {
        this.discovery = discovery;
    }

    synchronized AdaptiveLoadBalancer add(AdaptiveLoadBalancer balancer) {
        byService.put(balancer.service, balancer);
        listeners.forEach(listener -> listener.accept(balancer));
        return balancer;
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
