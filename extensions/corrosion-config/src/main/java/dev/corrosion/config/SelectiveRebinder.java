package dev.corrosion.config;

import dev.corrosion.spring.internal.PropertySnapshot;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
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
    private final BeanDefaults defaults;

    /** The values that the beans have. */
    private PropertySnapshot bound;

    /** Keys of an update that has failed, so that some beans have them and others do not. */
    private Set<ConfigurationPropertyName> unfinished = Set.of();

    /** Beans whose update has failed before their initialization ended. They are not destroyed a second time. */
    private final Set<String> destroyed = new HashSet<>();

    SelectiveRebinder(ConfigurableApplicationContext context) {
        super(context.getBean(ConfigurationPropertiesBeans.class));
        setApplicationContext(context);
        this.context = context;
        this.beans = context.getBeanFactory();
        this.defaults = context.getBean(BeanDefaults.class);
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
        for (PropertiesBean bean : PropertiesBean.concernedBy(changed, beans, defaults)) {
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
        boolean isExcluded = bean.isExcluded(getNeverRefreshable());
        if (target == null || (bean.isImmutable() && isExcluded)) {
            return; // The latter are Corrosion's own, whose prefixes overlap. Those of discovery report for themselves.
        } else if (bean.isImmutable() || isExcluded) {
            log.warn(
                    "Restart this application to apply {} to bean '{}', which cannot be changed",
                    bean.keys(),
                    bean.name());
            return;
        }
        BeanUpdate update =
                new BeanUpdate(bean, target, new BeanBinder(context, context.getEnvironment(), bean), defaults);
        if (destroyed.add(bean.name())) {
            beans.destroyBean(target);
        }
        update.apply(target);
        initialize(target, bean.name());
        destroyed.remove(bean.name());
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
