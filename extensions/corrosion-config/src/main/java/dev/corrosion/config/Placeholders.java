package dev.corrosion.config;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.core.env.PropertySource;
import org.springframework.util.PropertyPlaceholderHelper;
import org.springframework.util.PropertyPlaceholderHelper.PlaceholderResolver;

/** Resolves placeholders as Spring Boot does, for callers that must know which keys and sources a text uses. */
final class Placeholders {

    private static final PropertyPlaceholderHelper HELPER = new PropertyPlaceholderHelper("${", "}", ":", '\\', true);

    private Placeholders() {}

    /** @throws PlaceholderResolutionException if a placeholder is circular. An unknown one stays as it is */
    static String replace(String text, PlaceholderResolver values) {
        return HELPER.replacePlaceholders(text, values);
    }

    /** Returns the unresolved value. A key in canonical form matches any spelling, and any other key only its own. */
    static @Nullable String valueIn(ConfigurationPropertySource source, String key) {
        ConfigurationPropertyName name = ConfigurationPropertyName.ofIfValid(key);
        ConfigurationProperty property = name == null ? null : source.getConfigurationProperty(name);
        if (property != null) {
            return property.getValue().toString();
        }
        return source.getUnderlyingSource() instanceof PropertySource<?> exact
                ? Objects.toString(exact.getProperty(key), null)
                : null;
    }
}
