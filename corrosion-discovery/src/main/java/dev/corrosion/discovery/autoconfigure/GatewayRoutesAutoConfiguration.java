package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionReactiveDiscoveryClient;
import java.util.List;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.gateway.discovery.DiscoveryClientRouteDefinitionLocator;
import org.springframework.cloud.gateway.discovery.DiscoveryLocatorProperties;
import org.springframework.cloud.gateway.route.CachingRouteLocator;
import org.springframework.cloud.gateway.route.CompositeRouteLocator;
import org.springframework.cloud.gateway.route.RouteLocator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.util.StringUtils;
import reactor.core.publisher.Flux;

/** Auto-configuration of {@link ExplicitRoutesFirst} for a gateway with the discovery locator. Gateway MVC has no locator. */
@AutoConfiguration(
        after = CorrosionReactiveDiscoveryClientAutoConfiguration.class,
        afterName = "org.springframework.cloud.gateway.discovery.GatewayDiscoveryClientAutoConfiguration",
        beforeName = "org.springframework.cloud.gateway.config.GatewayAutoConfiguration")
@ConditionalOnClass(DiscoveryClientRouteDefinitionLocator.class)
@ConditionalOnBean({
    DiscoveryClientRouteDefinitionLocator.class,
    DiscoveryLocatorProperties.class,
    CorrosionReactiveDiscoveryClient.class
})
final class GatewayRoutesAutoConfiguration {

    /** The gateway uses a bean of this name in place of its own. */
    @Bean
    @Primary
    @ConditionalOnMissingBean(name = "cachedCompositeRouteLocator")
    RouteLocator cachedCompositeRouteLocator(
            List<RouteLocator> locators, DiscoveryLocatorProperties properties, ReactiveDiscoveryClient client) {
        String prefix = properties.getRouteIdPrefix();
        return new CachingRouteLocator(new ExplicitRoutesFirst(
                new CompositeRouteLocator(Flux.fromIterable(locators)),
                StringUtils.hasText(prefix) ? prefix : client.getClass().getSimpleName() + "_",
                properties.isLowerCaseServiceId()));
    }
}
