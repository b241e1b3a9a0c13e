package dev.corrosion.config;

import dev.corrosion.Corrosion;
import dev.corrosion.spring.CorrosionDatabases;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.autoconfigure.CorrosionAutoConfiguration;
import dev.corrosion.spring.internal.Databases;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.cloud.autoconfigure.ConfigurationPropertiesRebinderAutoConfiguration;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Auto-configuration that declares the table {@code config} and applies changes of imported rows. */
@AutoConfiguration(
        after = {
            CorrosionAutoConfiguration.class,
            RefreshAutoConfiguration.class,
            ConfigurationPropertiesRebinderAutoConfiguration.class
        })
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
    @ConditionalOnBean(LoadedConfig.class)
    SmartInitializingSingleton corrosionConfigRefreshCheck(
            CorrosionConfigProperties properties, ObjectProvider<ConfigRefresher> refresher) {
        return () -> {
            if (properties.refresh() && refresher.getIfAvailable() == null) {
                LoggerFactory.getLogger(ConfigRefresher.class)
                        .warn(
                                "Changes of the table config take effect only at the next start, because Spring Cloud's refresh is off."
                                        + " Remove spring.cloud.refresh.enabled=false, or set corrosion.config.refresh=false to confirm");
            }
        };
    }

    /** An application that imports nothing from the table keeps Spring Cloud's way to refresh. */
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnBean({ContextRefresher.class, ConfigurationPropertiesRebinder.class, LoadedConfig.class})
    static class Refresh {

        @Bean
        static RefreshPostProcessor corrosionRefreshPostProcessor(ConfigurableApplicationContext context) {
            return new RefreshPostProcessor(context);
        }

        @Bean
        static BeanBinder corrosionBeanBinder(ConfigurableApplicationContext context) {
            return new BeanBinder(context);
        }

        @Bean
        ConfigRefresher corrosionConfigRefresher(
                Corrosion corrosion,
                ObjectProvider<CorrosionDatabases> databases,
                ConfigurableApplicationContext context,
                ConfigurationPropertiesRebinder rebinder,
                CorrosionConfigProperties properties,
                ObjectProvider<LoadedConfig> loaded) {
            return new ConfigRefresher(
                    Databases.global(corrosion, databases),
                    context,
                    rebinder,
                    loaded.getIfAvailable(LoadedConfig::new),
                    properties.refresh());
        }
    }
}
