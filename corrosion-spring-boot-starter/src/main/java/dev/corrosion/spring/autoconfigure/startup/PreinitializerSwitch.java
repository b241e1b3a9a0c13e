package dev.corrosion.spring.autoconfigure.startup;

import dev.corrosion.spring.autoconfigure.OnLocalNodeCondition;
import dev.corrosion.spring.autoconfigure.TestIsolation;
import dev.corrosion.spring.autoconfigure.opening.EarlyDatabase;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Switches {@link NodePreinitializer} off for applications without a node, which must not load native libraries. Runs after
 * all properties have been read, and before the preinitializers start.
 */
final class PreinitializerSwitch implements EnvironmentPostProcessor, Ordered {

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        boolean hasNode = environment.getProperty("corrosion.enabled", Boolean.class, true)
                && !EarlyDatabase.isBuildTime()
                && !EarlyDatabase.isDryRun(Binder.get(environment)) // the derived key would be stored
                && TestIsolation.of(environment).isEmpty()
                && !OnLocalNodeCondition.usesAgent(environment);
        NodePreinitializer.prepareFor(hasNode ? environment : null);
    }
}
