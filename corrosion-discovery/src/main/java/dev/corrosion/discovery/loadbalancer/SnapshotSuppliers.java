package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.InstanceCopies;
import dev.corrosion.spring.internal.SpringBean;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClientConfiguration;
import org.springframework.cloud.loadbalancer.core.CachingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DelegatingServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.DiscoveryClientServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.RetryAwareServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import reactor.core.publisher.Flux;

/**
 * Lets Spring Cloud's standard suppliers of instances read the snapshot of the catalogue instead of their cache. The
 * snapshot is in memory and always current, so a cache could only make calls go to instances that are gone. The cache
 * remains for the suppliers that an application defines, and for services that another discovery client may know.
 */
public final class SnapshotSuppliers {

    private static final String STANDARD = LoadBalancerClientConfiguration.class.getName();

    private final CorrosionDiscovery discovery;
    private final Predicate<String> isOnlyProvider;

    /** Names of the load-balanced clients whose supplier was replaced. */
    private final Set<String> replaced = ConcurrentHashMap.newKeySet();

    /** @param isOnlyProvider returns whether no other discovery client has instances of a service */
    public SnapshotSuppliers(CorrosionDiscovery discovery, Predicate<String> isOnlyProvider) {
        this.discovery = discovery;
        this.isOnlyProvider = isOnlyProvider;
    }

    public boolean isOnlyProvider(String service) {
        return isOnlyProvider.test(service);
    }

    /** Returns whether the calls of a load-balanced client may read the cache. */
    public boolean mayUseCache(String client) {
        return !replaced.contains(client) || !isOnlyProvider(client);
    }

    /** Builds a supplier again on top of the snapshot. Leaves it alone unless its cache holds the plain result of discovery. */
    private ServiceInstanceListSupplier replace(
            ServiceInstanceListSupplier standard, ConfigurableApplicationContext context) {
        var configuration = DirectLoadBalancerConfiguration.configuration(context.getEnvironment());
        ServiceInstanceListSupplier layer = standard;
        while (configuration != null && layer instanceof DelegatingServiceInstanceListSupplier outer) {
            layer = outer.getDelegate();
            if (outer instanceof CachingServiceInstanceListSupplier cache
                    && layer instanceof DiscoveryClientServiceInstanceListSupplier) {
                replaced.add(cache.getServiceId());
                return configuration
                        .apply(ServiceInstanceListSupplier.builder().withBase(new Snapshot(cache)))
                        .build(context);
            }
        }
        return standard;
    }

    private final class Snapshot implements ServiceInstanceListSupplier {

        private final CachingServiceInstanceListSupplier cache;
        private final InstanceCopies copies = new InstanceCopies();

        Snapshot(CachingServiceInstanceListSupplier cache) {
            this.cache = cache;
        }

        @Override
        public String getServiceId() {
            return cache.getServiceId();
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return Flux.defer(() -> {
                if (!isOnlyProvider(getServiceId())) {
                    return cache.get();
                }
                // Spring Cloud's supplier waits for the first snapshot, with the timeout that the application has set.
                return discovery.isLoaded()
                        ? Flux.just(copies.reused(discovery.instances(getServiceId())))
                        : cache.getDelegate().get();
            });
        }
    }

    /** For the context of each load balancer. */
    public static class Registration {

        @Bean
        static BeanPostProcessor corrosionSnapshotSupplier(ConfigurableApplicationContext context) {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessBeforeInitialization(Object bean, String name) {
                    // Spring Cloud also wraps the suppliers of the application in one that is aware of retries.
                    return bean instanceof ServiceInstanceListSupplier supplier
                                    && !(bean instanceof RetryAwareServiceInstanceListSupplier)
                                    && SpringBean.isDefinedIn(STANDARD, context.getBeanFactory(), name)
                            ? context.getBean(SnapshotSuppliers.class).replace(supplier, context)
                            : bean;
                }
            };
        }
    }
}
