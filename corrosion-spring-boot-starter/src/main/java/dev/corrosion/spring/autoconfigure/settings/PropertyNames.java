package dev.corrosion.spring.autoconfigure.settings;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/** Logs warnings for unknown properties below {@code corrosion.}, which Spring Boot ignores silently. */
public final class PropertyNames {

    private static final Logger log = LoggerFactory.getLogger(PropertyNames.class);

    /** Modules by the prefix of their properties, which are unknown if the module is not on the class path. */
    private static final Map<String, String> MODULES = Map.of(
            "corrosion.http", "corrosion-http",
            "corrosion.discovery", "corrosion-discovery",
            "corrosion.config", "corrosion-config");

    /** Prefix of the properties of tests, not all of which have metadata. */
    private static final ConfigurationPropertyName OF_TESTS = ConfigurationPropertyName.of("corrosion.test");

    /** Environment variables that Kubernetes defines for a service whose name begins with "corrosion". */
    private static final Pattern OF_SERVICE =
            Pattern.compile(".*\\.(service\\.(host|port(\\..+)?)|port\\.\\d+\\.(tcp|udp|sctp)(\\..+)?)");

    private PropertyNames() {}

    public static void warnOfUnknown(Environment environment) {
        try {
            unknown(environment, KnownProperties.read(PropertyNames.class.getClassLoader()))
                    .forEach(log::warn);
        } catch (IOException | RuntimeException e) {
            log.debug("Failed to check for unknown properties", e);
        }
    }

    static List<String> unknown(Environment environment, KnownProperties known) {
        List<String> warnings = new ArrayList<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
            if (source instanceof IterableConfigurationPropertySource names) {
                boolean variables = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
                names.stream()
                        .filter(name -> KnownProperties.ROOT.isAncestorOf(name)
                                && !OF_TESTS.isAncestorOf(name)
                                && !known.contains(name)
                                && !isUserOfPostgres(name, known))
                        .distinct()
                        .flatMap(name -> (variables ? ofVariable(name, known) : of(name, known)).stream())
                        .forEach(warning -> warnings.add(warning + " (in " + describe(source) + ")"));
            }
        }
        return warnings;
    }

    /** The PostgreSQL port reads the tokens of the HTTP API, also without that module. */
    private static boolean isUserOfPostgres(ConfigurationPropertyName name, KnownProperties known) {
        return ConfigurationPropertyName.of("corrosion.http.tokens").isAncestorOf(name)
                && known.hasAnyBelow(ConfigurationPropertyName.of("corrosion.postgres"));
    }

    /** Returns the name of a property source, without any values. */
    private static String describe(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof PropertySource<?> properties
                ? properties.getName()
                : "environment";
    }

    private static Optional<String> of(ConfigurationPropertyName name, KnownProperties known) {
        Optional<String> module = MODULES.entrySet().stream()
                .filter(entry -> ConfigurationPropertyName.of(entry.getKey()).isAncestorOf(name)
                        && !known.hasAnyBelow(ConfigurationPropertyName.of(entry.getKey())))
                .map(Map.Entry::getValue)
                .findFirst();
        String reason = module.map(missing -> " because the module " + missing + " is not on the class path")
                .or(() -> known.nearest(name).map(nearest -> "; did you mean " + nearest + "?"))
                .orElse(" because it does not exist");
        return Optional.of("Property " + name + " has no effect" + reason);
    }

    /**
     * Other software may use environment variables with the same prefix, so only names similar to a known property are
     * reported.
     */
    private static Optional<String> ofVariable(ConfigurationPropertyName name, KnownProperties known) {
        return known.spelledLike(name).isPresent()
                        || OF_SERVICE.matcher(name.toString()).matches()
                ? Optional.empty()
                : known.nearest(name)
                        .map(nearest ->
                                "Environment variable for " + name + " has no effect; did you mean " + nearest + "?");
    }
}
