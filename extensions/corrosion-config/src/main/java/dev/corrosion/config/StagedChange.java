package dev.corrosion.config;

import java.util.List;
import java.util.Set;
import org.springframework.boot.bootstrap.ConfigurableBootstrapContext;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration.RefreshProperties;
import org.springframework.cloud.context.config.ContextRefreshedWithApplicationEvent;
import org.springframework.cloud.context.refresh.ConfigDataContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;

/** The configuration as Spring Cloud loads it again, in an environment that the application does not see until it is committed. */
final class StagedChange {

    final ConfigurableEnvironment environment = new AbstractEnvironment() {};

    /** The changed keys, as Spring Cloud reports them. */
    final Set<String> keys;

    private final MutablePropertySources target;
    private final List<PropertySource<?>> former;

    StagedChange(ApplicationReadyEvent ready) {
        ConfigurableApplicationContext context = ready.getApplicationContext();
        ConfigurableEnvironment present = context.getEnvironment();
        target = present.getPropertySources();
        former = sources(present);
        former.forEach(environment.getPropertySources()::addLast);
        environment.setActiveProfiles(present.getActiveProfiles());
        environment.setDefaultProfiles(present.getDefaultProfiles());
        environment.setConversionService(present.getConversionService());
        ConfigurationPropertySources.attach(environment);
        try (GenericApplicationContext stage = new GenericApplicationContext()) {
            stage.setEnvironment(environment);
            context.getBeanProvider(ConfigurableBootstrapContext.class)
                    .ifAvailable(bootstrap -> stage.getBeanFactory().registerSingleton("bootstrapContext", bootstrap));
            stage.refresh();
            // Also with spring-cloud-starter-bootstrap, whose refresher does not load imports.
            ConfigDataContextRefresher loader =
                    new ConfigDataContextRefresher(
                            stage, context.getBean(RefreshScope.class), context.getBean(RefreshProperties.class)) {

                        /** Post-processors expect Spring Boot's conversion, which takes {@code jdk} for the constant {@code JDK}. */
                        @Override
                        protected StandardEnvironment copyEnvironment(ConfigurableEnvironment source) {
                            StandardEnvironment copy = super.copyEnvironment(source);
                            copy.setConversionService(source.getConversionService());
                            return copy;
                        }
                    };
            loader.onApplicationEvent(
                    new ContextRefreshedWithApplicationEvent(ready.getSpringApplication(), ready.getArgs(), stage));
            keys = loader.refreshEnvironment();
        }
    }

    private static List<PropertySource<?>> sources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
    }

    /** Replaces the sources one by one, so that none is ever missing. */
    @SuppressWarnings("ReferenceEquality") // sources with the same name are equal
    void commit() {
        String previous = null;
        for (PropertySource<?> source : sources(environment)) {
            if (former.stream().anyMatch(unchanged -> unchanged == source)) {
                previous = target.contains(source.getName()) ? source.getName() : previous;
                continue;
            } else if (target.contains(source.getName())) {
                target.replace(source.getName(), source);
            } else if (previous == null) {
                target.addFirst(source);
            } else {
                target.addAfter(previous, source);
            }
            previous = source.getName();
        }
    }

    void undo() {
        for (PropertySource<?> source : sources(environment)) {
            int index = former.indexOf(source);
            if (index < 0) {
                target.remove(source.getName());
            } else if (target.contains(source.getName())) {
                target.replace(source.getName(), former.get(index));
            }
        }
    }
}
