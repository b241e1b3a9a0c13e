package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.spring.data.NarrowIdCheck;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.annotation.Bean;
import org.springframework.data.jdbc.core.JdbcAggregateOperations;

/** Auto-configuration of the check of the ids that Spring Data JDBC gets from a node. */
@AutoConfiguration
@ConditionalOnBooleanProperty(name = "corrosion.enabled", matchIfMissing = true)
@ConditionalOnClass(JdbcAggregateOperations.class)
@Internal
public final class CorrosionDataJdbcAutoConfiguration {

    @Bean
    SmartInitializingSingleton corrosionNarrowIdCheck(ConfigurableListableBeanFactory beans) {
        return new NarrowIdCheck(beans);
    }
}
