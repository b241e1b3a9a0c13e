package dev.corrosion.discovery.loadbalancer;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClientsProperties;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.LoadBalancerProperties;
import org.springframework.cloud.client.loadbalancer.reactive.ReactiveLoadBalancer;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;

/**
 * The view that the filters of {@code WebClient} and Gateway for WebFlux get of the application's factory. These clients report their
 * {@link Attempts} themselves, so it leaves out our lifecycles. That saves each call a search of the beans, and Spring Cloud's copies of
 * request and response. Thread-safe.
 */
final class ReactiveClientFactory extends LoadBalancerClientFactory {

    private final LoadBalancerClientFactory factory;

    /** Each of these has a context in the factory, so the set needs no bound of its own. */
    private final Set<String> withoutLifecycles = ConcurrentHashMap.newKeySet();

    ReactiveClientFactory(BeanFactory beans) {
        super(new LoadBalancerClientsProperties());
        this.factory = beans.getBean(LoadBalancerClientFactory.class);
    }

    @Override
    public <T> Map<String, T> getInstances(String service, Class<T> type) {
        if (type != LoadBalancerLifecycle.class) {
            return factory.getInstances(service, type);
        } else if (withoutLifecycles.contains(service)) {
            return Map.of();
        }
        Map<String, T> others = new LinkedHashMap<>(factory.getInstances(service, type));
        others.values().removeIf(bean -> bean instanceof AdaptiveLoadBalancer || bean instanceof CallPositions);
        if (others.isEmpty()) {
            withoutLifecycles.add(service);
        }
        return others;
    }

    @Override
    public ReactiveLoadBalancer<ServiceInstance> getInstance(String service) {
        return factory.getInstance(service);
    }

    @Override
    public <T> @Nullable T getInstance(String service, Class<T> type) {
        return factory.getInstance(service, type);
    }

    @Override
    public LoadBalancerProperties getProperties(String service) {
        return factory.getProperties(service);
    }
}
