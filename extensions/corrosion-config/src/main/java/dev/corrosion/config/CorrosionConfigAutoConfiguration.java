package dev.corrosion.config;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.internal.Databases;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.annotation.Bean;

/** Auto-configuration that declares the table {@code config} and applies changes of imported rows. */
@AutoConfiguration(after = {CorrosionAutoConfiguration.class, RefreshAutoConfiguration.class})
@ConditionalOnBooleanProperty(
        name = {"corrosion.enabled", "corrosion.config.enabled"},
        matchIfMissing = true)
@EnableConfigurationProperties(CorrosionConfigProperties.class)
public final class CorrosionConfigAutoConfiguration {

    /** Static and without dependencies, because the node reads it when it is opened. */
    @Bean
    static CorrosionSchema corrosionConfigSchema() {
        return ConfigTable.SCHEMA;
    }

    @Bean
    @ConditionalOnBean(ContextRefresher.class)
    @ConditionalOnBooleanProperty(name = "corrosion.config.refresh", matchIfMissing = true)
    ConfigRefresher corrosionConfigRefresher(
            Corrosion corrosion,
            ObjectProvider<CorrosionDatabases> databases,
            ContextRefresher refresher,
            ObjectProvider<LoadedConfig> loaded) {
        return new ConfigRefresher(
                Databases.global(corrosion, databases), refresher, loaded.getIfAvailable(LoadedConfig::new));
    }
}
