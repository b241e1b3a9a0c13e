package dev.corrosion.spring.listener;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.scheduling.config.ScheduledTaskRegistrar;
import org.springframework.util.ClassUtils;

class JobRenewalTests {

    private final Timeline timeline = new Timeline();
    private final AtomicReference<@Nullable Object> current = new AtomicReference<>();
    private final AtomicBoolean isBroken = new AtomicBoolean();
    private final List<Long> creations = new CopyOnWriteArrayList<>();
    private final List<Object> scheduled = new CopyOnWriteArrayList<>();
    private final JobScheduler scheduler = scheduler();
    private final JobRenewal renewal =
            new JobRenewal("report", this::lookUp, scheduled::remove, scheduler, () -> false);

    private JobScheduler scheduler() {
        ScheduledTaskRegistrar registrar = new ScheduledTaskRegistrar();
        registrar.setScheduler(timeline);
        return new JobScheduler(registrar, "", "bean", ClassUtils.getMethod(Runnable.class, "run"));
    }

    /** A broken bean fails after its jobs were scheduled, as in a later post-processor. */
    private Object lookUp() {
        Object instance = current.get();
        if (instance == null) {
            instance = new Object();
            creations.add(timeline.millis());
            scheduled.add(instance);
            renewal.created(instance, scheduler, true);
            if (isBroken.get()) {
                throw new BeanCreationException("no paper");
            }
            current.set(instance);
        }
        return instance;
    }

    @Test
    void failedCreationIsRetriedEveryTenSecondsAndLeavesNoJobs() {
        isBroken.set(true);
        renewal.destroyed();
        renewal.destroyed();
        timeline.advanceTo(1, timeline::runDueTasks);
        creations.clear();

        timeline.advanceTo(25, timeline::runDueTasks);
        isBroken.set(false);
        timeline.advanceTo(60, timeline::runDueTasks);

        assertThat(creations).containsExactly(10_000L, 20_000L, 30_000L);
        assertThat(scheduled).containsExactly(current.get());
        assertThat(timeline.errors).isEmpty();
    }
}
