package dev.corrosion.node.runtime;

import dev.corrosion.store.ThreadActivity;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** Runs the state machines of a node. Tasks run in order and must not block. Thread-safe. */
public interface EventLoop extends AutoCloseable {

    /** Returns the time of the state machines: monotonic, in nanoseconds. */
    long now();

    void execute(Runnable task);

    void schedule(Duration delay, Runnable task);

    /** Schedules the next run of a periodic check. The check may run early, to share a wake-up with other checks. */
    default void scheduleTick(Duration period, Runnable check) {
        schedule(period, check);
    }

    /**
     * Schedules a task that is usually cancelled.
     *
     * @return cancels the task if it has not run; any thread
     */
    default Runnable scheduleRevocable(Duration delay, Runnable task) {
        AtomicBoolean over = new AtomicBoolean();
        schedule(delay, () -> {
            if (over.compareAndSet(false, true)) {
                task.run();
            }
        });
        return () -> over.set(true);
    }

    /** Returns what the thread of this loop is doing. */
    ThreadActivity occupation();

    /** Drops all tasks that have not run. */
    @Override
    void close();
}
