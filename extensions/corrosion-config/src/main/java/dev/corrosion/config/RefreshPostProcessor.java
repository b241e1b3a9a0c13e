package dev.corrosion.config;

import dev.corrosion.spring.internal.SpringBean;
import java.util.Set;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ConfigurableApplicationContext;

/** Replaces Spring Cloud's rebinders and refresher, unless the application has classes of its own for them. */
final class RefreshPostProcessor implements BeanPostProcessor {

    private static final String CHECKS = "the rejection of bad changes of configuration";
    private static final SpringBean REBINDER =
            new SpringBean("configurationPropertiesRebinder", ConfigurationPropertiesRebinder.class.getName(), CHECKS);
    private static final SpringBean LOGGING =
            new SpringBean("loggingRebinder", LoggingRebinder.class.getName(), "the reset of deleted log levels");
    private static final SpringBean LEGACY_REFRESHER =
            new SpringBean("legacyContextRefresher", LegacyContextRefresher.class.getName(), CHECKS);
    private static final SpringBean REFRESHER =
            new SpringBean("configDataContextRefresher", ConfigDataContextRefresher.class.getName(), CHECKS);

    final ScopedBeans scopedBeans;
    private final ConfigurableApplicationContext context;

    RefreshPostProcessor(ConfigurableApplicationContext context) {
        this.context = context;
        this.scopedBeans = new ScopedBeans(context.getBeanFactory());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (REBINDER.matches(beans, bean, name)) {
            return new SelectiveRebinder(context);
        } else if (LOGGING.matches(beans, bean, name)) {
            return new LogLevels(context);
        } else if (LEGACY_REFRESHER.matches(beans, bean, name)) {
            return new BootstrapRefresher(context);
        }
        return REFRESHER.matches(beans, bean, name) ? new CheckedRefresher(context) : bean;
    }

    /** The refresher of spring-cloud-starter-bootstrap, which may load the imports as well. */
    private static final class BootstrapRefresher extends LegacyContextRefresher {

        BootstrapRefresher(ConfigurableApplicationContext context) {
            super(context, context.getBean(RefreshScope.class), context.getBean(RefreshProperties.class));
        }

        @Override
        public synchronized Set<String> refreshEnvironment() {
            return getContext().getBean(ConfigRefresher.class).withAcceptedRows(super::refreshEnvironment);
        }
    }

    /** Checks what {@code /actuator/refresh} or a restart of the context loads, which would apply rejected rows otherwise. */
    private static final class CheckedRefresher extends ConfigDataContextRefresher {

        CheckedRefresher(ConfigurableApplicationContext context) {
            super(context, context.getBean(RefreshScope.class), context.getBean(RefreshProperties.class));
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // ConfigRefresher has the lock
        public Set<String> refresh() {
            return refresher().refresh(ConfigUpdates.Events.ALL).orElseGet(super::refresh);
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized")
        public Set<String> refreshEnvironment() {
            return refresher().refresh(ConfigUpdates.Events.ENVIRONMENT_ONLY).orElseGet(super::refreshEnvironment);
        }

        private ConfigRefresher refresher() {
            return getContext().getBean(ConfigRefresher.class);
        }
    }
}
