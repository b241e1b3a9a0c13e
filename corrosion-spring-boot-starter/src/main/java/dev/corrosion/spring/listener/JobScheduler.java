package dev.corrosion.spring.listener;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.SchedulingAwareRunnable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.scheduling.support.DefaultScheduledTaskObservationConvention;
import org.springframework.scheduling.support.ScheduledTaskObservationContext;
import org.springframework.scheduling.support.ScheduledTaskObservationDocumentation;
import org.springframework.scheduling.support.SimpleTriggerContext;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The scheduler that Spring has chosen for a {@code @Scheduled} annotation: its clock, threads and observations. */
final class JobScheduler {

    private final ScheduledTaskRegistrar registrar;
    private final String qualifier;
    private final Object bean;
    private final Method method;
    private volatile @Nullable Clock clock;

    JobScheduler(ScheduledTaskRegistrar registrar, String qualifier, Object bean, Method method) {
        this.registrar = registrar;
        this.qualifier = qualifier;
        this.bean = bean;
        this.method = method;
    }

    /** Returns a task that Spring gives to this scheduler, and shows under the name of the method. */
    Runnable task(Runnable action) {
        return new SchedulingAwareRunnable() {
            @Override
            public void run() {
                action.run();
            }

            @Override
            public String getQualifier() {
                return qualifier;
            }

            @Override
            public String toString() {
                return method.getDeclaringClass().getName() + "." + method.getName();
            }
        };
    }

    Instant now() {
        return clock().instant();
    }

    @Nullable Instant next(Trigger trigger, Instant after) {
        return trigger.nextExecution(new SimpleTriggerContext(Clock.fixed(after, clock().getZone())));
    }

    /** Spring's router shows the clock of the scheduler behind it only to triggers. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing is scheduled
    private Clock clock() {
        TaskScheduler scheduler = registrar.getScheduler();
        if (clock == null && scheduler != null) {
            scheduler.schedule(task(() -> {}), context -> {
                clock = context.getClock();
                return null;
            });
        }
        return Objects.requireNonNullElseGet(clock, Clock::systemDefaultZone);
    }

    /** Returns null if the scheduler takes no tasks, since the application is starting or stopping. */
    @Nullable Future<?> at(Instant time, Runnable action) {
        TaskScheduler scheduler = registrar.getScheduler();
        try {
            return scheduler == null ? null : scheduler.schedule(task(action), time);
        } catch (RejectedExecutionException e) {
            return null;
        }
    }

    /**
     * Begins a call of the method: on the scheduler that the annotation names, otherwise on this thread. The default scheduler has
     * one thread, on which a long job would hold up all others that this instance runs for the cluster.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the failure is listed in any case
    Mono<Void> run(Mono<Void> call) {
        return Mono.create(sink -> {
            if (qualifier.isEmpty() || at(now(), () -> toErrorHandler(begin(call, sink))) == null) {
                Throwable failure = begin(call, sink);
                if (failure != null) {
                    at(now(), () -> toErrorHandler(failure));
                }
            }
        });
    }

    private static void toErrorHandler(@Nullable Throwable failure) {
        if (failure != null) {
            ReflectionUtils.rethrowRuntimeException(failure);
        }
    }

    /** Returns the failure of the call, if it has failed already. */
    private @Nullable Throwable begin(Mono<Void> call, MonoSink<Void> sink) {
        ScheduledTaskObservationContext context = new ScheduledTaskObservationContext(bean, method);
        Observation observation = ScheduledTaskObservationDocumentation.TASKS_SCHEDULED_EXECUTION.observation(
                null,
                new DefaultScheduledTaskObservationConvention(),
                () -> context,
                Objects.requireNonNullElse(registrar.getObservationRegistry(), ObservationRegistry.NOOP));
        AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();
        Mono<Void> observed = call.doOnSuccess(done -> context.setComplete(true))
                .doOnError(failure::set)
                .doOnError(observation::error)
                .doOnTerminate(observation::stop)
                .contextWrite(values -> values.put(ObservationThreadLocalAccessor.KEY, observation));
        try {
            observation.start().scoped(() -> sink.onCancel(observed.subscribe(null, sink::error, sink::success)));
        } catch (RuntimeException e) { // of a handler of observations
            sink.error(e);
        }
        return failure.get();
    }
}
