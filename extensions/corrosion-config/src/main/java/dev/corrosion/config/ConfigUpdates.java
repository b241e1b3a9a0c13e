package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;

/** Gives a running application new rows completely or not at all: loads them aside, tries them on copies, and only then applies them. */
final class ConfigUpdates {

    /** What follows the change of the environment. */
    enum Events {
        /** All that follows a refresh, if a property has changed. */
        IF_CHANGED,
        /** All that follows a refresh. */
        ALL,
        /** The refresh scope keeps its beans. */
        ENVIRONMENT_ONLY
    }

    private static final Logger log = LoggerFactory.getLogger(ConfigUpdates.class);

    private final ApplicationReadyEvent ready;
    private final ConfigurableApplicationContext context;
    private final ConfigurationPropertiesRebinder rebinder;

    ConfigUpdates(ApplicationReadyEvent ready, ConfigurationPropertiesRebinder rebinder) {
        this.ready = ready;
        this.context = ready.getApplicationContext();
        this.rebinder = rebinder;
    }

    /**
     * Returns the keys that have changed.
     *
     * @param rows all rows by namespace
     * @throws Rejection if the application is as it was before
     * @throws RuntimeException likewise, if a source other than the table cannot be loaded
     */
    Set<String> apply(Map<String, List<Entry>> rows, Events events) {
        StagedChange change;
        try {
            change = RowsOfRefresh.during(rows, () -> new StagedChange(ready));
        } catch (RuntimeException e) {
            throw Rejection.find(e, MalformedDocumentException.class)
                    .<RuntimeException>map(
                            document -> new Rejection(List.of(document.key), String.valueOf(document.getMessage())))
                    .orElse(e);
        }
        ChangeCheck check = new ChangeCheck(context, change.environment, rebinder.getNeverRefreshable());
        check.run();
        change.commit();
        if (events == Events.IF_CHANGED
                && change.keys.isEmpty()
                && check.changed().isEmpty()) {
            return Set.of();
        }
        try {
            context.publishEvent(new EnvironmentChangeEvent(context, change.keys));
            if (events != Events.ENVIRONMENT_ONLY) {
                context.getBean(RefreshScope.class).refreshAll();
                check.createScopedBeans();
            }
        } catch (RuntimeException e) {
            undo(change);
            throw e instanceof Rejection ? e : Rejection.of(e, new TreeSet<>(change.keys), "");
        }
        return change.keys;
    }

    /** Takes each step whatever fails. What remains wrong shows in Spring Cloud's health indicator. */
    private void undo(StagedChange change) {
        change.undo();
        EnvironmentChangeEvent event = new EnvironmentChangeEvent(context, change.keys);
        if (!attempt(() -> context.publishEvent(event), change)) {
            attempt(() -> rebinder.onApplicationEvent(event), change); // a listener before it may have failed
        }
        attempt(context.getBean(RefreshScope.class)::refreshAll, change);
    }

    private static boolean attempt(Runnable step, StagedChange change) {
        try {
            step.run();
            return true;
        } catch (RuntimeException e) {
            log.error("Failed to restore the former configuration: {}", Rejection.of(e, change.keys, "").reason);
            return false;
        }
    }
}
