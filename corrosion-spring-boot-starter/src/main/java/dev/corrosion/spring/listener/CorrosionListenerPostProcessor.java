package dev.corrosion.spring.listener;

import dev.corrosion.Internal;
import dev.corrosion.Statement;
import dev.corrosion.delivery.OneTimeJob;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.stereotype.Component;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Finds methods with {@link CorrosionListener}. They are collected while beans are created and registered after all
 * singletons have been created, so that the search does not create the node early.
 */
@Internal
public final class CorrosionListenerPostProcessor implements BeanPostProcessor, SmartInitializingSingleton {

    private static final Logger log = LoggerFactory.getLogger(CorrosionListenerPostProcessor.class);

    /** Scopes whose beans belong to a caller, so that there is none when data changes. */
    private static final Set<String> SCOPES_OF_CALLERS = Set.of("request", "session", "websocket", "prototype");

    /** Packages of libraries that many applications have beans of, excluded for speed. */
    private static final List<String> LIBRARIES = List.of(
            "org.springframework.", "reactor.", "io.netty.", "io.micrometer.", "tools.jackson.", "com.zaxxer.hikari.");

    private final ConfigurableListableBeanFactory beans;
    private final Set<Class<?>> withoutListeners = ConcurrentHashMap.newKeySet();
    private final List<Runnable> found = new ArrayList<>();
    private final Map<String, ScheduledJob> jobs = new ConcurrentHashMap<>();
    private boolean complete;

    /** Creates a post-processor that registers listeners with the {@link CorrosionListeners} bean of the factory. */
    public CorrosionListenerPostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        // The scoped proxy is registered instead, which resolves the current target.
        if (!ScopedProxyUtils.isScopedTarget(beanName)) {
            inspect(beans, bean, beanName);
        }
        return bean;
    }

    private void inspect(ConfigurableListableBeanFactory factory, Object bean, String beanName) {
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        methods(type).forEach((method, annotation) -> found(factory, bean, beanName, type, method, annotation));
    }

    private Map<Method, CorrosionListener> methods(Class<?> type) {
        if (withoutListeners.contains(type) || !isCandidate(type)) {
            return Map.of();
        }
        Map<Method, CorrosionListener> methods = annotatedMethods(type);
        if (methods.isEmpty()) {
            withoutListeners.add(type);
        }
        return methods;
    }

    private static Map<Method, CorrosionListener> annotatedMethods(Class<?> type) {
        if (!declaresListener(type)) {
            return Map.of();
        }
        Map<Method, CorrosionListener> methods =
                MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<@Nullable CorrosionListener>)
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, CorrosionListener.class));
        List<Method> all = List.copyOf(methods.keySet());
        methods.keySet().removeIf(method -> all.stream().anyMatch(full -> KotlinFunctions.isOverloadOf(method, full)));
        return methods;
    }

    /** Looks at each method of a hierarchy once. The search for inherited annotations visits the whole hierarchy for each method. */
    private static boolean declaresListener(@Nullable Class<?> type) {
        if (type == null || !AnnotationUtils.isCandidateClass(type, CorrosionListener.class)) {
            return false;
        }
        for (Method method : ReflectionUtils.getDeclaredMethods(type)) {
            if (method.getDeclaredAnnotations().length > 0
                    && AnnotatedElementUtils.isAnnotated(method, CorrosionListener.class)) {
                return true;
            }
        }
        return declaresListener(type.getSuperclass())
                || Arrays.stream(type.getInterfaces()).anyMatch(CorrosionListenerPostProcessor::declaresListener);
    }

    /**
     * Returns whether a bean has a method with {@link Delivery#ONE_INSTANCE}, without creating beans. Considers only the
     * declared types of beans.
     */
    public static boolean hasSharedListeners(ConfigurableListableBeanFactory factory) {
        for (String name : factory.getBeanDefinitionNames()) {
            Class<?> type = factory.getMergedBeanDefinition(name).isAbstract() ? null : factory.getType(name, false);
            if (type != null
                    && isCandidate(ClassUtils.getUserClass(type))
                    && annotatedMethods(ClassUtils.getUserClass(type)).values().stream()
                            .anyMatch(listener -> listener.delivery() == Delivery.ONE_INSTANCE)) {
                return true;
            }
        }
        return false;
    }

    /** Excludes the beans of libraries, except components, which may belong to an application. */
    private static boolean isCandidate(Class<?> type) {
        return AnnotationUtils.isCandidateClass(type, CorrosionListener.class)
                && (LIBRARIES.stream().noneMatch(type.getName()::startsWith)
                        || AnnotatedElementUtils.isAnnotated(type, Component.class));
    }

    private void found(
            ConfigurableListableBeanFactory factory,
            Object bean,
            String beanName,
            Class<?> type,
            Method method,
            CorrosionListener annotation) {
        if (AnnotatedElementUtils.hasAnnotation(method, OncePerCluster.class)
                && OneTimePostProcessor.isRunner(type, method)) {
            if (factory != beans) {
                throw inParent(ListenerMethod.name(type, method));
            }
            return;
        }
        ListenerMethod listener = ListenerMethod.of(bean, type, method);
        if (factory.containsBeanDefinition(beanName) && !factory.isSingleton(beanName)) {
            throw notASingleton(listener.name(), beanName);
        }
        requireCallable(factory, listener, ScopedProxyUtils.getTargetBeanName(beanName));
        reportUnawaited(listener, type, method);
        if (listener.isScheduled()) {
            checkScheduling(factory, listener, method);
            // A job has its meters also where it is not scheduled.
            withListeners(listeners -> listeners
                    .sharedCalls()
                    .declared(settings(listener, annotation).name()));
            job(beanName, method)
                    .found(
                            listener,
                            oneTimeJob(type, annotation.name(), annotation.group()),
                            scheduled -> register(scheduled, annotation));
        } else {
            register(listener, annotation);
        }
    }

    private static InvalidListenerException notASingleton(String method, String beanName) {
        return new InvalidListenerException(method, "its bean " + beanName + " is not a singleton", null);
    }

    private static InvalidListenerException inParent(String method) {
        return new InvalidListenerException(
                method,
                "@OncePerCluster would run it on every instance: move its bean from the parent context to that of Corrosion",
                null);
    }

    /** Returns the scheduled methods with {@link OncePerCluster}, and their names in the cluster. */
    Map<Method, String> jobMethods(Class<?> type) {
        Map<Method, String> names = new LinkedHashMap<>();
        methods(type).forEach((method, annotation) -> {
            if (ScheduledJobPostProcessor.isJob(method) && !OneTimePostProcessor.isRunner(type, method)) {
                names.put(method, Objects.requireNonNull(beans.resolveEmbeddedValue(annotation.name())));
            }
        });
        return names;
    }

    /** Returns the job of a method, which is the same for all beans behind a scoped proxy. */
    ScheduledJob job(String beanName, Method method) {
        String bean =
                ScopedProxyUtils.isScopedTarget(beanName) ? ScopedProxyUtils.getOriginalBeanName(beanName) : beanName;
        return jobs.computeIfAbsent(
                ListenerMethod.name(method.getDeclaringClass(), method) + " of bean " + bean,
                name -> new ScheduledJob(beans, name));
    }

    private void checkScheduling(ConfigurableListableBeanFactory factory, ListenerMethod listener, Method method) {
        if (!ScheduledJobPostProcessor.isScheduling(factory)) {
            log.warn("@OncePerCluster method {} does not run on this instance: add @EnableScheduling", listener);
        } else if (ScheduledJobPostProcessor.schedules(method) == 0) {
            log.warn(
                    "@OncePerCluster method {} does not run, since Spring ignores @Scheduled on a method that is overridden: repeat it",
                    listener);
        } else if (factory != beans) {
            throw inParent(listener.name());
        } else if (!ScheduledJobPostProcessor.isInstalled(beans)) {
            throw new InvalidListenerException(
                    listener.name(),
                    "the class of its bean was not known in time: declare it as the return type of the @Bean method",
                    null);
        }
    }

    private void register(ListenerMethod listener, CorrosionListener annotation) {
        withListeners(listeners -> listeners.add(listener, settings(listener, annotation)));
    }

    void withListeners(Consumer<CorrosionListeners> action) {
        Runnable add = () -> action.accept(beans.getBean(CorrosionListeners.class));
        if (!keep(add)) {
            add.run();
        }
    }

    private void reportUnawaited(ListenerMethod listener, Class<?> type, Method method) {
        ResolvableType result = ResolvableType.forMethodReturnType(method, type);
        boolean isWoven = method.getReturnType() == void.class
                && beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
                && (AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        || AnnotatedElementUtils.hasAnnotation(type, Async.class));
        if (isWoven || ListenerResults.hidesWork(result)) {
            log.warn(
                    "Listener {} cannot be awaited, since it {}: a call counts as done when the method returns, so later"
                            + " failures are not noticed and its work may overlap. Return one CompletableFuture or Publisher",
                    listener,
                    isWoven ? "is void and @Async with AspectJ" : "returns " + result);
        }
    }

    private static void requireCallable(
            ConfigurableListableBeanFactory factory, ListenerMethod listener, String targetName) {
        String scope = factory.containsBeanDefinition(targetName)
                ? factory.getBeanDefinition(targetName).getScope()
                : null;
        if (scope != null && SCOPES_OF_CALLERS.contains(scope)) {
            throw new InvalidListenerException(
                    listener.name(),
                    "its bean has the scope " + scope + ", which is not active when data changes; move the"
                            + " method to a singleton",
                    null);
        }
    }

    /**
     * Creates beans with listeners that have not been created yet: lazy and scoped beans, and beans of parent contexts
     * without a post-processor.
     */
    private void findOthers() {
        findOthers(beans);
        BeanFactory parent = beans.getParentBeanFactory();
        while (parent instanceof ConfigurableListableBeanFactory factory
                && factory.getBeanNamesForType(CorrosionListenerPostProcessor.class, true, false).length == 0) {
            findOthers(factory);
            parent = factory.getParentBeanFactory();
        }
    }

    private void findOthers(ConfigurableListableBeanFactory factory) {
        for (String name : factory.getBeanDefinitionNames()) {
            boolean seen = factory == beans && factory.containsSingleton(name) && !factory.isFactoryBean(name);
            if (seen
                    || ScopedProxyUtils.isScopedTarget(name)
                    || factory.getMergedBeanDefinition(name).isAbstract()) {
                continue;
            }
            Class<?> type = factory.getType(name, false);
            if (type == null || methods(ClassUtils.getUserClass(type)).isEmpty()) {
                continue;
            }
            if (!factory.isSingleton(name)) {
                Method method = methods(ClassUtils.getUserClass(type))
                        .keySet()
                        .iterator()
                        .next();
                throw notASingleton(ListenerMethod.name(method.getDeclaringClass(), method), name);
            }
            Object bean = factory.getBean(name);
            // Post-processors do not see synthetic beans, such as the proxies of the refresh scope.
            if (factory != beans
                    || (factory.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                            && definition.isSynthetic())) {
                inspect(factory, bean, name);
            }
        }
    }

    private synchronized boolean keep(Runnable add) {
        return !complete && found.add(add);
    }

    /** Registers the listeners without holding the lock, since this may create further beans, also on other threads. */
    @Override
    public void afterSingletonsInstantiated() {
        findOthers();
        complete().forEach(Runnable::run);
    }

    private synchronized List<Runnable> complete() {
        complete = true;
        List<Runnable> all = List.copyOf(found);
        found.clear();
        return all;
    }

    private ListenerSettings settings(ListenerMethod listener, CorrosionListener annotation) {
        String name = Objects.requireNonNull(beans.resolveEmbeddedValue(annotation.name()));
        Statement query =
                listener.isScheduled() ? Statement.of(ScheduledRuns.QUERY, name) : query(listener, annotation);
        return new ListenerSettings(
                query,
                name,
                annotation.delivery(),
                List.of(annotation.key()),
                annotation.concurrency(),
                annotation.delivery() == Delivery.ONE_INSTANCE
                        ? group(annotation.group())
                        : Objects.requireNonNull(beans.resolveEmbeddedValue(annotation.group())),
                annotation.startFrom());
    }

    /** Takes the attributes of {@link OncePerCluster}. A lambda or a generated subclass counts as the class that it comes from. */
    OneTimeJob oneTimeJob(Class<?> type, String name, String group) {
        return new OneTimeJob(
                Objects.requireNonNull(beans.resolveEmbeddedValue(name)),
                group(group),
                !"".equals(beans.resolveEmbeddedValue(group)),
                type.getName().replaceFirst("\\$\\$.*", ""));
    }

    /** Returns the application to which the name of a shared listener, job or runner belongs. */
    private String group(String attribute) {
        String group = Objects.requireNonNull(beans.resolveEmbeddedValue(attribute));
        return group.isEmpty()
                ? Objects.requireNonNullElse(beans.resolveEmbeddedValue("${spring.application.name:}"), "")
                : group;
    }

    private Statement query(ListenerMethod listener, CorrosionListener annotation) {
        try {
            String sql = Objects.requireNonNull(beans.resolveEmbeddedValue(annotation.value()));
            @Nullable Object[] values =
                    Arrays.stream(annotation.parameters()).map(this::resolve).toArray();
            return Statement.of(sql, values);
        } catch (RuntimeException e) {
            throw new InvalidListenerException(listener.name(), String.valueOf(e.getMessage()), e);
        }
    }

    private @Nullable Object resolve(String value) {
        String text = beans.resolveEmbeddedValue(value);
        BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
        return expressions == null ? text : expressions.evaluate(text, new BeanExpressionContext(beans, null));
    }
}
