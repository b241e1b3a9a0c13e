package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.TestIsolation;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/** Isolates each context of Spring's test framework, also without a SpringApplication, and deletes its files when it is closed. */
final class TestIsolationCustomizerFactory implements ContextCustomizerFactory {

    @Override
    public ContextCustomizer createContextCustomizer(Class<?> test, List<ContextConfigurationAttributes> attributes) {
        return new Customizer();
    }

    /** Updates the isolation just before properties of Corrosion are bound, whatever has changed the environment until then. */
    private record BeforeBinding(TestIsolation isolation) implements InstantiationAwareBeanPostProcessor {

        @Override
        public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
            if (type.getName().startsWith("dev.corrosion.")
                    && type.isAnnotationPresent(ConfigurationProperties.class)) {
                isolation.update();
            }
            return null;
        }
    }

    /** All are equal, so tests share their contexts. */
    private record Customizer() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            ConfigurableEnvironment environment = context.getEnvironment();
            TestIsolation isolation = TestIsolation.find(Binder.get(environment))
                    .filter(found -> found.belongsTo(environment))
                    .orElseGet(() -> new TestIsolation(environment, configuration.getTestClass()));
            isolation.update();
            context.getBeanFactory().addBeanPostProcessor(new BeforeBinding(isolation));
            if (context.getBeanFactory() instanceof DefaultSingletonBeanRegistry beans) {
                // Registered first, and therefore destroyed after the node.
                beans.registerDisposableBean("corrosionTestFiles", isolation::deleteFiles);
            }
        }
    }
}
