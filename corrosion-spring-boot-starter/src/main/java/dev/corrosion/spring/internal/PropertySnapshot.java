package dev.corrosion.spring.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.bind.PlaceholdersResolver;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.env.RandomValuePropertySource;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;

/**
 * The values of an environment at one moment. Unlike the keys of Spring Cloud's events, the difference of two snapshots has the
 * properties whose placeholders refer to a changed one.
 */
public final class PropertySnapshot {

    /** The source is part of the value, since a list is taken as a whole from the first source that has an element. */
    private record Value(String source, String text) {}

    private final Map<ConfigurationPropertyName, Value> values = new HashMap<>();

    public PropertySnapshot(ConfigurableEnvironment environment) {
        List<PropertySource<?>> sources = stableSources(environment);
        PlaceholdersResolver placeholders = new PropertySourcesPlaceholdersResolver(sources);
        for (PropertySource<?> source : sources) {
            if (ConfigurationPropertySource.from(source) instanceof IterableConfigurationPropertySource names) {
                for (ConfigurationPropertyName name : names) {
                    values.computeIfAbsent(name, key -> new Value(source.getName(), text(names, key, placeholders)));
                }
            }
        }
    }

    /** Returns the sources without that of random values, which would differ each time. */
    public static List<PropertySource<?>> stableSources(ConfigurableEnvironment environment) {
        return environment.getPropertySources().stream()
                .filter(source -> !source.getName().equals(RandomValuePropertySource.RANDOM_PROPERTY_SOURCE_NAME)
                        && !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .toList();
    }

    private static String text(
            ConfigurationPropertySource source, ConfigurationPropertyName name, PlaceholdersResolver placeholders) {
        try {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            return property == null ? "" : String.valueOf(placeholders.resolvePlaceholders(property.getValue()));
        } catch (RuntimeException e) {
            return e.toString(); // such as a circular placeholder, which fails only where the property is used
        }
    }

    /** Returns the properties that were added, changed or removed, sorted. */
    public Set<ConfigurationPropertyName> changedSince(PropertySnapshot earlier) {
        return Stream.concat(values.keySet().stream(), earlier.values.keySet().stream())
                .filter(name -> !Objects.equals(values.get(name), earlier.values.get(name)))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns whether a property is the given one or below it. */
    public static boolean isWithin(ConfigurationPropertyName name, ConfigurationPropertyName parent) {
        return parent.equals(name) || parent.isAncestorOf(name);
    }
}
