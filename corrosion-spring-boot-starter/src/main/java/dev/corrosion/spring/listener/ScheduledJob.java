package dev.corrosion.spring.listener;

import dev.corrosion.Statement;
import dev.corrosion.delivery.OneTimeJob;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Mono;

/**
 * Method with {@link OncePerCluster}: a listener for the runs that its schedules request. It becomes one with its first schedule,
 * so an instance on which Spring does not schedule the method gets no runs of the others either.
 */
final class ScheduledJob {

    private static final Logger log = LoggerFactory.getLogger(ScheduledJob.class);

    private final Supplier<CorrosionListeners> listeners;
    private final String name;
    private final List<JobSchedule> schedules = new CopyOnWriteArrayList<>();
    private final AtomicReference<@Nullable Runnable> registration = new AtomicReference<>();
    private volatile @Nullable ListenerMethod listener;
    private volatile @Nullable OneTimeJob identity;
    private volatile boolean isOneTime;

    ScheduledJob(BeanFactory beans, String name) {
        this.listeners = SingletonSupplier.of(() -> beans.getBean(CorrosionListeners.class));
        this.name = name;
    }

    /** Sets the method, and what registers it as a listener. With scoped beans this may come after the first schedule. */
    void found(ListenerMethod method, OneTimeJob identity, Consumer<ListenerMethod> register) {
        this.identity = identity;
        ListenerMethod scheduled = method.within(this::run);
        listener = scheduled;
        registration.set(() -> register.accept(scheduled));
        registerIfScheduled();
    }

    void add(JobSchedule schedule) {
        schedules.add(schedule);
        isOneTime = schedules.stream().noneMatch(JobSchedule::repeats);
        registerIfScheduled();
    }

    void remove(JobSchedule schedule) {
        schedules.remove(schedule);
        schedule.cancel();
    }

    private void registerIfScheduled() {
        Runnable register = schedules.isEmpty() ? null : registration.getAndSet(null);
        if (register != null) {
            register.run();
        }
    }

    /** Returns whether no schedule repeats, so that the job runs once in the life of the cluster. */
    boolean isOneTime() {
        return isOneTime;
    }

    private Mono<Void> run(Mono<Void> call) {
        return isOneTime
                ? listeners
                        .get()
                        .oneTimeRuns()
                        .job(Objects.requireNonNull(identity), Mono.defer(() -> onScheduler(call)))
                : onScheduler(call);
    }

    /** See {@link OneTimeRuns#checkRequest}. */
    void checkRequest(String task) {
        listeners.get().oneTimeRuns().checkRequest(Objects.requireNonNull(identity), task);
    }

    private Mono<Void> onScheduler(Mono<Void> call) {
        List<JobSchedule> all = List.copyOf(schedules);
        if (all.isEmpty()) { // its bean is being refreshed
            return call;
        }
        JobSchedule cause = all.stream()
                .filter(JobSchedule::hasRequestedLatestRun)
                .findFirst()
                .orElse(all.get(0));
        Mono<Void> ended = Mono.defer(cause::ended)
                .doOnError(
                        e -> log.warn("Failed to store the end of a run of {}, so the next one may be early", name, e))
                .onErrorComplete();
        return cause.scheduler()
                .run(call)
                .onErrorResume(e -> ended.then(Mono.error(e)))
                .then(ended);
    }

    /** Returns the rows of a schedule; null while the listener is not running, or does not know its name in the cluster. */
    @Nullable ScheduledRuns runs(String suffix) {
        String task = listeners.get().storedName(listener());
        return task == null
                ? null
                : new ScheduledRuns(listeners.get().template().corrosion(), task, task + suffix);
    }

    /** Returns whether a run has been requested and has not ended, on any instance. */
    boolean isBusy() {
        return listeners.get().isBusy(listener());
    }

    Mono<Void> write(List<Statement> statements) {
        return listeners.get().template().execute(statements).then();
    }

    private ListenerMethod listener() {
        ListenerMethod found = listener;
        if (found == null) {
            throw new InvalidListenerException(
                    name, "@OncePerCluster cannot reach its bean: make it a singleton with @Component", null);
        }
        return found;
    }
}
