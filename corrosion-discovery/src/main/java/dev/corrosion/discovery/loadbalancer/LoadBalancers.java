package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.ExplainedInstance;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.env.Environment;

/** The load balancers of an application: one for each name that it has called. Thread-safe. */
public final class LoadBalancers {

    private final CorrosionDiscovery discovery;
    private final Map<String, AdaptiveLoadBalancer> byService = new ConcurrentHashMap<>();

    /** Services that have had an instance. Anyone can make a gateway ask for other names. */
    private final Set<String> called = new TreeSet<>();

    private final List<Consumer<String>> listeners = new CopyOnWriteArrayList<>();

    public LoadBalancers(CorrosionDiscovery discovery) {
        this.discovery = discovery;
    }

    AdaptiveLoadBalancer create(String service, BeanFactory beans, Environment environment) {
        AdaptiveLoadBalancer balancer = new AdaptiveLoadBalancer(
                service, ClientSettings.read(service, beans, environment), System::nanoTime, () -> onCalled(service));
        byService.put(service, balancer);
        return balancer;
    }

    private synchronized void onCalled(String service) {
        if (called.add(service)) {
            listeners.forEach(listener -> listener.accept(service));
        }
    }

    /** Tells a listener of each service that has been called, now and later. */
    synchronized void listen(Consumer<String> listener) {
        called.forEach(listener);
        listeners.add(listener);
    }

    Set<String> services() {
        return new TreeSet<>(byService.keySet());
    }

    @Nullable AdaptiveLoadBalancer get(String service) {
        return byService.get(service);
    }

    /** Returns the instances that the load balancer has, followed by the other ones in the catalogue. */
    List<InstanceView> instances(String service) {
        AdaptiveLoadBalancer balancer = byService.get(service);
        List<InstanceView> all = new ArrayList<>(balancer == null ? List.of() : balancer.instances());
        Set<String> known =
                all.stream().map(view -> view.id() + " " + view.address()).collect(Collectors.toSet());
        String otherwise = balancer == null
                ? "This application has not called the service yet, or has a load balancer of its own for it."
                : "The application's ServiceInstanceListSupplier does not return it.";
        for (ExplainedInstance one : discovery.isLoaded() ? discovery.explain(service) : List.<ExplainedInstance>of()) {
            InstanceView view =
                    InstanceView.excluded(one.instance(), Objects.requireNonNullElse(one.reason(), otherwise));
            if (!known.contains(view.id() + " " + view.address())) {
                all.add(view);
            }
        }
        return all;
    }
}
