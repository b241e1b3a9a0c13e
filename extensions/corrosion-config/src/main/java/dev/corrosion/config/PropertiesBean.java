package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.objenesis.ObjenesisStd;
import org.springframework.util.ClassUtils;

/**
 * A {@code @ConfigurationProperties} bean that a change concerns.
 *
 * @param instance null if the bean has not been created, or is no singleton
 * @param isExcluded whether the bean must stay as it is. A pool of connections does not work after it was destroyed
 * @param keys those of its keys that have changed
 */
record PropertiesBean(
        String name,
        Class<?> type,
        @Nullable Object instance,
        boolean isImmutable,
        boolean isExcluded,
        Set<ConfigurationPropertyName> keys) {

    /** @param excluded names of beans and classes */
    static List<PropertiesBean> concernedBy(
            Set<ConfigurationPropertyName> changed, ConfigurableListableBeanFactory beans, Set<String> excluded) {
        List<PropertiesBean> found = new ArrayList<>();
        for (String name : beans.getBeanDefinitionNames()) {
            ConfigurationPropertyName prefix = prefix(name, beans);
            Set<ConfigurationPropertyName> keys = new TreeSet<>(changed);
            keys.removeIf(key -> prefix == null || !PropertySnapshot.isWithin(key, prefix));
            if (keys.isEmpty()) {
                continue;
            }
            Object instance = beans.getBean(BeanBinder.class).instance(name);
            Class<?> actual = instance == null ? beans.getType(name, false) : instance.getClass();
            if (actual != null) {
                Class<?> type = ClassUtils.getUserClass(actual);
                boolean isExcluded = DataSource.class.isAssignableFrom(type)
                        || excluded.contains(name)
                        || excluded.contains(type.getName());
                found.add(new PropertiesBean(name, type, instance, isImmutable(name, beans), isExcluded, keys));
            }
        }
        return found;
    }

    /** Returns null if Spring Boot does not bind the bean. Of a scoped bean, it binds the target and not the proxy. */
    private static @Nullable ConfigurationPropertyName prefix(String name, ConfigurableListableBeanFactory beans) {
        if (beans.getBeanDefinition(name).isAbstract()
                || beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
            return null;
        }
        ConfigurationProperties annotation = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
        return annotation == null ? null : ConfigurationPropertyName.ofIfValid(annotation.prefix());
    }

    /** Returns whether a bean gets its properties through its constructor. */
    static boolean isImmutable(String name, ConfigurableListableBeanFactory beans) {
        return beans.getMergedBeanDefinition(name).getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    /** A getter of a pool may open its connections. */
    static boolean isReadable(@Nullable Object instance) {
        return instance != null && !(instance instanceof DataSource);
    }

    boolean hasChangedKey(ConfigurationPropertyName property) {
        return keys.stream().anyMatch(key -> PropertySnapshot.isWithin(key, property));
    }

    /** An object whose constructor has not run is enough to convert the values of a bean that does not exist. */
    Optional<Object> instanceOrBlank() {
        if (instance != null && isReadable(instance)) {
            return Optional.of(instance);
        } else if ((Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type))
                && ClassUtils.hasConstructor(type)) {
            return Optional.of(BeanUtils.instantiateClass(type));
        }
        return Modifier.isAbstract(type.getModifiers())
                ? Stream.<Object>of(new HashMap<>(), new ArrayList<>(), new HashSet<>())
                        .filter(type::isInstance)
                        .findFirst()
                : Optional.of(new ObjenesisStd(false).newInstance(type));
    }
}
