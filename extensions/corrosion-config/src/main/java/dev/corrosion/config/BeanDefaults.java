package dev.corrosion.config;

import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.PriorityOrdered;

/**
 * Remembers the value that each property of a {@code @ConfigurationProperties} singleton had before it was first bound. A deleted row
 * restores that value, so no second instance of the bean has to be created to learn it.
 */
final class BeanDefaults implements BeanPostProcessor, PriorityOrdered {

    private static final Logger log = LoggerFactory.getLogger(BeanDefaults.class);

    private final ConfigurableApplicationContext context;

    /** The singletons by name, before other post-processors have wrapped them. */
    private final Map<String, Object> instances = new ConcurrentHashMap<>();

    /** By bean or nested object, and by the key of the property. */
    private final Map<Object, Map<String, Optional<Object>>> values =
            Collections.synchronizedMap(new IdentityHashMap<>());

    BeanDefaults(ConfigurableApplicationContext context) {
        this.context = context;
    }

    /** Comes before Spring Boot's binder. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        ConfigurationPropertiesBean found = beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name).isSingleton()
                ? ConfigurationPropertiesBean.get(context, bean, name)
                : null;
        ConfigurationPropertyName prefix = found == null
                ? null
                : ConfigurationPropertyName.ofIfValid(found.getAnnotation().prefix());
        if (prefix != null) {
            instances.put(name, bean);
            if (Containers.isContainer(bean)) {
                content(bean);
            } else if (!PropertiesBean.isImmutable(name, beans) && !(bean instanceof DataSource)) {
                remember(bean, prefix, keysBelow(prefix));
            }
        }
        return bean;
    }

    private Set<ConfigurationPropertyName> keysBelow(ConfigurationPropertyName prefix) {
        Set<ConfigurationPropertyName> keys = new HashSet<>();
        for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
            if (source instanceof IterableConfigurationPropertySource names) {
                names.stream().filter(prefix::isAncestorOf).forEach(keys::add);
            }
        }
        return keys;
    }

    /** Other properties keep their defaults until a change sets them, so they are read only then. */
    private void remember(Object owner, ConfigurationPropertyName prefix, Set<ConfigurationPropertyName> keys) {
        if (!keys.isEmpty()) {
            BeanProperty.having(keys, owner.getClass(), prefix).forEach((name, property) -> {
                Object value = of(owner, property);
                if (value != null && mayBeNested(value)) {
                    remember(value, name, keys);
                }
            });
        }
    }

    /** Returns whether Spring Boot's binder would set properties of this value, instead of replacing the value. */
    static boolean mayBeNested(Object value) {
        Class<?> type = value.getClass();
        return !Containers.isContainer(value)
                && !type.isArray()
                && !type.isRecord()
                && !BeanUtils.isSimpleValueType(type);
    }

    /** Returns the singleton without its proxies and wrappers; null if it has not been created. */
    @Nullable Object instance(String name) {
        Object bound = instances.get(name);
        Object target = context.getBeanFactory().getSingleton(name);
        while (target != null && AopProxyUtils.getSingletonTarget(target) != null) {
            target = AopProxyUtils.getSingletonTarget(
                    target); // Spring Cloud's rebind(name) replaces the target of a proxy
        }
        return target == null || bound == null || bound.getClass() == target.getClass() ? target : bound;
    }

    /** Returns the default of a property. The caller may change a list or map. */
    @Nullable Object of(Object owner, BeanProperty property) {
        return remembered(owner, property.key, property.bindable().getType().toClass(), () -> property.read(owner));
    }

    /** Returns the default content of a bean that is itself a list or map. */
    @Nullable Object content(Object bean) {
        return remembered(bean, "", Object.class, () -> bean);
    }

    private @Nullable Object remembered(Object owner, String key, Class<?> type, Supplier<@Nullable Object> present) {
        Optional<Object> value = values.computeIfAbsent(owner, first -> new ConcurrentHashMap<>())
                .computeIfAbsent(key, first -> {
                    try {
                        return Optional.ofNullable(Containers.copy(present.get(), type));
                    } catch (RuntimeException e) {
                        log.debug("Taking null as the default of {}, since its getter fails without a value", key, e);
                        return Optional.empty();
                    }
                });
        return Containers.copy(value.orElse(null), type);
    }
}
