package dev.corrosion.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.cli.TestAgent;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.bootstrap.DefaultBootstrapContext;
import org.springframework.boot.context.config.ConfigDataEnvironmentPostProcessor;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.io.DefaultResourceLoader;

/** Environments that Spring Boot builds from files, as a Config Server lets it, and from the table. */
final class ConfigEnvironments {

    private ConfigEnvironments() {}

    record Route(@Nullable String id, @Nullable List<String> tags) {}

    record Bound(
            @Nullable String maxSize,
            @Nullable List<String> admins,
            @Nullable List<Route> routes,
            @Nullable Map<String, String> labels,
            @Nullable Map<Integer, String> pages,
            @Nullable Map<String, List<String>> groups) {}

    static TestAgent.Result config(TestAgent agent, Object... arguments) {
        return TestAgent.runWithoutAgent(
                Stream.of(new Object[] {"config"}, arguments, new Object[] {"--agent=" + agent.address()})
                        .flatMap(Arrays::stream)
                        .map(String::valueOf)
                        .toArray(String[]::new));
    }

    static ConfigurableEnvironment ofTable(TestAgent agent, String application, String profiles) {
        return load(Map.of(
                "spring.config.location",
                "optional:classpath:/none.properties",
                "spring.config.import",
                "corrosion:",
                "spring.application.name",
                application,
                "spring.profiles.active",
                profiles,
                "corrosion.node.data-directory",
                String.valueOf(agent.database.getParent())));
    }

    static void assertSame(TestAgent agent, Path folder, String application, String profiles, String description) {
        ConfigurableEnvironment files = load(Map.of(
                "spring.config.location",
                folder + "/",
                "spring.config.name",
                "application," + application,
                "spring.profiles.active",
                profiles));
        ConfigurableEnvironment table = ofTable(agent, application, profiles);
        String what = application + " with profiles '" + profiles + "' " + description;
        assertThat(values(table)).as(what).isEqualTo(values(files));
        assertThat(bound(table)).as(what).isEqualTo(bound(files));
    }

    static Bound bound(ConfigurableEnvironment environment) {
        return Binder.get(environment).bindOrCreate("bound", Bound.class);
    }

    /** Leaves out what is compared in its bound form: files keep the elements of replaced lists, which nothing binds. */
    private static Map<String, String> values(ConfigurableEnvironment environment) {
        Map<String, String> values = new TreeMap<>();
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (source instanceof EnumerablePropertySource<?> keys
                    && source.getName().matches("(Config resource|corrosion:).*")) {
                Arrays.stream(keys.getPropertyNames())
                        .filter(key -> !key.startsWith("bound.") && !key.startsWith("spring.config.activate."))
                        .forEach(key -> values.put(key, String.valueOf(environment.getProperty(key))));
            }
        }
        return values;
    }

    private static ConfigurableEnvironment load(Map<String, Object> arguments) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("arguments", arguments));
        DefaultBootstrapContext bootstrap = new DefaultBootstrapContext();
        ConfigDataEnvironmentPostProcessor.applyTo(environment, new DefaultResourceLoader(), bootstrap);
        GenericApplicationContext context = new GenericApplicationContext();
        context.setEnvironment(environment);
        bootstrap.close(context);
        ConfigurationPropertySources.attach(environment);
        return environment;
    }
}
