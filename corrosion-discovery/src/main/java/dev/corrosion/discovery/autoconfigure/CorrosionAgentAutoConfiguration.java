package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.consul.ConsulAgentApi;
import dev.corrosion.discovery.foreign.ForeignRegistry;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration of the Consul agent API, by which processes that are not nodes register services. Requires the
 * node's HTTP API.
 */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnLocalNode
@ConditionalOnClass(ApiExtension.class)
@ConditionalOnBooleanProperty(name = "corrosion.discovery.agent.enabled", matchIfMissing = true)
@Import(LiveCatalogConfiguration.class)
public final class CorrosionAgentAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    ForeignRegistry corrosionForeignRegistry(Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases) {
        return new ForeignRegistry(Databases.global(corrosion, databases));
    }

    @Bean
    @ConditionalOnMissingBean
    ConsulAgentApi corrosionConsulAgentApi(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            ForeignRegistry registry,
            CorrosionDiscoveryProperties properties,
            LiveCatalog catalog) {
        return new ConsulAgentApi(
                Databases.global(corrosion, databases),
                registry,
                properties.namespace(),
                properties.agent().datacenter(),
                catalog);
    }
}
