package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.discovery.prometheus.PrometheusTargets;
import dev.corrosion.http.ApiExtension;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** Auto-configuration of the endpoint from which Prometheus gets its targets. Requires the node's HTTP API. */
@AutoConfiguration(after = CorrosionCatalogAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@ConditionalOnLocalNode
@ConditionalOnClass(ApiExtension.class)
@Import(LiveCatalogConfiguration.class)
public final class PrometheusTargetsAutoConfiguration {

    @Bean
    @ConditionalOnMissingBean
    PrometheusTargets corrosionPrometheusTargets(CorrosionDiscoveryProperties properties, LiveCatalog catalog) {
        return new PrometheusTargets(properties.namespace(), catalog);
    }
}
