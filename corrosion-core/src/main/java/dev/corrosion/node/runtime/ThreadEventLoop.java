package dev.corrosion.node.runtime;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.Ticks;
import dev.corrosion.store.ThreadActivity;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Event loop with one thread. A task that throws is logged and reported, and does not stop the loop. */
public final class ThreadEventLoop implements EventLoop {

    private static final QueuedLog log = new QueuedLog(ThreadEventLoop.class);

    private final ScheduledExecutorService executor;
    private final Consumer<Throwable> onFailure;
    private final ThreadActivity occupation = new ThreadActivity();

    public ThreadEventLoop(String name, Consumer<Throwable> onFailure) {
        this(thread(name), onFailure);
    }

    /** @param executor has one thread, which ends with this loop at the latest */
    public ThreadEventLoop(ScheduledExecutorService executor, Consumer<Throwable> onFailure) {
        this.executor = executor;
        this.onFailure = onFailure;
    }

    private static ScheduledExecutorService thread(String name) {
        ScheduledThreadPoolExecutor own = new ScheduledThreadPoolExecutor(1, Threads.named("corrosion-" + name));
        own.setRemoveOnCancelPolicy(true);
        return own;
    }

    @Override
    public long now() {
        return System.nanoTime();
    }

    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            log.debug("Dropped an event, because the event loop is closed");
        }
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        scheduleRevocable(delay, task);
    }

    @Override
    public void scheduleTick(Duration period, Runnable check) {
        schedule(Duration.ofNanos(Ticks.untilNext(period.toNanos(), now())), check);
    }

    @Override
    public Runnable scheduleRevocable(Duration delay, Runnable task) {
        try {
            ScheduledFuture<?> timer = executor.schedule(guarded(task), delay.toNanos(), TimeUnit.NANOSECONDS);
            return () -> cancel(timer);
        } catch (RejectedExecutionException e) {
            log.debug("Dropped a timer, because the event loop is closed");
            return () -> {};
        }
    }

    private static void cancel(ScheduledFuture<?> timer) {
        try {
            timer.cancel(false);
        } catch (RejectedExecutionException e) { // Netty removes the timer on its thread
            log.debug("Left a timer, because the event loop is closed");
        }
    }

    @Override
    public void close() {
        Threads.stop(executor, 5, () -> log.warn("The event loop did not stop within 5 s"));
    }

    @Override
    public ThreadActivity occupation() {
        return occupation;
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                occupation.begin();
                task.run();
            } catch (RuntimeException | Error e) {
                Errors.survive(e, onFailure);
            } finally {
                occupation.end();
            }
        };
    }
}
