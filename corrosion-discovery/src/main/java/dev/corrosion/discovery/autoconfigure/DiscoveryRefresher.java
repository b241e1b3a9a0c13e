package dev.corrosion.discovery.autoconfigure;

import dev.corrosion.spring.internal.ConfigurationCheck;
import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;

/** Publishes changed properties that describe this instance, and names the other properties of discovery that have changed. */
final class DiscoveryRefresher implements ApplicationListener<EnvironmentChangeEvent>, ConfigurationCheck {

    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("corrosion.discovery");

    /** The properties that {@link RegistrationFactory#refresh} applies. */
    private static final List<ConfigurationPropertyName> REFRESHABLE = Stream.of(
                    "tags", "metadata", "weight", "group", "version", "management.tags", "management.metadata")
            .map(PREFIX::append)
            .toList();

    private static final Logger log = LoggerFactory.getLogger(DiscoveryRefresher.class);

    private final ConfigurableEnvironment environment;
    private final ObjectProvider<RegistrationFactory> factory;
    private PropertySnapshot applied;

    DiscoveryRefresher(ConfigurableEnvironment environment, ObjectProvider<RegistrationFactory> factory) {
        this.environment = environment;
        this.factory = factory;
        this.applied = new PropertySnapshot(environment);
    }

    @Override
    public void check(ConfigurableEnvironment candidate) {
        if (!changed(new PropertySnapshot(candidate), new PropertySnapshot(environment))
                .isEmpty()) {
            factory.ifAvailable(registrations -> registrations.check(properties(candidate)));
        }
    }

    @Override
    public synchronized void onApplicationEvent(EnvironmentChangeEvent event) {
        PropertySnapshot now = new PropertySnapshot(environment);
        Set<ConfigurationPropertyName> changed = changed(now, applied);
        if (changed.removeIf(key -> REFRESHABLE.stream().anyMatch(name -> PropertySnapshot.isWithin(key, name)))) {
            factory.ifAvailable(registrations -> registrations.refresh(properties(environment)));
        }
        if (!changed.isEmpty()) {
            log.warn("Restart this application to apply {}", changed);
        }
        applied = now;
    }

    private static Set<ConfigurationPropertyName> changed(PropertySnapshot now, PropertySnapshot earlier) {
        Set<ConfigurationPropertyName> changed = now.changedSince(earlier);
        changed.removeIf(key -> !PREFIX.isAncestorOf(key));
        return changed;
    }

    private static CorrosionRegistrationProperties properties(ConfigurableEnvironment source) {
        return Binder.get(source).bindOrCreate(PREFIX.toString(), CorrosionRegistrationProperties.class);
    }
}
