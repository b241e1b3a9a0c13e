package dev.corrosion.spring.listener;

import dev.corrosion.Internal;
import dev.corrosion.delivery.OneTimeJob;
import dev.corrosion.spring.CorrosionTemplate;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.interceptor.AsyncExecutionInterceptor;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.CommandLineRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/**
 * Advises the methods with {@link OncePerCluster} that run only once. Spring Boot calls runners itself, in their order, so a runner gets
 * a proxy whose first advice decides whether to call it. The last advice of a runner or job writes its record, since that advice runs
 * within {@code @Transactional}.
 *
 * <p>Is not {@link org.springframework.core.Ordered}, so that it comes after the post-processors that create proxies.
 */
@Internal
public final class OneTimePostProcessor implements SmartInstantiationAwareBeanPostProcessor {

    private static final Logger log = LoggerFactory.getLogger(OneTimePostProcessor.class);

    private static final List<Method> RUN_METHODS = List.of(
            ClassUtils.getMethod(ApplicationRunner.class, "run", ApplicationArguments.class),
            ClassUtils.getMethod(CommandLineRunner.class, "run", String[].class));

    private final ConfigurableListableBeanFactory beans;
    private final Supplier<Boolean> hasListeners;

    /** Creates a post-processor for the beans of a factory. */
    public OneTimePostProcessor(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        this.hasListeners = SingletonSupplier.of(
                () -> beans.getBeanNamesForType(CorrosionListenerPostProcessor.class, true, false).length > 0);
    }

    /** Returns whether a method of a type is the {@code run} of a runner, or a {@code @Bean} method that returns one. */
    static boolean isRunner(Class<?> type, Method method) {
        return runMethods(type).anyMatch(run -> isSame(run, method))
                || (AnnotatedElementUtils.hasAnnotation(method, Bean.class)
                        && runMethods(method.getReturnType()).findAny().isPresent());
    }

    private static Stream<Method> runMethods(Class<?> type) {
        return RUN_METHODS.stream().filter(run -> run.getDeclaringClass().isAssignableFrom(type));
    }

    private static boolean isSame(Method one, Method other) {
        return one.getName().equals(other.getName())
                && Arrays.equals(one.getParameterTypes(), other.getParameterTypes());
    }

    /** Returns the {@code run} methods that have the annotation themselves, or get it from the {@code @Bean} method. */
    private Map<Method, OncePerCluster> runners(Class<?> type, String beanName) {
        Map<Method, OncePerCluster> runners = new LinkedHashMap<>();
        runMethods(type).forEach(declared -> {
            Method run = ClassUtils.getMostSpecificMethod(declared, type);
            OncePerCluster annotation = AnnotatedElementUtils.findMergedAnnotation(run, OncePerCluster.class);
            Method factory = factoryMethod(beanName);
            if (annotation == null && factory != null) {
                annotation = AnnotatedElementUtils.findMergedAnnotation(factory, OncePerCluster.class);
            }
            if (annotation != null) {
                runners.put(run, annotation);
            }
        });
        return runners;
    }

    private @Nullable Method factoryMethod(String beanName) {
        return beans.containsBeanDefinition(beanName)
                        && beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
    }

    @Override
    public Class<?> determineBeanType(Class<?> beanClass, String beanName) {
        Map<Method, OncePerCluster> runners = runners(ClassUtils.getUserClass(beanClass), beanName);
        return runners.isEmpty() || Advised.class.isAssignableFrom(beanClass)
                ? beanClass
                : proxies(beanClass, runners).getProxyClass(beans.getBeanClassLoader());
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        if (bean instanceof ScopedObject // its target gets the advice
                || !(bean instanceof Advised
                        || bean instanceof ApplicationRunner
                        || bean instanceof CommandLineRunner)) {
            return bean;
        }
        Class<?> type = AopProxyUtils.ultimateTargetClass(bean);
        boolean isEnabled = hasListeners.get();
        if (isEnabled && bean instanceof Advised proxy) {
            postProcessor().jobMethods(type).forEach((method, name) -> addRecording(proxy, method, name));
        }
        Map<Method, OncePerCluster> runners = runners(type, beanName);
        if (runners.isEmpty()) {
            return bean;
        }
        if (BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, CorrosionTemplate.class, true, false).length
                == 0) {
            log.warn(
                    "Corrosion is disabled (corrosion.enabled), so @OncePerCluster has no effect: the runner {} runs at each start",
                    beanName);
            return bean;
        }
        List<Advisor> gates = new ArrayList<>();
        runners.forEach((run, annotation) ->
                gates.add(advisor(run, isEnabled ? gate(bean, beanName, type, run, annotation) : skip(beanName))));
        if (bean instanceof Advised proxy && !proxy.isFrozen() && !hasFinalMethod(runners)) {
            gates.forEach(gate -> proxy.addAdvisor(0, gate));
            return bean;
        }
        ProxyFactory proxies = proxies(bean.getClass(), runners);
        proxies.setTarget(bean);
        proxies.addAdvisors(gates);
        return proxies.getProxy(beans.getBeanClassLoader());
    }

    /** The proxy is a subclass if it can be, so that the bean keeps its type. */
    private static ProxyFactory proxies(Class<?> type, Map<Method, OncePerCluster> runners) {
        ProxyFactory proxies = new ProxyFactory();
        proxies.setTargetClass(type);
        if (type.isInterface() || Modifier.isFinal(type.getModifiers()) || hasFinalMethod(runners)) {
            proxies.setInterfaces(ClassUtils.getAllInterfacesForClass(type));
        } else {
            proxies.setProxyTargetClass(true);
        }
        return proxies;
    }

    private static boolean hasFinalMethod(Map<Method, OncePerCluster> runners) {
        return runners.keySet().stream().anyMatch(run -> Modifier.isFinal(run.getModifiers()));
    }

    private static MethodInterceptor skip(String beanName) {
        return call -> {
            log.warn(
                    "The @OncePerCluster runner {} does not run on this instance, since corrosion.listener.enabled is false",
                    beanName);
            return null;
        };
    }

    private MethodInterceptor gate(Object bean, String beanName, Class<?> type, Method run, OncePerCluster annotation) {
        String label =
                type.isHidden() ? "run of bean " + beanName : ListenerMethod.name(type, run) + " of bean " + beanName;
        requireSupported(label, bean, type, run, factoryMethod(beanName));
        OneTimeJob job = postProcessor().oneTimeJob(type, annotation.value(), annotation.group());
        postProcessor().withListeners(listeners -> listeners.addRunner(label, job.name()));
        if (bean instanceof Advised proxy) {
            addRecording(proxy, run, job.name());
        }
        return call -> {
            runs().runner(job, call);
            return null;
        };
    }

    private static void requireSupported(
            String label, Object bean, Class<?> type, Method run, @Nullable Method factory) {
        if (factory != null
                && Stream.of(
                                "org.springframework.transaction.annotation.Transactional",
                                "jakarta.transaction.Transactional")
                        .anyMatch(name -> AnnotatedElementUtils.isAnnotated(factory, name))) {
            throw new InvalidListenerException(
                    label,
                    "@Transactional on a @Bean method does not apply to the runner: declare a class, and annotate its method run",
                    null);
        }
        if (bean instanceof Advised proxy) {
            ProxyFactory copy = new ProxyFactory();
            copy.addAdvisors(proxy.getAdvisors());
            if (copy.getInterceptorsAndDynamicInterceptionAdvice(run, type).stream()
                    .anyMatch(AsyncExecutionInterceptor.class::isInstance)) {
                throw new InvalidListenerException(
                        label,
                        "a @OncePerCluster runner delays the readiness until it has finished, so it cannot be @Async: remove"
                                + " @Async, or use a method with @Scheduled(initialDelay = 0) instead",
                        null);
            }
        }
    }

    private void addRecording(Advised proxy, Method method, String name) {
        if (AopProxyUtils.getSingletonTarget(proxy) instanceof Advised inner) {
            addRecording(inner, method, name);
        } else if (!proxy.isFrozen()) {
            proxy.addAdvisor(advisor(method, call -> runs().recording(name, call)));
        }
    }

    private static Advisor advisor(Method method, MethodInterceptor advice) {
        return new DefaultPointcutAdvisor(
                new StaticMethodMatcherPointcut() {
                    @Override
                    public boolean matches(Method candidate, Class<?> targetClass) {
                        return isSame(method, candidate);
                    }
                },
                advice);
    }

    private CorrosionListenerPostProcessor postProcessor() {
        return beans.getBean(CorrosionListenerPostProcessor.class);
    }

    private OneTimeRuns runs() {
        return beans.getBean(CorrosionListeners.class).oneTimeRuns();
    }
}
