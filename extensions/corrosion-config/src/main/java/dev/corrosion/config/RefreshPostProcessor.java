package dev.corrosion.config;

import java.util.Set;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.refresh.LegacyContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ConfigurableApplicationContext;

/** Replaces Spring Cloud's rebinders and refresher, unless the application has classes of its own for them. */
final class RefreshPostProcessor implements BeanPostProcessor {

    final ScopedBeans scopedBeans;
    private final ConfigurableApplicationContext context;

    RefreshPostProcessor(ConfigurableApplicationContext context) {
        this.context = context;
        this.scopedBeans = new ScopedBeans(context.getBeanFactory());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (bean.getClass() == ConfigurationPropertiesRebinder.class) {
            return new SelectiveRebinder(context);
        } else if (bean.getClass() == LoggingRebinder.class) {
            return new LogLevels(context);
        } else if (bean.getClass() == LegacyContextRefresher.class) {
            return new BootstrapRefresher(context);
        }
        return bean.getClass() == ConfigDataContextRefresher.class ? new CheckedRefresher(context) : bean;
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
