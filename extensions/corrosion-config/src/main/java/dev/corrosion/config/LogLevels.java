package dev.corrosion.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.logging.LoggingRebinder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Gives loggers the levels that a start would give them. It replaces Spring Cloud's rebinder, which knows no groups such as {@code web},
 * and leaves a logger at its last level when the property is removed.
 */
final class LogLevels extends LoggingRebinder {

    private static final Bindable<Map<String, List<String>>> GROUPS = Bindable.of(ResolvableType.forClassWithGenerics(
            Map.class,
            ResolvableType.forClass(String.class),
            ResolvableType.forClassWithGenerics(List.class, String.class)));

    private final ConfigurableEnvironment environment;
    private final LoggingSystem system;

    /** The groups that Spring Boot has without any property. */
    private final Map<String, List<String>> builtInGroups = new HashMap<>();

    /** The levels that loggers had before a change set them. Those from before the start are not known. */
    private final Map<String, Optional<LogLevel>> former = new HashMap<>();

    /** The levels from properties that the loggers have. */
    private Map<String, LogLevel> applied;

    LogLevels(ConfigurableApplicationContext context) {
        environment = context.getEnvironment();
        system = context.getBeanProvider(LoggingSystem.class)
                .getIfUnique(() -> LoggingSystem.get(LoggingSystem.class.getClassLoader()));
        context.getBeanProvider(LoggerGroups.class)
                .ifUnique(groups -> groups.forEach(group -> builtInGroups.put(group.getName(), group.getMembers())));
        builtInGroups.keySet().removeAll(groups(environment).keySet());
        applied = levelsOfLoggers();
    }

    /** @throws BindException if a level is unknown */
    static void check(Environment candidate) {
        levels(candidate);
    }

    @Override
    public synchronized void onApplicationEvent(EnvironmentChangeEvent event) {
        Map<String, LogLevel> levels = levelsOfLoggers();
        for (String logger : applied.keySet()) {
            if (!levels.containsKey(logger)) {
                Optional<LogLevel> level = Objects.requireNonNullElse(former.remove(logger), Optional.empty());
                set(logger, level.orElse(logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? LogLevel.INFO : null));
            }
        }
        levels.forEach((logger, level) -> {
            if (!applied.containsKey(logger)) {
                former.put(
                        logger,
                        Optional.ofNullable(system.getLoggerConfiguration(logger))
                                .map(LoggerConfiguration::getConfiguredLevel));
            }
            if (applied.get(logger) != level) {
                set(logger, level);
            }
        });
        applied = levels;
    }

    private void set(String logger, @Nullable LogLevel level) {
        system.setLogLevel(logger.equals(LoggingSystem.ROOT_LOGGER_NAME) ? null : logger, level);
    }

    private Map<String, LogLevel> levelsOfLoggers() {
        Map<String, List<String>> groups = new HashMap<>(builtInGroups);
        groups.putAll(groups(environment));
        Map<String, LogLevel> levels = new HashMap<>();
        levels(environment).forEach((name, level) -> {
            List<String> members = groups.getOrDefault(name, List.of());
            for (String logger : members.isEmpty() ? List.of(name) : members) {
                levels.put(logger.equalsIgnoreCase("root") ? LoggingSystem.ROOT_LOGGER_NAME : logger, level);
            }
        });
        return levels;
    }

    private static Map<String, LogLevel> levels(Environment environment) {
        return Binder.get(environment)
                .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
                .orElseGet(Map::of);
    }

    private static Map<String, List<String>> groups(Environment environment) {
        return Binder.get(environment).bind("logging.group", GROUPS).orElseGet(Map::of);
    }
}
