package dev.corrosion.config;

import dev.corrosion.spring.internal.ConfigurationCheck;
import dev.corrosion.spring.internal.PropertySnapshot;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.logging.LogLevel;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Tries a change on copies of the beans that it concerns. */
final class ChangeCheck {

    private static final ConfigurationPropertyName LEVELS = ConfigurationPropertyName.of("logging.level");
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{([^${}:]+)");

    private final ConfigurableListableBeanFactory beans;
    private final ConfigurableEnvironment present;
    private final ConfigurableEnvironment candidate;
    private final Set<ConfigurationPropertyName> changed;

    /** The beans to copy, with the changed keys that reach them. */
    private final Map<String, Set<ConfigurationPropertyName>> concerned = new LinkedHashMap<>();

    /** Beans whose copies are only bound, since their initialization may open connections. */
    private final Set<String> excluded = new HashSet<>();

    private final List<String> scoped;

    ChangeCheck(
            ConfigurableApplicationContext context, ConfigurableEnvironment candidate, Set<String> neverRefreshable) {
        this.beans = context.getBeanFactory();
        this.present = context.getEnvironment();
        this.candidate = candidate;
        this.changed = new PropertySnapshot(candidate).changedSince(new PropertySnapshot(present));
        this.scoped = Stream.of(beans.getBeanDefinitionNames())
                .filter(name -> RefreshAutoConfiguration.REFRESH_SCOPE_NAME.equals(
                        beans.getBeanDefinition(name).getScope()))
                .toList();
        for (PropertiesBean bean : PropertiesBean.concernedBy(changed, beans)) {
            concerned.put(bean.name(), new TreeSet<>(bean.keys()));
            if (!scoped.contains(bean.name()) && bean.isExcluded(neverRefreshable)) {
                excluded.add(bean.name());
            }
        }
        scoped.forEach(name -> add(name, injectedKeys(name)));
        for (boolean grown = true; grown; ) {
            grown = false;
            for (String name : scoped) {
                grown |= add(name, keysOfDependencies(name));
            }
        }
    }

    Set<ConfigurationPropertyName> changed() {
        return changed;
    }

    /** @throws Rejection if something fails with the change, and does not fail in the same way without it */
    void run() {
        for (ConfigurationPropertyName key : changed) {
            if (LEVELS.isAncestorOf(key)) {
                require(environment -> Binder.get(environment).bind(key, Bindable.of(LogLevel.class)), Set.of(key), "");
            }
        }
        beans.getBeanProvider(ConfigurationCheck.class).forEach(check -> require(check::check, changed, ""));
        concerned.forEach((name, keys) -> require(environment -> copy(name, environment), keys, inBean(name)));
    }

    /**
     * Creates the concerned beans of the refresh scope after the change, which finds what their copies could not show.
     *
     * @throws Rejection if one fails
     */
    void createScopedBeans() {
        concerned.forEach((name, keys) -> {
            try {
                if (scoped.contains(name) && !beans.getBeanDefinition(name).isLazyInit()) {
                    beans.getBean(name);
                }
            } catch (RuntimeException e) {
                throw Rejection.of(e, keys, inBean(name));
            }
        });
    }

    /** Of the names that Spring Boot makes of a prefix and a class, the simple name of the class is enough. */
    private static String inBean(String name) {
        return " (bean '" + BeanCopies.visibleName(name).replaceFirst(".*-.*[.$]", "") + "')";
    }

    /** A copy may fail only because it is the second instance, for example if it opens a port. That says nothing about the change. */
    private void require(Consumer<ConfigurableEnvironment> step, Set<ConfigurationPropertyName> keys, String where) {
        failure(step, candidate).ifPresent(failure -> {
            if (failure(step, present)
                    .filter(other -> origin(other).equals(origin(failure)))
                    .isEmpty()) {
                throw Rejection.of(failure, keys, where);
            }
        });
    }

    private static Optional<RuntimeException> failure(
            Consumer<ConfigurableEnvironment> step, ConfigurableEnvironment environment) {
        try {
            step.accept(environment);
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(e);
        }
    }

    private static List<Object> origin(Throwable failure) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        return List.of(root.getClass(), Stream.of(root.getStackTrace()).limit(1).toList());
    }

    private void copy(String name, ConfigurableEnvironment environment) {
        try (BeanCopies copies = new BeanCopies(beans, environment)) {
            concerned.keySet().stream()
                    .filter(other -> other.equals(name) || !excluded.contains(other))
                    .forEach(other -> copies.add(other, !excluded.contains(other)));
            copies.get(name);
        }
    }

    private boolean add(String name, Set<ConfigurationPropertyName> keys) {
        return !keys.isEmpty()
                && concerned.computeIfAbsent(name, added -> new TreeSet<>()).addAll(keys);
    }

    /** A bean that gets the environment may read any key. */
    private Set<ConfigurationPropertyName> keysOfDependencies(String name) {
        List<String> dependencies = List.of(beans.getDependenciesForBean(name));
        if (dependencies.contains(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME)) {
            return changed;
        }
        Set<ConfigurationPropertyName> keys = new TreeSet<>();
        concerned.forEach((other, its) -> {
            if (dependencies.contains(BeanCopies.visibleName(other))) {
                keys.addAll(its);
            }
        });
        return keys;
    }

    /** Returns the changed keys that {@code @Value} annotations of a bean name. */
    private Set<ConfigurationPropertyName> injectedKeys(String name) {
        List<AnnotatedElement> members = new ArrayList<>();
        if (beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                && definition.getResolvedFactoryMethod() != null) {
            members.add(definition.getResolvedFactoryMethod());
        }
        Class<?> type = beans.getType(name, false);
        if (type != null) {
            members.addAll(List.of(ClassUtils.getUserClass(type).getDeclaredConstructors()));
            ReflectionUtils.doWithFields(type, members::add);
            ReflectionUtils.doWithMethods(type, members::add);
        }
        Set<ConfigurationPropertyName> keys = new TreeSet<>();
        members.stream()
                .flatMap(member -> member instanceof Executable executable
                        ? Stream.concat(Stream.of(member), Stream.of(executable.getParameters()))
                        : Stream.of(member))
                .map(member -> AnnotatedElementUtils.getMergedAnnotation(member, Value.class))
                .filter(Objects::nonNull)
                .flatMap(value -> PLACEHOLDER.matcher(value.value()).results())
                .map(placeholder -> ConfigurationPropertyName.adapt(placeholder.group(1), '.'))
                .filter(changed::contains)
                .forEach(keys::add);
        return keys;
    }
}
