package dev.corrosion.config;

import dev.corrosion.CorrosionException;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.env.OriginTrackedMapPropertySource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.Profiles;
import org.springframework.core.env.StandardEnvironment;

/**
 * Decides which documents and keys of the table apply. It evaluates the keys that steer Spring Boot's loading of files, since Spring Boot
 * would apply them to a whole import.
 */
final class Activation {

    private static final ConfigurationPropertyName CONDITIONS = ConfigurationPropertyName.of("spring.config.activate");
    private static final List<ConfigurationPropertyName> READ_EARLIER = Stream.of(
                    "spring.profiles.active",
                    "spring.profiles.include",
                    "spring.profiles.default",
                    "spring.profiles.group",
                    "spring.config.import")
            .map(ConfigurationPropertyName::of)
            .toList();

    private final List<String> profiles;
    private final Binder application;
    private final NodeProperties node;
    private final Log log;

    /** @param application binds the properties that the application has without the table */
    Activation(List<String> profiles, Binder application, Log log) {
        this.profiles = profiles;
        this.application = application;
        this.node = NodeProperties.of(application);
        this.log = log;
    }

    /** Returns whether the conditions of a document hold. */
    boolean applies(MapPropertySource document) {
        Binder binder = new Binder(ConfigurationPropertySources.from(document));
        if (binder.bind("spring.profiles", String[].class).isBound()) {
            throw new CorrosionException(
                    "Spring Boot has replaced spring.profiles by spring.config.activate.on-profile");
        }
        String[] expressions =
                binder.bind(CONDITIONS + ".on-profile", String[].class).orElseGet(() -> new String[0]);
        if (Arrays.stream(expressions).anyMatch(expression -> expression.contains("${"))) {
            throw new CorrosionException("on-profile cannot have a placeholder in the table; name the profile");
        }
        CloudPlatform wanted = binder.bind(CONDITIONS + ".on-cloud-platform", CloudPlatform.class)
                .orElse(null);
        return (wanted == null || wanted == platform())
                && (expressions.length == 0 || Profiles.of(expressions).matches(profiles::contains));
    }

    private CloudPlatform platform() {
        return application
                .bind("spring.main.cloud-platform", CloudPlatform.class)
                .orElseGet(() -> Objects.requireNonNullElse(
                        CloudPlatform.getActive(new StandardEnvironment()), CloudPlatform.NONE));
    }

    /** Removes the conditions and the properties of the node, and warns of keys that have no effect. */
    MapPropertySource usable(MapPropertySource source, boolean isDocument) {
        Map<String, Object> values = new LinkedHashMap<>(source.getSource());
        source.getSource().forEach((key, value) -> {
            ConfigurationPropertyName name = ConfigurationPropertyName.adapt(key, '.');
            if (CONDITIONS.isAncestorOf(name)) {
                values.remove(key);
                if (!isDocument) {
                    log.warn("Ignoring the row " + key + " of " + source.getName()
                            + ": the other rows apply regardless of it."
                            + " Delete it and use the column profile, or import its file again");
                }
            } else if (node.contains(name)) {
                values.remove(key);
                log.warn("Ignoring " + key + " of " + source.getName()
                        + ": table config cannot set the properties that open,"
                        + " secure or connect the node, nor their placeholders. Move it to the application's own file");
            } else if (READ_EARLIER.stream().anyMatch(early -> early.equals(name) || early.isAncestorOf(name))) {
                log.warn(key + " of " + source.getName()
                        + " has no effect in table config; move it to the application's own file");
            }
        });
        return new OriginTrackedMapPropertySource(source.getName(), values);
    }
}
