package dev.corrosion.spring.autoconfigure;

import java.util.List;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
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

    /** All are equal, so tests share their contexts. */
    private record Customizer() implements ContextCustomizer {

        @Override
        public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
            ConfigurableEnvironment environment = context.getEnvironment();
            TestIsolation isolation = TestIsolation.find(Binder.get(environment))
                    .filter(found -> found.belongsTo(environment))
                    .orElseGet(() -> new TestIsolation(environment, configuration.getTestClass()));
            isolation.update();
            if (context.getBeanFactory() instanceof DefaultSingletonBeanRegistry beans) {
                // Registered first, and therefore destroyed after the node.
                beans.registerDisposableBean("corrosionTestFiles", isolation::deleteFiles);
            }
        }
    }
}
