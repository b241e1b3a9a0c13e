package dev.corrosion.config;

import dev.corrosion.config.ConfigTable.Entry;
import dev.corrosion.spring.internal.ConfigurationCheck;
import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.scope.refresh.RefreshScopeRefreshedEvent;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Gives a running application new rows completely or not at all. It first checks what can be checked without effects. It then applies
 * the change, and restores the former values if a bean, a listener or a route fails.
 */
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
    private final ScopedBeans scoped;

    ConfigUpdates(ApplicationReadyEvent ready, ConfigurationPropertiesRebinder rebinder) {
        this.ready = ready;
        this.context = ready.getApplicationContext();
        this.rebinder = rebinder;
        this.scoped = context.getBean(RefreshPostProcessor.class).scopedBeans;
    }

    /**
     * Returns the keys that have changed.
     *
     * @param rows all rows by namespace
     * @throws Rejection if the application has its former values
     * @throws RuntimeException likewise, if a source other than the table cannot be loaded
     */
    Set<String> apply(Map<String, List<Entry>> rows, Events events) {
        StagedChange change = RowsOfRefresh.during(rows, () -> new StagedChange(ready));
        Set<ConfigurationPropertyName> changed =
                new PropertySnapshot(change.environment).changedSince(new PropertySnapshot(context.getEnvironment()));
        check(change.environment, changed);
        if (events == Events.IF_CHANGED && change.keys.isEmpty() && changed.isEmpty()) {
            change.commit();
            return Set.of();
        }
        Runnable routeCheck = GatewayRoutes.checkFor(context, changed);
        boolean withScope = events != Events.ENVIRONMENT_ONLY;
        scoped.pauseCalls(existing -> {
            try {
                change.commit();
                context.publishEvent(new EnvironmentChangeEvent(context, change.keys));
                routeCheck.run();
                if (withScope) {
                    scoped.recreate(existing, changed);
                    context.publishEvent(new RefreshScopeRefreshedEvent());
                }
            } catch (RuntimeException | Error e) {
                Rejection rejection = Rejection.of(e, changed.isEmpty() ? change.keys : changed, "");
                undo(change, existing, changed);
                throw rejection;
            }
        });
        return change.keys;
    }

    private void check(ConfigurableEnvironment candidate, Set<ConfigurationPropertyName> changed) {
        RowValues.check(candidate);
        require(() -> LogLevels.check(candidate), changed, "");
        context.getBeanProvider(ConfigurationCheck.class)
                .forEach(check -> require(() -> check.check(candidate), changed, ""));
        BeanBinder binder = context.getBean(BeanBinder.class);
        for (PropertiesBean bean :
                PropertiesBean.concernedBy(changed, context.getBeanFactory(), rebinder.getNeverRefreshable())) {
            require(() -> binder.check(bean, candidate), bean.keys(), Rejection.inBean(bean.name()));
        }
    }

    private static void require(Runnable step, Set<ConfigurationPropertyName> keys, String where) {
        try {
            step.run();
        } catch (RuntimeException e) {
            throw Rejection.of(e, keys, where);
        }
    }

    /**
     * Takes each step whatever fails. What remains wrong shows in Spring Cloud's health indicator.
     *
     * @throws Rejection that is temporary, if a bean fails with the former values too, so that the change may not be the cause
     */
    private void undo(StagedChange change, Set<String> existing, Set<ConfigurationPropertyName> changed) {
        change.undo();
        EnvironmentChangeEvent event = new EnvironmentChangeEvent(context, change.keys);
        if (!attempt(() -> context.publishEvent(event), change)) {
            // A listener before these may have failed.
            attempt(() -> rebinder.onApplicationEvent(event), change);
            context.getBeanProvider(LoggingRebinder.class).ifUnique(levels -> levels.onApplicationEvent(event));
        }
        try {
            scoped.recreate(existing, changed);
        } catch (Rejection e) {
            throw e.temporary(" also with the former values");
        } finally {
            attempt(() -> context.publishEvent(new RefreshScopeRefreshedEvent()), change);
        }
    }

    private static boolean attempt(Runnable step, StagedChange change) {
        try {
            step.run();
            return true;
        } catch (RuntimeException | Error e) {
            log.error("Failed to restore the former configuration: {}", Rejection.of(e, change.keys, "").reason);
            return false;
        }
    }
}
