package dev.corrosion.spring.listener;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;

/**
 * Creates a bean with jobs again that its scope has dropped, as at a refresh. Otherwise the jobs would rest until somebody uses the
 * bean.
 *
 * <p>Also cancels the jobs of dropped instances, since the refresh scope does not destroy all of them. It forgets an instance that it
 * drops during its creation, and may later destroy that instance in place of the current one. So a creation or destruction is only a
 * reason to ask the scope for the current instance.
 */
final class JobRenewal {

    private static final Logger log = LoggerFactory.getLogger(JobRenewal.class);

    private static final Duration RETRY = Duration.ofSeconds(10);

    private final String beanName;
    private final Supplier<Object> lookUp;
    private final Consumer<Object> cancel;
    private final BooleanSupplier isClosing;

    /** The instances in the refresh scope that may have scheduled jobs. */
    private final List<Object> instances = new CopyOnWriteArrayList<>();

    /** While a retry is due, creations start no check: each failed one would otherwise lead to the next at once. */
    private final AtomicBoolean isFailing = new AtomicBoolean();

    /** The scheduler of the latest instance. An older one would keep its instance in memory. */
    private volatile JobScheduler scheduler;

    /** @param lookUp returns the current instance, which it creates if there is none */
    JobRenewal(
            String beanName,
            Supplier<Object> lookUp,
            Consumer<Object> cancel,
            JobScheduler scheduler,
            BooleanSupplier isClosing) {
        this.beanName = beanName;
        this.lookUp = lookUp;
        this.cancel = cancel;
        this.scheduler = scheduler;
        this.isClosing = isClosing;
    }

    /** @param isOnly whether the scope has one instance at a time, as the refresh scope does */
    void created(Object instance, JobScheduler ofInstance, boolean isOnly) {
        scheduler = ofInstance;
        if (isOnly) {
            instances.add(instance);
            if (!isFailing.get()) {
                checkAfter(Duration.ZERO);
            }
        }
    }

    void destroyed() {
        checkAfter(Duration.ZERO);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the task does nothing after a stop
    private void checkAfter(Duration delay) {
        if (!isClosing.getAsBoolean()) {
            scheduler.at(scheduler.now().plus(delay), () -> check(!delay.isZero()));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void check(boolean isRetry) {
        if (isClosing.getAsBoolean()) {
            return;
        }
        List<Object> dropped = new ArrayList<>(instances); // not those that a refresh during the lookup creates
        try {
            var unused = lookUp.get(); // waits for a creation, whose instance may have been dropped meanwhile
            Object current = lookUp.get();
            dropped.removeIf(instance -> instance == current);
            if (isFailing.getAndSet(false)) {
                checkAfter(Duration.ZERO);
            }
        } catch (BeansException e) { // the scope has no instance, so all were dropped
            log.error("The jobs of bean {} are not scheduled until it can be created again", beanName, e);
            if (!isFailing.getAndSet(true) || isRetry) {
                checkAfter(RETRY);
            }
        }
        for (Object instance : dropped) {
            instances.removeIf(other -> other == instance);
            cancel.accept(instance);
        }
    }
}
