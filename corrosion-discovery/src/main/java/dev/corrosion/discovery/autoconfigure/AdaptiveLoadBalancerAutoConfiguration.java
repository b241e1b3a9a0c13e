package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.loadbalancer.DefaultBeanReplacer;
import dev.corrosion.discovery.loadbalancer.FeignAttempts;
import dev.corrosion.discovery.loadbalancer.LoadBalancerEndpoint;
import dev.corrosion.discovery.loadbalancer.LoadBalancerMetrics;
import dev.corrosion.discovery.loadbalancer.LoadBalancers;
import io.micrometer.core.instrument.binder.MeterBinder;
import org.springframework.boot.actuate.autoconfigure.endpoint.condition.ConditionalOnAvailableEndpoint;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.cloud.openfeign.FeignBuilderCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Auto-configuration of the load balancer that avoids slow and failing instances, with its endpoint and meters. */
@AutoConfiguration(after = CorrosionDiscoveryAutoConfiguration.class)
@ConditionalOnClass(LoadBalancerClientFactory.class)
@ConditionalOnBean(CorrosionDiscovery.class)
@ConditionalOnBooleanProperty(name = "corrosion.discovery.loadbalancer.adaptive", matchIfMissing = true)
@LoadBalancerClients(defaultConfiguration = DefaultBeanReplacer.Registration.class)
@Import(DefaultBeanReplacer.Registration.class)
public final class AdaptiveLoadBalancerAutoConfiguration {

    @Bean
    LoadBalancers corrosionLoadBalancers(CorrosionDiscovery discovery) {
        return new LoadBalancers(discovery);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(FeignBuilderCustomizer.class)
    static class Feign {

        @Bean
        FeignBuilderCustomizer corrosionFeignAttempts() {
            return builder -> builder.addCapability(new FeignAttempts());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConditionalOnAvailableEndpoint.class)
    static class Endpoint {

        @Bean
        @ConditionalOnAvailableEndpoint
        LoadBalancerEndpoint corrosionLoadBalancerEndpoint(LoadBalancers balancers) {
            return new LoadBalancerEndpoint(balancers);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class Metrics {

        @Bean
        LoadBalancerMetrics corrosionLoadBalancerMetrics(LoadBalancers balancers) {
            return new LoadBalancerMetrics(balancers);
        }
    }
}
