package dev.corrosion.spring.autoconfigure;

import dev.corrosion.Internal;
import dev.corrosion.spring.CorrosionTemplate;
import dev.corrosion.spring.listener.CorrosionListenerPostProcessor;
import dev.corrosion.spring.listener.OneTimePostProcessor;
import dev.corrosion.spring.listener.ScheduledJobPostProcessor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.SearchStrategy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.scheduling.config.TaskManagementConfigUtils;

/** Keeps {@code @OncePerCluster} methods from running on every instance unnoticed when listeners or Corrosion are disabled. */
@AutoConfiguration(after = CorrosionListenerAutoConfiguration.class)
@ConditionalOnMissingBean(value = CorrosionListenerPostProcessor.class, search = SearchStrategy.CURRENT)
@Conditional(OnSharedListenerCondition.class)
@Internal
public final class CorrosionJobsOffAutoConfiguration {

    private static final Logger log = LoggerFactory.getLogger(CorrosionJobsOffAutoConfiguration.class);

    @Bean
    static OneTimePostProcessor corrosionRunnersOff(ConfigurableListableBeanFactory beans) {
        return new OneTimePostProcessor(beans);
    }

    @Bean
    static BeanFactoryPostProcessor corrosionJobsOff() {
        return beans -> {
            if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, CorrosionTemplate.class, true, false).length
                    > 0) {
                ScheduledJobPostProcessor.install(beans);
            } else if (beans.containsBean(TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME)) {
                log.warn(
                        "Corrosion is disabled (corrosion.enabled), so @OncePerCluster has no effect: this instance runs all of its @Scheduled methods itself");
            }
        };
    }
}
