package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanFactory;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesBeans;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Updates the {@code @ConfigurationProperties} singletons whose keys have changed. It replaces Spring Cloud's rebinder, which destroys
 * all of them at each change and resets them to their defaults before it binds.
 */
final class SelectiveRebinder extends ConfigurationPropertiesRebinder {

    private static final Logger log = LoggerFactory.getLogger(SelectiveRebinder.class);

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final BeanBinder binder;

    /** The values that the beans have. */
    private PropertySnapshot bound;

    /** Keys of an update that has failed, so that some beans have them and others do not. */
    private Set<ConfigurationPropertyName> unfinished = Set.of();

    /** Beans whose update has failed before their initialization ended. They are not destroyed a second time. */
    private final Set<String> destroyed = new HashSet<>();

    /** The keys that need a restart, with whether the bean has got a value that it may have kept. Their reader clears them. */
    final Map<ConfigurationPropertyName, Boolean> needRestart = new ConcurrentSkipListMap<>();

    SelectiveRebinder(ConfigurableApplicationContext context) {
        super(context.getBean(ConfigurationPropertiesBeans.class));
        setApplicationContext(context);
        this.context = context;
        this.beans = context.getBeanFactory();
        this.binder = context.getBean(BeanBinder.class);
        this.bound = new PropertySnapshot(context.getEnvironment());
    }

    @Override
    public void onApplicationEvent(EnvironmentChangeEvent event) {
        if (context.equals(event.getSource()) || event.getKeys().equals(event.getSource())) {
            update(event.getKeys());
        }
    }

    /** @param named further keys, which may be those of sources that cannot list them */
    synchronized void update(Set<String> named) {
        PropertySnapshot now = new PropertySnapshot(context.getEnvironment());
        Set<ConfigurationPropertyName> changed = now.changedSince(bound);
        changed.addAll(unfinished);
        named.forEach(key -> changed.add(ConfigurationPropertyName.adapt(key, '.')));
        bound = now;
        unfinished = changed;
        getErrors().clear();
        for (PropertiesBean bean : PropertiesBean.concernedBy(changed, beans, getNeverRefreshable())) {
            try {
                update(bean);
            } catch (Exception e) {
                getErrors().put(bean.name(), e);
                throw new BeanCreationException(bean.name(), "Failed to apply changed properties", e);
            }
        }
        unfinished = Set.of();
    }

    private void update(PropertiesBean bean) throws Exception {
        Object target = bean.instance();
        if (target == null || (bean.isImmutable() && bean.isExcluded())) {
            return; // The latter are Corrosion's own, whose prefixes overlap. Those of discovery report for themselves.
        } else if (bean.isImmutable() || bean.isExcluded()) {
            askForRestart(bean, bean.keys(), false);
            return;
        }
        Binding check = binder.check(bean, context.getEnvironment());
        if (!check.changed.isEmpty() || destroyed.contains(bean.name())) {
            if (destroyed.add(bean.name())) {
                beans.destroyBean(target);
            }
            askForRestart(bean, binder.apply(bean, check).inexact, true);
            initialize(target, bean.name());
            destroyed.remove(bean.name());
        }
    }

    private void askForRestart(PropertiesBean bean, Set<ConfigurationPropertyName> keys, boolean wasSet) {
        if (!keys.isEmpty()) {
            String reason = wasSet ? "may have kept a former value" : "cannot be changed";
            log.warn("Restart this application to apply {} to bean '{}', which {}", keys, bean.name(), reason);
            keys.forEach(key -> needRestart.merge(key, wasSet, Boolean::logicalOr));
        }
    }

    /** Initializes a bean as its factory does, but without binding, which would clear its lists before it fills them. */
    private void initialize(Object target, String name) throws Exception {
        Object bean = target;
        for (BeanPostProcessor processor : ((AbstractBeanFactory) beans).getBeanPostProcessors()) {
            if (!(processor instanceof ConfigurationPropertiesBindingPostProcessor)) {
                bean = Objects.requireNonNullElse(processor.postProcessBeforeInitialization(bean, name), bean);
            }
        }
        if (bean instanceof InitializingBean initializing) {
            initializing.afterPropertiesSet();
        }
        for (BeanPostProcessor processor : ((AbstractBeanFactory) beans).getBeanPostProcessors()) {
            bean = Objects.requireNonNullElse(processor.postProcessAfterInitialization(bean, name), bean);
        }
    }
}
