package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.CorrosionReactiveDiscoveryClient;
import dev.corrosion.discovery.OtherDiscoveryClients;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.ConditionalOnDiscoveryHealthIndicatorEnabled;
import org.springframework.cloud.client.ConditionalOnReactiveDiscoveryEnabled;
import org.springframework.cloud.client.ReactiveCommonsClientAutoConfiguration;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClientAutoConfiguration;
import org.springframework.cloud.client.discovery.health.DiscoveryClientHealthIndicatorProperties;
import org.springframework.cloud.client.discovery.health.reactive.ReactiveDiscoveryClientHealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration of the reactive discovery client and its health indicator. */
@AutoConfiguration(
        after = {CorrosionDiscoveryAutoConfiguration.class, ReactiveCompositeDiscoveryClientAutoConfiguration.class},
        before = ReactiveCommonsClientAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnReactiveDiscoveryEnabled
public final class CorrosionReactiveDiscoveryClientAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    CorrosionReactiveDiscoveryClient corrosionReactiveDiscoveryClient(
            CorrosionDiscovery discovery, CorrosionDiscoveryProperties properties, ListableBeanFactory beans) {
        return new CorrosionReactiveDiscoveryClient(discovery, properties.order(), new OtherDiscoveryClients(beans));
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.boot.health.contributor.ReactiveHealthIndicator")
    static class HealthConfiguration {

        @Bean
        @ConditionalOnMissingBean
        @ConditionalOnDiscoveryHealthIndicatorEnabled
        ReactiveDiscoveryClientHealthIndicator corrosionReactiveDiscoveryClientHealthIndicator(
                CorrosionDiscovery discovery, DiscoveryClientHealthIndicatorProperties properties) {
            // Not the bean, which leaves lookups to other clients while the node has no data, and would look healthy.
            return new ReactiveDiscoveryClientHealthIndicator(
                    new CorrosionReactiveDiscoveryClient(discovery, 0), properties);
        }
    }
}
