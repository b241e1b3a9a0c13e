package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.discovery.catalog.LiveCatalog;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.Lifecycle;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** The catalogue in memory, for all auto-configurations that read it. */
@Configuration(proxyBeanMethods = false)
class LiveCatalogConfiguration {

    /** Only a node with the HTTP API is asked for other namespaces, and for the details of checks and machines. */
    @Bean(destroyMethod = "close")
    @ConditionalOnLocalNode
    @ConditionalOnClass(name = "dev.corrosion.http.ApiExtension")
    @ConditionalOnMissingBean
    LiveCatalog corrosionCompleteCatalog(Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases) {
        return LiveCatalog.complete(Databases.global(corrosion, databases));
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean
    LiveCatalog corrosionCatalogOfNamespace(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            CorrosionDiscoveryProperties properties) {
        return LiveCatalog.ofNamespace(
                Databases.global(corrosion, databases), properties.options().namespace());
    }

    /** The client of an agent is not paused, and the node of a context that closes stays open for the destroy methods. */
    @Bean
    @ConditionalOnMissingBean
    CatalogLifecycle corrosionCatalogLifecycle(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            LiveCatalog catalog,
            ConfigurableApplicationContext context) {
        Corrosion global = Databases.global(corrosion, databases);
        boolean pausable =
                global instanceof Lifecycle || NodeInternals.of(global).agent().isPresent();
        return new CatalogLifecycle(catalog, () -> pausable && !context.isClosed());
    }
}
