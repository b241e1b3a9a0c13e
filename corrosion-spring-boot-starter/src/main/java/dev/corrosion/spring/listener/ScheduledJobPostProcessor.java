package dev.corrosion.spring.listener;

import dev.corrosion.Internal;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.event.ApplicationContextEvent;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.SchedulingConfiguration;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.config.Task;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.util.ClassUtils;

/**
 * Takes the place of Spring's processor of {@link Scheduled}. For methods with {@link OncePerCluster} it schedules a request for a
 * run instead of the method, so their beans need no proxy. Finding methods and reading schedules is left to Spring.
 */
@Internal
public class ScheduledJobPostProcessor extends ScheduledAnnotationBeanPostProcessor {

    private static final Logger log = LoggerFactory.getLogger(ScheduledJobPostProcessor.class);

    private static final String SPRINGS = TaskManagementConfigUtils.SCHEDULED_ANNOTATION_PROCESSOR_BEAN_NAME;
    private static final String BESIDE = "corrosionScheduledCallPostProcessor";

    /** Shown to Spring in place of the method, which it would call at once if it is reactive. */
    private static final Method PLAIN = ClassUtils.getMethod(Runnable.class, "run");

    /** Annotation that Spring is reading on this thread. */
    private record Reading(Runnable runnable, Consumer<Task> result) {}

    /** The jobs of one instance of a bean. */
    private record Jobs(JobScheduler scheduler, List<Runnable> cancellations) {}

    private final ConfigurableListableBeanFactory beans;
    private final Registrar registrar;
    private final Map<Object, String> beanNames = Collections.synchronizedMap(new IdentityHashMap<>());
    private final Map<Object, Jobs> jobs = Collections.synchronizedMap(new IdentityHashMap<>());

    private final Map<String, JobRenewal> renewals = new ConcurrentHashMap<>();

    /** The classes of scoped beans with jobs. Their destruction is of interest even after their jobs were cancelled. */
    private final Set<Class<?>> renewedClasses = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosing;

    /** Creates a post-processor for the beans of a factory. */
    public ScheduledJobPostProcessor(ConfigurableListableBeanFactory beans) {
        this(beans, new Registrar());
    }

    ScheduledJobPostProcessor(ConfigurableListableBeanFactory beans, Registrar registrar) {
        super(registrar);
        this.beans = beans;
        this.registrar = registrar;
    }

    /** Replaces the processor of {@code @EnableScheduling}. One that the application declares stays, and gets a companion. */
    public static void install(ConfigurableListableBeanFactory beans) {
        if (!isScheduling(beans) || isInstalled(beans) || !(beans instanceof BeanDefinitionRegistry registry)) {
            return;
        }
        boolean isStandard = beans.containsBeanDefinition(SPRINGS)
                && SchedulingConfiguration.class
                        .getName()
                        .equals(beans.getBeanDefinition(SPRINGS).getFactoryBeanName())
                && names(beans, ScheduledAnnotationBeanPostProcessor.class) == 1;
        RootBeanDefinition processor =
                new RootBeanDefinition(isStandard ? ScheduledJobPostProcessor.class : ScheduledCallPostProcessor.class);
        processor.setAutowireMode(RootBeanDefinition.AUTOWIRE_CONSTRUCTOR);
        processor.setNonPublicAccessAllowed(false);
        processor.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
        if (isStandard) {
            registry.removeBeanDefinition(SPRINGS);
        }
        registry.registerBeanDefinition(isStandard ? SPRINGS : BESIDE, processor);
    }

    static boolean isScheduling(ConfigurableListableBeanFactory beans) {
        return names(beans, ScheduledAnnotationBeanPostProcessor.class) > 0;
    }

    static boolean isInstalled(ConfigurableListableBeanFactory beans) {
        return names(beans, ScheduledJobPostProcessor.class) + names(beans, ScheduledCallPostProcessor.class) > 0;
    }

    private static int names(ConfigurableListableBeanFactory beans, Class<?> type) {
        return beans.getBeanNamesForType(type, true, false).length;
    }

    static boolean isJob(Method method) {
        return AnnotatedElementUtils.hasAnnotation(method, OncePerCluster.class);
    }

    /** Returns the number of schedules that Spring finds, which are not those of overridden methods. */
    static int schedules(Method method) {
        return AnnotatedElementUtils.getMergedRepeatableAnnotations(method, Scheduled.class)
                .size();
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        // An expression in the annotation that is being read may have asked for this bean.
        Reading outer = Registrar.READING.get();
        Registrar.READING.remove();
        beanNames.put(bean, beanName);
        try {
            Object result = super.postProcessAfterInitialization(bean, beanName);
            Jobs ofBean = jobs.get(target(bean));
            if (ofBean != null && ScopedProxyUtils.isScopedTarget(beanName)) {
                keepScheduled(beanName, target(bean), ofBean.scheduler());
            }
            return result;
        } catch (RuntimeException e) {
            cancel(bean, beanName); // Spring does not destroy the bean, whose other methods may be scheduled already
            throw e;
        } finally {
            beanNames.remove(bean);
            Registrar.READING.set(outer);
        }
    }

    @Override
    protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
        if (!isJob(method)) {
            super.processScheduled(scheduled, method, bean);
            return;
        }
        String name = ListenerMethod.name(AopProxyUtils.ultimateTargetClass(bean), method);
        if (names(beans, CorrosionListenerPostProcessor.class) == 0) {
            log.warn(
                    "@OncePerCluster method {} does not run on this instance, since corrosion.listener.enabled is false",
                    name);
            return;
        }
        String beanName = Objects.requireNonNull(beanNames.get(bean));
        ScheduledJob job = beans.getBean(CorrosionListenerPostProcessor.class).job(beanName, method);
        JobScheduler scheduler = new JobScheduler(registrar, scheduled.scheduler(), bean, method);
        List<Runnable> atEnd = jobs.computeIfAbsent(
                        target(bean), key -> new Jobs(scheduler, new CopyOnWriteArrayList<>()))
                .cancellations();
        if (atEnd.isEmpty() && ScopedProxyUtils.isScopedTarget(beanName)) {
            atEnd.add(() -> super.postProcessBeforeDestruction(bean, beanName));
        }
        CompletableFuture<JobSchedule> read = new CompletableFuture<>();
        Registrar.READING.set(new Reading(scheduler.task(() -> read.join().run()), task -> {
            JobSchedule schedule = new JobSchedule(job, task, scheduler, schedules(method) == 1);
            read.complete(schedule);
            atEnd.add(() -> job.remove(schedule));
            job.add(schedule);
        }));
        try {
            super.processScheduled(scheduled, PLAIN, bean);
        } catch (IllegalStateException e) {
            throw new InvalidListenerException(
                    name, String.valueOf(e.getMessage()).replace("'run'", "'" + method.getName() + "'"), e.getCause());
        } finally {
            Registrar.READING.remove();
        }
    }

    /** Spring calls the proxy of a bean, but destroys its target. */
    private static Object target(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : target(target);
    }

    private void keepScheduled(String beanName, Object instance, JobScheduler scheduler) {
        renewedClasses.add(instance.getClass());
        JobRenewal renewal = renewals.computeIfAbsent(
                beanName,
                name -> new JobRenewal(
                        name,
                        () -> target(beans.getBean(name)),
                        dropped -> cancel(dropped, name),
                        scheduler,
                        () -> isClosing));
        renewal.created(
                instance,
                scheduler,
                "refresh".equals(beans.getBeanDefinition(beanName).getScope()));
    }

    @Override
    public void onApplicationEvent(ApplicationContextEvent event) {
        if (event instanceof ContextClosedEvent
                && event.getApplicationContext().getAutowireCapableBeanFactory() == beans) {
            isClosing = true;
        }
        super.onApplicationEvent(event);
    }

    @Override
    public boolean requiresDestruction(Object bean) {
        return super.requiresDestruction(bean) || jobs.containsKey(bean) || renewedClasses.contains(bean.getClass());
    }

    @Override
    protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
        Reading reading = Registrar.READING.get();
        return reading != null ? reading.runnable() : super.createRunnable(target, method, qualifier);
    }

    @Override
    public void postProcessBeforeDestruction(Object bean, String beanName) {
        cancel(bean, beanName);
        JobRenewal renewal = renewals.get(beanName);
        if (renewal != null) {
            renewal.destroyed();
        }
    }

    private void cancel(Object bean, String beanName) {
        super.postProcessBeforeDestruction(bean, beanName);
        super.postProcessBeforeDestruction(
                target(bean), beanName); // by which later patches of Spring 7.0 know the tasks
        Jobs ofBean = jobs.remove(target(bean));
        if (ofBean != null) {
            ofBean.cancellations().forEach(Runnable::run);
        }
    }

    @Override
    public void destroy() {
        isClosing = true;
        List.copyOf(jobs.values()).forEach(ofBean -> ofBean.cancellations().forEach(Runnable::run));
        super.destroy();
    }

    /** Learns what Spring has made of an annotation, before the task can run. */
    static final class Registrar extends ScheduledTaskRegistrar {

        private static final ThreadLocal<@Nullable Reading> READING = new ThreadLocal<>();

        private static <T extends Task> T read(T task) {
            Reading reading = READING.get();
            if (reading != null) {
                reading.result().accept(task);
            }
            return task;
        }

        @Override
        public @Nullable ScheduledTask scheduleCronTask(CronTask task) {
            return super.scheduleCronTask(read(task));
        }

        @Override
        public @Nullable ScheduledTask scheduleFixedRateTask(FixedRateTask task) {
            return super.scheduleFixedRateTask(read(task));
        }

        @Override
        public @Nullable ScheduledTask scheduleFixedDelayTask(FixedDelayTask task) {
            return super.scheduleFixedDelayTask(read(task));
        }

        @Override
        public @Nullable ScheduledTask scheduleOneTimeTask(OneTimeTask task) {
            return super.scheduleOneTimeTask(read(task));
        }
    }
}
