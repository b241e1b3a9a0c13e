package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import javax.sql.DataSource;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.util.ClassUtils;

/**
 * A {@code @ConfigurationProperties} bean that a change concerns. It need not have been created.
 *
 * @param keys those of its keys that have changed
 */
record PropertiesBean(
        String name,
        Class<?> type,
        boolean isImmutable,
        ConfigurationPropertyName prefix,
        Set<ConfigurationPropertyName> keys) {

    static List<PropertiesBean> concernedBy(
            Set<ConfigurationPropertyName> changed, ConfigurableListableBeanFactory beans) {
        List<PropertiesBean> found = new ArrayList<>();
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            if (!beans.containsBeanDefinition(name) || beans.containsBeanDefinition("scopedTarget." + name)) {
                continue;
            }
            ConfigurationProperties annotation = beans.findAnnotationOnBean(name, ConfigurationProperties.class, false);
            if (annotation == null || !ConfigurationPropertyName.isValid(annotation.prefix())) {
                continue;
            }
            ConfigurationPropertyName prefix = ConfigurationPropertyName.of(annotation.prefix());
            Set<ConfigurationPropertyName> keys = new TreeSet<>(changed);
            keys.removeIf(key -> !PropertySnapshot.isWithin(key, prefix));
            Object instance = beans.getSingleton(name);
            Class<?> type = instance == null ? beans.getType(name, false) : AopProxyUtils.ultimateTargetClass(instance);
            if (keys.isEmpty() || type == null) {
                continue;
            }
            BeanDefinition definition = beans.getMergedBeanDefinition(name);
            if (!BeanCopies.isImmutable(definition) && annotation.ignoreUnknownFields() && hasKnownProperties(type)) {
                Set<ConfigurationPropertyName> properties =
                        BeanProperty.having(keys, type, prefix).keySet();
                keys.removeIf(key -> properties.stream().noneMatch(one -> PropertySnapshot.isWithin(key, one)));
            }
            if (!keys.isEmpty()) {
                found.add(new PropertiesBean(
                        name, ClassUtils.getUserClass(type), BeanCopies.isImmutable(definition), prefix, keys));
            }
        }
        return found;
    }

    private static boolean hasKnownProperties(Class<?> type) {
        return !type.isInterface()
                && !Map.class.isAssignableFrom(type)
                && !Collection.class.isAssignableFrom(type)
                && !DataSource.class.isAssignableFrom(type); // may be a wrapper
    }

    /**
     * Returns whether the bean must stay as it is. A pool of connections does not work after it was destroyed, whatever wraps it.
     *
     * @param neverRefreshable names of beans and classes
     */
    boolean isExcluded(Set<String> neverRefreshable) {
        return DataSource.class.isAssignableFrom(type)
                || neverRefreshable.contains(name)
                || neverRefreshable.contains(type.getName());
    }
}
