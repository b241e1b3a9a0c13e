package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.TestIsolation;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.support.TestPropertySourceUtils;

/** Isolates the tests of Spring Boot before config data is loaded: at the start, and at each refresh by Spring Cloud. */
final class TestIsolationPostProcessor implements EnvironmentPostProcessor, Ordered {

    /** Attaches the isolation to the application, which is all that a refresh passes on. */
    private record Attachment(TestIsolation isolation) implements ApplicationListener<ContextClosedEvent> {
        @Override
        public void onApplicationEvent(ContextClosedEvent event) {}
    }

    @Override
    public int getOrder() {
        return ConfigDataEnvironmentPostProcessor.ORDER - 1;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, @Nullable SpringApplication application) {
        if (application == null || TestIsolation.find(Binder.get(environment)).isPresent()) {
            return;
        }
        for (ApplicationListener<?> listener : application.getListeners()) {
            if (listener instanceof Attachment attached) {
                attached.isolation().applyTo(environment);
                return;
            }
        }
        // The loader of tests always adds this source, and makes the test the main class.
        Class<?> test = application.getMainApplicationClass();
        if (test != null
                && environment
                        .getPropertySources()
                        .contains(TestPropertySourceUtils.INLINED_PROPERTIES_PROPERTY_SOURCE_NAME)) {
            application.addListeners(new Attachment(new TestIsolation(environment, test)));
        }
    }
}
