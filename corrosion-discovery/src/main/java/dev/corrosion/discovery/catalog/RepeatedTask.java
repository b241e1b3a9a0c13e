package dev.corrosion.discovery.catalog;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.FailureLog;
import dev.corrosion.internal.Pool;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Scheduler;

/** Runs a task again and again on a thread of its own, and logs when it begins and ceases to fail. Thread-safe. */
public final class RepeatedTask {

    private static final Logger log = LoggerFactory.getLogger(RepeatedTask.class);

    private final String purpose;
    private final Callable<Duration> task;
    private final Duration retry;
    private final Scheduler thread;

    /** Identifies the runs since the last start. A stop does not interrupt a transaction. */
    private volatile @Nullable Object generation;

    private final FailureLog failures = new FailureLog(log);

    /**
     * @param retry time from a failure until the next run
     * @param task returns the time until its next run
     */
    public RepeatedTask(String threadName, String purpose, Duration retry, Callable<Duration> task) {
        this.thread = Pool.scheduler(threadName, 1);
        this.retry = retry;
        this.purpose = purpose;
        this.task = task;
    }

    public void start(Duration delay) {
        Object started = new Object();
        generation = started;
        schedule(started, delay);
    }

    public void stop() {
        generation = null;
    }

    public boolean isRunning() {
        return generation != null;
    }

    private void schedule(Object started, Duration delay) {
        thread.schedule(
                () -> {
                    if (started.equals(generation)) {
                        schedule(started, runOnce());
                    }
                },
                delay.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    public synchronized Duration runOnce() {
        try {
            Duration next = task.call();
            failures.succeeded("This node can {} again", purpose);
            return next;
        } catch (Exception | Error e) {
            Errors.awaitRoom(e);
            failures.failed("Failed to {}; trying again: {}", purpose, e.toString());
            log.debug("The cause was", e);
            return retry;
        }
    }
}
