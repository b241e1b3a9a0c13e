package dev.corrosion.config;

import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.context.support.PropertySourcesPlaceholderConfigurer;
import org.springframework.core.PriorityOrdered;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.core.env.PropertySource;

/** Adds a {@link Binding} to the handlers of Spring Boot's own binder, when a singleton is created and at each change. */
final class BeanBinder implements BeanPostProcessor, PriorityOrdered {

    /** @param instance the singleton before other post-processors have wrapped it */
    private record Bound(Object instance, NavigableMap<ConfigurationPropertyName, BoundProperty> properties) {}

    private static final String STAGED = "corrosionStagedBean";

    @SuppressWarnings("ThreadLocalUsage") // the advisor of a parent context must not take the binding
    private final ThreadLocal<Binding> upcoming = new ThreadLocal<>();

    private final Map<String, Bound> singletons = new ConcurrentHashMap<>();
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;

    BeanBinder(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
        // A singleton without a definition comes after all other advisors, so its handler is the outermost.
        beans.registerSingleton("corrosionBindAdvisor", (ConfigurationPropertiesBindHandlerAdvisor) this::advise);
    }

    private BindHandler advise(BindHandler handler) {
        Binding binding = upcoming.get();
        upcoming.remove();
        if (binding == null) {
            return handler;
        }
        binding.next = handler;
        return binding;
    }

    /** Comes directly before Spring Boot's binder. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        // Spring Cloud's rebind(name) gives a proxy a new target, which it creates under the name of its class.
        boolean isUpdatable = beans.containsBeanDefinition(name)
                ? beans.isCurrentlyInCreation(name)
                        && beans.getMergedBeanDefinition(name).isSingleton()
                        && !PropertiesBean.isImmutable(name, beans)
                : name.equals(bean.getClass().getName());
        if (isUpdatable && ConfigurationPropertiesBean.get(context, bean, name) != null) {
            Bound bound = new Bound(bean, new TreeMap<>());
            singletons.put(name, bound);
            if (PropertiesBean.isReadable(bean)) {
                upcoming.set(new Binding(Binding.Mode.START, bound.properties(), key -> true));
            }
        }
        return bean;
    }

    /** Returns the singleton without its proxies and wrappers; null if it has not been created. */
    @Nullable Object instance(String name) {
        Bound bound = singletons.get(name);
        Object target = beans.getSingleton(name);
        while (target != null && AopProxyUtils.getSingletonTarget(target) != null) {
            target = AopProxyUtils.getSingletonTarget(target);
        }
        return target == null || bound == null || bound.instance().getClass() == target.getClass()
                ? target
                : bound.instance();
    }

    /** Binds without an effect on the bean, and fails as a start would, as far as that needs no setter. */
    @SuppressWarnings("ReferenceEquality")
    Binding check(PropertiesBean bean, ConfigurableEnvironment environment) {
        Object instance = Objects.requireNonNullElseGet(bean.instance(), Object::new);
        Bound bound = Stream.of(
                        singletons.get(bean.name()), singletons.get(bean.type().getName()))
                .filter(known -> known != null && known.instance() == instance)
                .findFirst()
                .orElseGet(() -> new Bound(instance, new TreeMap<>()));
        if (bean.instance() != null) {
            singletons.put(bean.name(), bound);
        }
        // An excluded bean lacks earlier changes too.
        Binding binding = new Binding(
                Binding.Mode.CHECK, bound.properties(), key -> bean.isExcluded() || bean.hasChangedKey(key));
        binding.canValidate = PropertiesBean.isReadable(bean.instance());
        return bind(bean, environment, binding);
    }

    Binding apply(PropertiesBean bean, Binding check) {
        check.beginToApply();
        return bind(bean, context.getEnvironment(), check);
    }

    /** Spring Boot's binder belongs to one environment and caches what it finds there, so each run gets one from a new context. */
    private Binding bind(PropertiesBean bean, ConfigurableEnvironment environment, Binding binding) {
        try (GenericApplicationContext stage = new GenericApplicationContext()) {
            stage.setEnvironment(new AbstractEnvironment(sources(environment)) {});
            stage.setClassLoader(context.getClassLoader());
            stage.getBeanFactory().setParentBeanFactory(beans);
            ConfigurationPropertiesBindingPostProcessor.register(stage);
            // The binder looks for annotations on the factory method.
            RootBeanDefinition definition =
                    ((RootBeanDefinition) beans.getMergedBeanDefinition(bean.name())).cloneBeanDefinition();
            definition.setAbstract(true);
            stage.registerBeanDefinition(STAGED, definition);
            stage.refresh();
            BeanPostProcessor binder = stage.getBean(ConfigurationPropertiesBindingPostProcessor.class);
            stage.getBeanFactory().copyConfigurationFrom(beans);
            if (bean.isImmutable()) {
                ConstructorBound.from(stage, bean.name(), bean.type());
            } else {
                upcoming.set(binding);
                bean.instanceOrBlank().ifPresent(target -> binder.postProcessBeforeInitialization(target, STAGED));
            }
            return binding;
        } finally {
            upcoming.remove();
        }
    }

    /** Adds the files that the application has given to its placeholder configurer. */
    private MutablePropertySources sources(ConfigurableEnvironment environment) {
        MutablePropertySources sources = new MutablePropertySources(environment.getPropertySources());
        context.getBeanProvider(PropertySourcesPlaceholderConfigurer.class).ifUnique(configurer -> {
            MutablePropertySources applied = new MutablePropertySources(configurer.getAppliedPropertySources());
            PropertySource<?> local =
                    applied.get(PropertySourcesPlaceholderConfigurer.LOCAL_PROPERTIES_PROPERTY_SOURCE_NAME);
            if (local != null && applied.precedenceOf(local) == 0) {
                sources.addFirst(local);
            } else if (local != null) {
                sources.addLast(local);
            }
        });
        return sources;
    }
}
