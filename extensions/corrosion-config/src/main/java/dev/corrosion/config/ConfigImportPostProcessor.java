package dev.corrosion.config;

import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/** Reads the rows of each {@link ConfigImport} when all other config data has been loaded. */
@Order(ConfigDataEnvironmentPostProcessor.ORDER + 1)
final class ConfigImportPostProcessor implements EnvironmentPostProcessor {

    @Override
    public void postProcessEnvironment(ConfigurableEnvironment environment, SpringApplication application) {
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof ImportedSource imported) {
                imported.fill(Binder.get(environment));
            }
        }
    }
}
