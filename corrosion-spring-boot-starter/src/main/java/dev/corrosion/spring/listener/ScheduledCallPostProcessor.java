package dev.corrosion.spring.listener;

import dev.corrosion.Internal;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DestructionAwareBeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.context.ApplicationListener;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.KotlinDetector;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;

/**
 * Schedules methods with {@link OncePerCluster} in an application that declares a processor of {@link Scheduled} itself. That one
 * schedules them, too, so their beans get a proxy that drops its calls.
 *
 * <p>Is not {@link org.springframework.core.Ordered}, so that it comes after other post-processors and its advice before theirs:
 * behind {@code @Async}, a call would no longer be recognized.
 */
@Internal
public final class ScheduledCallPostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                DestructionAwareBeanPostProcessor,
                SchedulingConfigurer,
                ApplicationListener<ContextClosedEvent>,
                DisposableBean {

    private final Proxies proxies = new Proxies();
    private final ScheduledJobPostProcessor.Registrar registrar = new ScheduledJobPostProcessor.Registrar();
    private final ScheduledJobPostProcessor jobs;

    /** Creates a post-processor for the beans of a factory. */
    public ScheduledCallPostProcessor(ConfigurableListableBeanFactory beans) {
        ScheduledCallInterceptor.check();
        proxies.setBeanFactory(beans);
        jobs = new ScheduledJobPostProcessor(beans, registrar) {
            @Override
            protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
                if (isJob(method)) {
                    requireIntercepted(method);
                    super.processScheduled(scheduled, method, bean);
                }
            }
        };
        jobs.setEmbeddedValueResolver(new EmbeddedValueResolver(beans));
    }

    private static void requireIntercepted(Method method) {
        if ((method.getModifiers() & (Modifier.FINAL | Modifier.PRIVATE | Modifier.STATIC)) != 0
                || Modifier.isFinal(method.getDeclaringClass().getModifiers())
                || KotlinDetector.isSuspendingFunction(method)) {
            throw new InvalidListenerException(
                    ListenerMethod.name(method.getDeclaringClass(), method),
                    "the application declares a ScheduledAnnotationBeanPostProcessor, with which a @OncePerCluster method"
                            + " cannot be final, private, static or suspending: use @EnableScheduling instead",
                    null);
        }
    }

    @Override
    public void configureTasks(ScheduledTaskRegistrar others) {
        registrar.setScheduler(others.getScheduler());
        registrar.setObservationRegistry(others.getObservationRegistry());
        registrar.afterPropertiesSet();
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return jobs.requiresDestruction(bean);
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        jobs.postProcessBeforeDestruction(bean, beanName);
    }

    @Override
    public Class<?> determineBeanType(Class<?> beanClass, String beanName) {
        return proxies.determineBeanType(beanClass, beanName);
    }

    @Override
    public @Nullable Object postProcessAfterInitialization(Object bean, String beanName) {
        jobs.postProcessAfterInitialization(bean, beanName);
        return proxies.postProcessAfterInitialization(bean, beanName);
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        jobs.onApplicationEvent(event);
    }

    @Override
    public void destroy() {
        jobs.destroy();
    }

    private static final class Proxies extends AbstractBeanFactoryAwareAdvisingPostProcessor {

        private static final long serialVersionUID = 1;

        Proxies() {
            setBeforeExistingAdvisors(true);
            setProxyTargetClass(true);
        }

        @Override
        public void setBeanFactory(BeanFactory beans) {
            super.setBeanFactory(beans);
            advisor = new DefaultPointcutAdvisor(
                    new AnnotationMatchingPointcut(null, OncePerCluster.class, true), new ScheduledCallInterceptor());
        }
    }
}
