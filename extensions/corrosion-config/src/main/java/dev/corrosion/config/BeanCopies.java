package dev.corrosion.config;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.annotation.AutowiredAnnotationBeanPostProcessor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindHandlerAdvisor;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.AbstractBindHandler;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.context.annotation.CommonAnnotationBeanPostProcessor;
import org.springframework.context.annotation.ContextAnnotationAutowireCandidateResolver;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Creates second instances of an application's beans from their definitions, with the values of a given environment. Spring Boot's
 * own binder binds and validates them. Their dependencies are the application's beans, unless these were added as copies too. They get
 * no proxies, events or schedules. Not thread-safe.
 */
final class BeanCopies implements AutoCloseable {

    /** Thrown instead of binding an instance that the application uses, as when a factory method always returns the same. */
    static final class SameInstanceException extends RuntimeException {}

    private final ConfigurableListableBeanFactory originals;
    private final GenericApplicationContext context;
    private final Set<String> withLifecycle = new HashSet<>();
    private final Map<ConfigurationPropertyName, Object> bound = new HashMap<>();

    BeanCopies(ConfigurableListableBeanFactory originals, ConfigurableEnvironment environment) {
        this.originals = originals;
        DefaultListableBeanFactory factory = new Factory();
        context = new GenericApplicationContext(factory);
        context.setEnvironment(environment);
        context.setClassLoader(originals.getBeanClassLoader());
        factory.setParentBeanFactory(originals); // not the parent context, which would get the events of this one
        factory.setConversionService(originals.getConversionService());
        factory.setAutowireCandidateResolver(new ContextAnnotationAutowireCandidateResolver());
        factory.addEmbeddedValueResolver(environment::resolveRequiredPlaceholders);
        factory.addBeanPostProcessor(new Guard());
        factory.registerSingleton("corrosionBoundValues", (ConfigurationPropertiesBindHandlerAdvisor) Recorder::new);
        ConfigurationPropertiesBindingPostProcessor.register(factory);
        context.refresh();
        CommonAnnotationBeanPostProcessor callbacks = new Callbacks();
        callbacks.setBeanFactory(factory);
        factory.addBeanPostProcessor(callbacks);
        AutowiredAnnotationBeanPostProcessor autowiring = new AutowiredAnnotationBeanPostProcessor();
        autowiring.setBeanFactory(factory);
        factory.addBeanPostProcessor(autowiring);
    }

    /** Returns whether a bean gets its properties through its constructor. */
    static boolean isImmutable(BeanDefinition definition) {
        return definition.getAttribute(BindMethod.class.getName()) == BindMethod.VALUE_OBJECT;
    }

    /** Returns the object behind the proxies of a singleton. */
    static Object unwrap(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : unwrap(target);
    }

    /** Returns the name under which a bean is injected: for the target of a scoped proxy, that of the proxy. */
    static String visibleName(String name) {
        return ScopedProxyUtils.isScopedTarget(name) ? ScopedProxyUtils.getOriginalBeanName(name) : name;
    }

    /** @param lifecycle whether the copy is initialized, and destroyed by {@link #close} */
    void add(String name, boolean lifecycle) {
        String visible = visibleName(name);
        BeanDefinition injected = originals.getMergedBeanDefinition(visible);
        RootBeanDefinition copy = ((RootBeanDefinition) originals.getMergedBeanDefinition(name)).cloneBeanDefinition();
        copy.setScope(BeanDefinition.SCOPE_SINGLETON);
        copy.setAutowireCandidate(injected.isAutowireCandidate());
        copy.setPrimary(injected.isPrimary());
        Class<?> type = originals.getType(name, false);
        if (type != null && isImmutable(copy)) {
            copy.setInstanceSupplier(() -> ConstructorBound.from(context.getBeanFactory(), visible, type));
        }
        context.registerBeanDefinition(visible, copy);
        if (lifecycle) {
            withLifecycle.add(visible);
        }
    }

    /** Creates a copy that was added, or throws what its creation throws. */
    Object get(String name) {
        return context.getBean(visibleName(name));
    }

    /** Returns what the binder has passed to the copies, by property. */
    Map<ConfigurationPropertyName, Object> bound() {
        return bound;
    }

    @Override
    public void close() {
        context.close();
    }

    private final class Factory extends DefaultListableBeanFactory {

        @Override
        protected void invokeInitMethods(String name, Object bean, @Nullable RootBeanDefinition definition)
                throws Throwable {
            if (withLifecycle.contains(name) || !context.isRunning()) {
                super.invokeInitMethods(name, bean, definition);
            }
        }

        @Override
        protected void registerDisposableBeanIfNecessary(String name, Object bean, RootBeanDefinition definition) {
            if (withLifecycle.contains(name)) {
                super.registerDisposableBeanIfNecessary(name, bean, definition);
            }
        }
    }

    private final class Callbacks extends CommonAnnotationBeanPostProcessor {

        @Override
        public Object postProcessBeforeInitialization(Object bean, String name) {
            return withLifecycle.contains(name) ? super.postProcessBeforeInitialization(bean, name) : bean;
        }
    }

    private final class Guard implements BeanPostProcessor {

        @Override
        @SuppressWarnings("ReferenceEquality")
        public Object postProcessBeforeInitialization(Object bean, String name) {
            Object original = originals.getSingleton(name);
            if (original != null && unwrap(original) == unwrap(bean)) {
                throw new SameInstanceException();
            }
            return bean;
        }
    }

    private final class Recorder extends AbstractBindHandler {

        Recorder(BindHandler parent) {
            super(parent);
        }

        @Override
        public @Nullable Object onSuccess(
                ConfigurationPropertyName name, Bindable<?> target, BindContext binding, Object result) {
            Object value = super.onSuccess(name, target, binding, result);
            if (value != null) {
                bound.put(name, value);
            }
            return value;
        }
    }
}
