package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.CorrosionDiscovery;
import dev.corrosion.discovery.DiscoveryEventPublisher;
import dev.corrosion.discovery.MergingPostProcessor;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.eureka.EurekaLeftovers;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.LiveStreams;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.client.actuator.HasFeatures;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of the snapshot of the service catalogue and its events. The discovery clients have their own
 * auto-configurations.
 */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@EnableConfigurationProperties(CorrosionDiscoveryProperties.class)
// The first one is for applications that name their auto-configurations.
@Import({CorrosionCatalogAutoConfiguration.class, LiveCatalogConfiguration.class})
public final class CorrosionDiscoveryAutoConfiguration {

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    CorrosionDiscovery corrosionDiscovery(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            LiveStreams liveStreams,
            CorrosionDiscoveryProperties properties,
            LiveCatalog catalog) {
        return new CorrosionDiscovery(
                Databases.global(corrosion, databases), liveStreams, properties.options(), catalog);
    }

    @Bean
    static MergingPostProcessor corrosionMergingPostProcessor(ApplicationContext context) {
        return new MergingPostProcessor(context);
    }

    @Bean
    DiscoveryEventPublisher corrosionDiscoveryEventPublisher(
            CorrosionDiscovery discovery,
            ApplicationEventPublisher publisher,
            ObjectProvider<AutoServiceRegistration> registration) {
        return new DiscoveryEventPublisher(
                discovery, publisher, registration.stream().findAny().isPresent());
    }

    @Bean
    @ConditionalOnMissingClass("org.springframework.cloud.netflix.eureka.EurekaClientConfigBean")
    SmartInitializingSingleton corrosionEurekaLeftovers(Environment environment) {
        return () -> EurekaLeftovers.report(environment);
    }

    @Bean
    HasFeatures corrosionDiscoveryFeatures() {
        return HasFeatures.namedFeature("Corrosion Discovery", CorrosionDiscovery.class);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(name = "org.springframework.cloud.context.environment.EnvironmentChangeEvent")
    static class Refresh {

        /** Not lazy, since it must see the properties before they change. */
        @Bean
        @Lazy(false)
        DiscoveryRefresher corrosionDiscoveryRefresher(
                ConfigurableEnvironment environment, ObjectProvider<RegistrationFactory> factory) {
            return new DiscoveryRefresher(environment, factory);
        }
    }
}
