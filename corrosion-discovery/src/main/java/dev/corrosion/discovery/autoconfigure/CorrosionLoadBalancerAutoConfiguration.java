package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.loadbalancer.DirectLoadBalancerConfiguration;
import dev.corrosion.discovery.loadbalancer.InstanceCacheManager;
import dev.corrosion.discovery.loadbalancer.LoadBalancerCacheRefresher;
import dev.corrosion.discovery.loadbalancer.OtherClients;
import dev.corrosion.discovery.loadbalancer.SnapshotSuppliers;
import dev.corrosion.internal.Pool;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClients;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;
import org.springframework.cloud.loadbalancer.config.LoadBalancerZoneConfig;
import org.springframework.cloud.loadbalancer.support.LoadBalancerClientFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.util.StringUtils;

/** Auto-configuration of the integration with Spring Cloud LoadBalancer: keeps its instances current and sets its zone. */
@AutoConfiguration(after = CorrosionDiscoveryAutoConfiguration.class)
@ConditionalOnClass(LoadBalancerCacheManager.class)
@ConditionalOnBean(CorrosionDiscovery.class)
public final class CorrosionLoadBalancerAutoConfiguration {

    @Bean
    static BeanDefinitionRegistryPostProcessor corrosionLoadBalancerCache() {
        return InstanceCacheManager::replaceDefault;
    }

    @Bean
    SnapshotSuppliers corrosionSnapshotSuppliers(
            CorrosionDiscovery discovery,
            CorrosionDiscoveryProperties properties,
            ConfigurableListableBeanFactory beans) {
        OtherClients others = new OtherClients(beans);
        boolean writeThrough = properties.loadbalancer().writeThrough();
        return new SnapshotSuppliers(discovery, service -> writeThrough && others.lack(service));
    }

    @Bean
    LoadBalancerCacheRefresher corrosionLoadBalancerCacheRefresher(
            CorrosionDiscovery discovery,
            SnapshotSuppliers suppliers,
            ListableBeanFactory beans,
            ObjectProvider<LoadBalancerClientFactory> clients) {
        // Looked up in the bean factory, since the bean is not an autowire candidate and an injected provider would not
        // find it.
        return new LoadBalancerCacheRefresher(
                discovery,
                beans.getBeanProvider(LoadBalancerCacheManager.class),
                suppliers::isOnlyProvider,
                () -> clients.stream()
                        .flatMap(factory -> factory.getContextNames().stream())
                        .filter(suppliers::mayUseCache)
                        .toList(),
                Pool.elastic());
    }

    /** Sets the zone for the zone-preference configuration, unless Spring Cloud's own property is set. */
    @Bean
    SmartInitializingSingleton corrosionLoadBalancerZone(
            CorrosionDiscoveryProperties properties, ObjectProvider<LoadBalancerZoneConfig> zones) {
        return () -> zones.ifAvailable(config -> {
            if (StringUtils.hasText(properties.zone()) && !StringUtils.hasText(config.getZone())) {
                config.setZone(properties.zone());
            }
        });
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBooleanProperty("corrosion.discovery.loadbalancer.direct")
    @LoadBalancerClients(defaultConfiguration = DirectLoadBalancerConfiguration.class)
    static class Direct {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBooleanProperty(
            name = "corrosion.discovery.loadbalancer.direct",
            havingValue = false,
            matchIfMissing = true)
    @LoadBalancerClients(defaultConfiguration = SnapshotSuppliers.Registration.class)
    static class Standard {}
}
