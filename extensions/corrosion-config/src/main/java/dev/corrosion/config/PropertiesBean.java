package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * A {@code @ConfigurationProperties} bean that a change concerns.
 *
 * @param genericType the declared type, which has the types of the entries of a map
 * @param instance null if the bean has not been created, or is no singleton
 * @param keys those of its keys that have changed
 */
record PropertiesBean(
        String name,
        Class<?> type,
        ResolvableType genericType,
        @Nullable Object instance,
        boolean isImmutable,
        ConfigurationProperties annotation,
        Set<ConfigurationPropertyName> keys) {

    static List<PropertiesBean> concernedBy(
            Set<ConfigurationPropertyName> changed, ConfigurableListableBeanFactory beans, BeanDefaults defaults) {
        List<PropertiesBean> found = new ArrayList<>();
        for (String name : beans.getBeanDefinitionNames()) {
            ConfigurationProperties annotation = annotation(name, beans);
            if (annotation == null) {
                continue;
            }
            ConfigurationPropertyName prefix = ConfigurationPropertyName.of(annotation.prefix());
            Set<ConfigurationPropertyName> keys = new TreeSet<>(changed);
            keys.removeIf(key -> !PropertySnapshot.isWithin(key, prefix));
            Object instance = defaults.instance(name);
            Class<?> type = instance == null ? beans.getType(name, false) : instance.getClass();
            if (keys.isEmpty() || type == null) {
                continue;
            }
            PropertiesBean bean = new PropertiesBean(
                    name,
                    ClassUtils.getUserClass(type),
                    beans.getMergedBeanDefinition(name).getResolvableType(),
                    instance,
                    isImmutable(name, beans),
                    annotation,
                    keys);
            if (bean.isImmutable
                    || bean.isContainer()
                    || !annotation.ignoreUnknownFields()
                    || !BeanProperty.having(keys, bean.type, prefix).isEmpty()) {
                found.add(bean);
            }
        }
        return found;
    }

    /** Returns null if Spring Boot does not bind the bean. Of a scoped bean, it binds the target and not the proxy. */
    private static @Nullable ConfigurationProperties annotation(String name, ConfigurableListableBeanFactory beans) {
        if (!beans.containsBeanDefinition(name)
                || beans.getBeanDefinition(name).isAbstract()
                || beans.containsBeanDefinition(ScopedProxyUtils.getTargetBeanName(name))) {
            return null;
        }
        ConfigurationProperties annotation = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
        return annotation != null && ConfigurationPropertyName.isValid(annotation.prefix()) ? annotation : null;
    }

    /** Returns whether a bean gets its properties through its constructor. */
    static boolean isImmutable(String name, ConfigurableListableBeanFactory beans) {
        return beans.getMergedBeanDefinition(name).getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    ConfigurationPropertyName prefix() {
        return ConfigurationPropertyName.of(annotation.prefix());
    }

    boolean isContainer() {
        return Map.class.isAssignableFrom(type) || Collection.class.isAssignableFrom(type);
    }

    /**
     * Returns whether the bean must stay as it is. A pool of connections does not work after it was destroyed.
     *
     * @param neverRefreshable names of beans and classes
     */
    boolean isExcluded(Set<String> neverRefreshable) {
        return DataSource.class.isAssignableFrom(type)
                || neverRefreshable.contains(name)
                || neverRefreshable.contains(type.getName());
    }
}
