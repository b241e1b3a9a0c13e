package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.Corrosion;
import dev.corrosion.DurationRange;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.SteadyClock;
import dev.corrosion.discovery.registration.AbsentNodeReaper;
import dev.corrosion.discovery.registration.TrafficRuleWriter;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.ConditionalOnLocalNode;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Lazy;

/** Auto-configuration of the tables of the service catalogue, and of their maintenance. */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnCorrosionDiscoveryEnabled
@EnableConfigurationProperties(CorrosionDiscoveryProperties.class)
public final class CorrosionCatalogAutoConfiguration {

    /** Static and without dependencies, because it is needed to open the node. */
    @Bean
    static CorrosionSchema corrosionDiscoverySchema() {
        return CatalogTables.SCHEMA;
    }

    @Bean(destroyMethod = "close")
    @ConditionalOnLocalNode
    AbsentNodeReaper corrosionAbsentNodeReaper(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            CorrosionDiscoveryProperties properties) {
        DurationRange.TIMEOUT.problem(properties.reapAfter()).ifPresent(why -> {
            throw new InvalidConfigurationPropertyValueException(
                    "corrosion.discovery.reap-after", properties.reapAfter(), "It " + why + ".");
        });
        return new AbsentNodeReaper(
                Databases.global(corrosion, databases), properties.reapAfter(), SteadyClock.start());
    }

    @Bean(destroyMethod = "close")
    @Lazy(false)
    @ConditionalOnLocalNode
    TrafficRuleWriter corrosionTrafficRuleWriter(Corrosion corrosion, ObjectProvider<CorrosionDatabases> databases) {
        return new TrafficRuleWriter(Databases.global(corrosion, databases));
    }
}
