package dev.corrosion.spring.listener;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import org.springframework.scheduling.Trigger;
import org.springframework.scheduling.config.CronTask;
import org.springframework.scheduling.config.FixedDelayTask;
import org.springframework.scheduling.config.FixedRateTask;
import org.springframework.scheduling.config.IntervalTask;
import org.springframework.scheduling.config.OneTimeTask;
import org.springframework.scheduling.config.Task;
import reactor.core.publisher.Mono;

/**
 * One {@code @Scheduled} annotation of a job. Spring reads it and calls {@link #run} in place of the method, on all instances.
 *
 * <p>Times of a cron expression are the same on all instances, and identify the run. With a rate or delay each instance is called
 * at times of its own, once in each period; it then sets an alarm for the time at which the run of the cluster is due.
 */
final class JobSchedule implements Runnable {

    private static final Duration SHORTEST_PERIOD = Duration.ofSeconds(1);

    /** Time by which a scheduler may be too early. */
    private static final Duration EARLY = Duration.ofMillis(500);

    private static final Duration LONGEST_CRON_PERIOD = Duration.ofDays(3000);
    private static final Duration CHECK_OF_JOIN = Duration.ofMillis(100);
    private static final Duration CHECK_OF_INSTANCES = Duration.ofSeconds(2);

    private final ScheduledJob job;
    private final Task task;
    private final JobScheduler scheduler;
    private final boolean isOnly;

    private volatile boolean hasJoined;
    private @Nullable Future<?> alarm;
    private boolean isCancelled;

    /**
     * @param task what Spring has made of the annotation
     * @param isOnly whether the method has no other schedule
     */
    JobSchedule(ScheduledJob job, Task task, JobScheduler scheduler, boolean isOnly) {
        if (task instanceof IntervalTask periodic
                && periodic.getIntervalDuration().compareTo(SHORTEST_PERIOD) < 0) {
            throw new IllegalArgumentException("its period is "
                    + periodic.getIntervalDuration().toMillis() + " ms, but @OncePerCluster needs at least 1 s");
        }
        this.job = job;
        this.task = task;
        this.scheduler = scheduler;
        this.isOnly = isOnly;
    }

    boolean repeats() {
        return !(task instanceof OneTimeTask);
    }

    private @Nullable ScheduledRuns runs() {
        return job.runs(isOnly && repeats() ? "" : "#" + describe());
    }

    private String describe() {
        if (task instanceof IntervalTask periodic) {
            return (task instanceof FixedRateTask ? "rate " : "delay ") + periodic.getIntervalDuration() + " "
                    + periodic.getInitialDelayDuration();
        }
        return task instanceof CronTask cron
                ? cron.getExpression()
                : (job.isOneTime() ? "once " : "start ") + ((OneTimeTask) task).getInitialDelayDuration();
    }

    JobScheduler scheduler() {
        return scheduler;
    }

    @Override
    public void run() {
        Instant now = scheduler.now();
        ScheduledRuns runs = runs();
        if (runs == null || !(hasJoined || runs.hasJoined())) {
            setAlarm(now.plus(CHECK_OF_JOIN), this);
            return;
        }
        boolean isFirst = !hasJoined;
        hasJoined = true;
        if (task instanceof CronTask cron) {
            Instant time = lastTime(cron.getTrigger(), now.plus(EARLY));
            if (time != null && !isUnderWay(runs)) {
                job.write(runs.request(time.toEpochMilli(), time, time.minusMillis(1), now))
                        .block();
            }
        } else if (task instanceof IntervalTask periodic) {
            Duration period = periodic.getIntervalDuration();
            Instant due = requestIfDue(period, now, isFirst);
            if (due != null) {
                setAlarm(due, () -> requestIfDue(period, Collections.max(List.of(due, scheduler.now())), false));
            }
        } else if (!job.isOneTime()) {
            requestAtStart(runs);
        } else if (runs.wasRequested()) {
            job.checkRequest(runs.task());
        } else {
            Instant time = Instant.now();
            job.write(runs.request(null, time, null, time)).block();
        }
    }

    /** Returns the last time of the trigger that is not after this one, or null if there is none in the past years. */
    private @Nullable Instant lastTime(Trigger trigger, Instant latest) {
        Instant found = null;
        for (Duration back = Duration.ofSeconds(2);
                found == null && back.compareTo(LONGEST_CRON_PERIOD) < 0;
                back = back.multipliedBy(2)) {
            for (Instant time = scheduler.next(trigger, latest.minus(back));
                    time != null && !time.isAfter(latest);
                    time = scheduler.next(trigger, time)) {
                found = time;
            }
        }
        return found;
    }

    /** Returns the time of the next run; null if it is not known yet. */
    private @Nullable Instant requestIfDue(Duration period, Instant now, boolean isFirst) {
        ScheduledRuns runs = runs();
        if (runs == null) {
            return null;
        }
        // Asked first, since a run stores its end before it counts as handled.
        boolean mustWait = task instanceof FixedDelayTask && isUnderWay(runs);
        Instant last = runs.last(now);
        Instant due = last == null ? now : last.plus(period);
        if (due.isAfter(now)) {
            return due;
        } else if (mustWait) {
            return null;
        }
        // A late call does not shift a rate, unless no instance was running.
        Instant time = task instanceof FixedRateTask && !isFirst && now.isBefore(due.plus(period)) ? due : now;
        job.write(runs.request(null, time, last, now)).block();
        return time.plus(period);
    }

    /** Requests a run of a repeating job when no instance is left that was running at the last one. Uses the clock of the nodes. */
    private void requestAtStart(ScheduledRuns runs) {
        Instant now = Instant.now();
        Instant last = runs.last(now);
        if (last == null || !runs.hasInstanceSince(last)) {
            job.write(runs.request(null, now, last, now)).block();
        } else if (runs.node().status().startedAt().isAfter(last)) {
            setAlarm(scheduler.now().plus(CHECK_OF_INSTANCES), this);
        }
    }

    private boolean isUnderWay(ScheduledRuns runs) {
        return job.isBusy() && runs.isLatest();
    }

    boolean hasRequestedLatestRun() {
        ScheduledRuns runs = runs();
        return runs != null && runs.isLatest();
    }

    /** Stores the end of a run: a delay counts from it, and times of a cron expression before it are left out. */
    Mono<Void> ended() {
        ScheduledRuns runs = runs();
        return runs != null && (task instanceof FixedDelayTask || task instanceof CronTask)
                ? job.write(List.of(runs.ended(scheduler.now())))
                : Mono.empty();
    }

    private synchronized void setAlarm(Instant time, Runnable action) {
        if (alarm != null) {
            alarm.cancel(false);
        }
        alarm = isCancelled ? null : scheduler.at(time, action);
    }

    synchronized void cancel() {
        isCancelled = true;
        if (alarm != null) {
            alarm.cancel(false);
        }
    }
}
