package dev.corrosion.spring.autoconfigure.startup;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.Ordered;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.support.ResourcePropertySource;

/**
 * Notes during ahead-of-time processing which properties are set by code while Spring reads the configuration classes, as
 * by {@code @EnableDiscoveryClient(autoRegister = false)}. That code does not run at the start.
 */
final class PropertiesOfAnnotations implements BeanDefinitionRegistryPostProcessor, Ordered {

    static final String BEAN = "corrosionPropertiesOfAnnotations";

    private final MutablePropertySources sources;
    private final List<String> earlierNames;
    private List<PropertySource<?>> afterReading = List.of();

    private PropertiesOfAnnotations(MutablePropertySources sources) {
        this.sources = sources;
        this.earlierNames = sources.stream().map(PropertySource::getName).toList();
    }

    /** Spring reads the configuration classes before all post-processors that are merely {@link Ordered}. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
        afterReading = sources.stream().toList();
    }

    /** Returns the value that the conditions have seen. */
    @Nullable String effective(String name) {
        return value(name, afterReading);
    }

    /** Returns the value at a start with the same settings, which also loads the files of {@code @PropertySource}. */
    @Nullable String configured(String name) {
        return value(
                name,
                afterReading.stream()
                        .filter(source ->
                                earlierNames.contains(source.getName()) || source instanceof ResourcePropertySource)
                        .toList());
    }

    static @Nullable String value(String name, Iterable<PropertySource<?>> sources) {
        return new Binder(ConfigurationPropertySources.from(sources), new PropertySourcesPlaceholdersResolver(sources))
                .bind(name, String.class)
                .orElse(null);
    }

    static final class Initializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {

        @Override
        public void initialize(ConfigurableApplicationContext context) {
            if (SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING)) {
                BeanDefinitionRegistryPostProcessor beforeReading = registry -> context.getBeanFactory()
                        .registerSingleton(
                                BEAN,
                                new PropertiesOfAnnotations(
                                        context.getEnvironment().getPropertySources()));
                context.addBeanFactoryPostProcessor(beforeReading);
            }
        }
    }
}
