package dev.corrosion.discovery.loadbalancer;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.InstanceCopies;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplierBuilder;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;
import reactor.core.publisher.Flux;

/**
 * Configuration for the context of each load-balanced client, which takes instances directly from the catalogue,
 * without a cache. Applies {@code spring.cloud.loadbalancer.configurations} if these only process a list of instances;
 * health checks and API versions are left to Spring Cloud's own configurations. A {@link ServiceInstanceListSupplier}
 * defined for the client takes precedence.
 */
public class DirectLoadBalancerConfiguration {

    private static final String CLIENT_PROPERTY = "spring.cloud.loadbalancer.clients.%s.configurations";
    private static final String DEFAULT_PROPERTY = "spring.cloud.loadbalancer.configurations";

    private static final Map<String, UnaryOperator<ServiceInstanceListSupplierBuilder>> CONFIGURATIONS = Map.of(
            "default", builder -> builder,
            "zone-preference", ServiceInstanceListSupplierBuilder::withZonePreference,
            "weighted", ServiceInstanceListSupplierBuilder::withWeighted,
            "subset", ServiceInstanceListSupplierBuilder::withSubset,
            "same-instance-preference", ServiceInstanceListSupplierBuilder::withSameInstancePreference,
            "request-based-sticky-session", ServiceInstanceListSupplierBuilder::withRequestBasedStickySession);

    @Bean
    @ConditionalOnMissingBean
    @Conditional(OnSupportedConfiguration.class)
    ServiceInstanceListSupplier corrosionServiceInstanceListSupplier(
            ConfigurableApplicationContext context, CorrosionDiscovery discovery) {
        Environment environment = context.getEnvironment();
        String serviceId = String.valueOf(LoadBalancerClientFactory.getName(environment));
        ServiceInstanceListSupplierBuilder builder = ServiceInstanceListSupplier.builder()
                .withBase(new Snapshots(discovery, serviceId, new InstanceCopies()));
        UnaryOperator<ServiceInstanceListSupplierBuilder> configuration = configuration(environment);
        return (configuration == null ? builder : configuration.apply(builder)).build(context);
    }

    static @Nullable UnaryOperator<ServiceInstanceListSupplierBuilder> configuration(Environment environment) {
        return CONFIGURATIONS.get(configurationName(environment));
    }

    static String configurationName(Environment environment) {
        String client = String.valueOf(LoadBalancerClientFactory.getName(environment));
        return environment.getProperty(
                CLIENT_PROPERTY.replace("%s", client), environment.getProperty(DEFAULT_PROPERTY, "default"));
    }

    /** Supplies the instances that are in the catalogue at the time of each call. */
    private record Snapshots(CorrosionDiscovery discovery, String service, InstanceCopies copies)
            implements ServiceInstanceListSupplier {

        @Override
        public String getServiceId() {
            return service;
        }

        @Override
        public Flux<List<ServiceInstance>> get() {
            return discovery
                    .whenLoaded()
                    .thenMany(Flux.defer(() -> Flux.just(copies.reused(discovery.instances(service)))));
        }
    }

    static final class OnSupportedConfiguration implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return configuration(context.getEnvironment()) != null;
        }
    }
}
