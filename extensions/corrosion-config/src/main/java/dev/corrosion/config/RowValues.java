package dev.corrosion.config;

import java.util.Collection;
import java.util.List;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.EnumerablePropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;

/** Refuses values from the table that would copy a secret of the node, or that Spring would run as an expression. */
final class RowValues {

    /** Some libraries resolve placeholders in a value that Spring has resolved already. */
    private static final int RESOLUTIONS = 4;

    private RowValues() {}

    static boolean allowsExpressions(Environment environment) {
        return Binder.get(environment)
                .bindOrCreate("corrosion.config", CorrosionConfigProperties.class)
                .allowExpressions();
    }

    /**
     * Examines what the values resolve to, because a secret has many names: an environment variable, or the whole command line.
     *
     * @throws Rejection if a value is refused
     */
    static void check(ConfigurableEnvironment environment) {
        NodeProperties node = new NodeProperties(ConfigurationPropertySources.from(environment.getPropertySources()));
        boolean allowsExpressions = allowsExpressions(environment);
        for (PropertySource<?> source : environment.getPropertySources()) {
            if (ImportedSource.isFromTable(source) && source instanceof EnumerablePropertySource<?> rows) {
                for (String key : rows.getPropertyNames()) {
                    String value = String.valueOf(rows.getProperty(key));
                    String text = value;
                    for (int i = 0; i < RESOLUTIONS; i++) {
                        text = resolve(text, environment);
                        if (node.revealsSecret(value, text)) {
                            throw new Rejection(
                                    List.of(key), "a placeholder in the value refers to a secret of Corrosion");
                        } else if (!allowsExpressions && text.contains("#{")) {
                            throw expression(List.of(key));
                        }
                    }
                }
            }
        }
    }

    static Rejection expression(Collection<String> keys) {
        return new Rejection(
                keys,
                "Spring would run the value as part of an expression #{...}, which needs"
                        + " corrosion.config.allow-expressions=true in the application's own file");
    }

    private static String resolve(String text, Environment environment) {
        try {
            return environment.resolvePlaceholders(text);
        } catch (RuntimeException e) {
            return text; // such as a circular placeholder, which fails where the value is used
        }
    }
}
