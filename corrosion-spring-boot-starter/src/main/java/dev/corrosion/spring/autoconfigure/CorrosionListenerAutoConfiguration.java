package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.spring.CorrosionSchema;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.autoconfigure.opening.DefaultOpener;
import dev.corrosion.spring.autoconfigure.settings.CorrosionProperties;
import dev.corrosion.spring.listener.CorrosionListenerPostProcessor;
import dev.corrosion.spring.listener.CorrosionListeners;
import dev.corrosion.spring.listener.OneTimePostProcessor;
import dev.corrosion.spring.listener.ScheduledJobPostProcessor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.env.Environment;

/**
 * Auto-configuration of {@code @CorrosionListener} methods. Disabled by {@code corrosion.listener.enabled=false}. Each
 * context invokes its own listeners, even if it uses the node of its parent.
 */
@AutoConfiguration(after = CorrosionAutoConfiguration.class)
@ConditionalOnBean(CorrosionTemplate.class)
@ConditionalOnBooleanProperty(name = "corrosion.listener.enabled", matchIfMissing = true)
@Internal
public final class CorrosionListenerAutoConfiguration {

    @Bean(destroyMethod = "close")
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    CorrosionListeners corrosionListeners(
            CorrosionTemplate template,
            CorrosionProperties properties,
            Environment environment,
            ObjectProvider<DefaultOpener> opener) {
        CorrosionProperties.Listener listener = properties.listener();
        return new CorrosionListeners(
                template,
                listener.firstRetry(),
                listener.lastRetry(),
                listener.maxAttempts(),
                properties.readiness().timeout(),
                () -> UnregisteredInstance.isUndecided(environment, opener.getIfAvailable()));
    }

    /** Declares the tables of shared listeners only in applications that have some. */
    @Bean
    @ConditionalOnLocalNode
    @Conditional(OnSharedListenerCondition.class)
    CorrosionSchema corrosionDeliverySchema() {
        return new CorrosionSchema(BuiltInSchemas.DELIVERIES, DeliveryTables.SCHEMA);
    }

    @Bean
    @Conditional(OnSharedListenerCondition.class)
    static BeanFactoryPostProcessor corrosionJobs() {
        return ScheduledJobPostProcessor::install;
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    static CorrosionListenerPostProcessor corrosionListenerPostProcessor(ConfigurableListableBeanFactory beans) {
        return new CorrosionListenerPostProcessor(beans);
    }

    @Bean
    @ConditionalOnMissingBean(search = SearchStrategy.CURRENT)
    static OneTimePostProcessor corrosionOneTimePostProcessor(ConfigurableListableBeanFactory beans) {
        return new OneTimePostProcessor(beans);
    }
}
