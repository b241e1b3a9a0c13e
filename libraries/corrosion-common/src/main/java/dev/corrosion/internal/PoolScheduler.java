package dev.corrosion.internal;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Exceptions;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * A {@link Pool} as a scheduler of Reactor, or as one of its workers. Disposing of it interrupts its tasks; disposing of a task
 * does not. A periodic task goes on after a failure, and its period begins when a run has ended.
 */
final class PoolScheduler implements Scheduler, Scheduler.Worker {

    // Created in advance, for a full heap.
    private static final Consumer<Runnable> RUN = Runnable::run;
    private static final Consumer<Task> REPEAT = Task::repeat;
    private static final Consumer<ScheduledThreadPoolExecutor> REVIVE = ScheduledThreadPoolExecutor::prestartCoreThread;

    /** Only hands tasks to their pools, so none of them can delay another. Its thread ends when nothing is scheduled. */
    static final ScheduledThreadPoolExecutor TIMER = new ScheduledThreadPoolExecutor(1, PoolScheduler::timerThread);

    static {
        TIMER.setRemoveOnCancelPolicy(true);
        TIMER.setKeepAliveTime(Pool.IDLE_SECONDS, TimeUnit.SECONDS);
        TIMER.allowCoreThreadTimeOut(true);
    }

    private final Pool pool;
    private final Set<Task> tasks = ConcurrentHashMap.newKeySet(1);

    PoolScheduler(Pool pool) {
        this.pool = pool;
    }

    /** Even waiting needs memory. The executor then loses its thread, and has no memory for another. */
    private static Thread timerThread(Runnable work) {
        return Threads.shared("corrosion-timer").newThread(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                Errors.survive(e);
                Errors.insist(REVIVE, TIMER);
            }
        });
    }

    /** Runs a step on the timer, and repeats it while memory runs out. */
    static Future<?> later(Runnable step, long nanos) {
        return TIMER.schedule(() -> Errors.insist(RUN, step), nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable task) {
        return schedule(task, 0, TimeUnit.NANOSECONDS);
    }

    @Override
    public Disposable schedule(Runnable task, long delay, TimeUnit unit) {
        return schedulePeriodically(task, delay, -1, unit);
    }

    @Override
    public Disposable schedulePeriodically(Runnable action, long delay, long period, TimeUnit unit) {
        return schedule(action, unit.toNanos(delay), period < 0 ? null : () -> unit.toNanos(period));
    }

    /** @param pause returns the nanoseconds from the end of a run to the next; null if the task runs once */
    Disposable schedule(Runnable action, long delayNanos, @Nullable LongSupplier pause) {
        Task task = new Task(Schedulers.onSchedule(action), pause);
        tasks.add(task); // before the pool is asked; dispose() does both in the opposite order
        if (isDisposed()) {
            task.dispose();
            throw Exceptions.failWithRejected();
        }
        task.runIn(delayNanos);
        return task;
    }

    @Override
    public Worker createWorker() {
        return new QuietWorker(new PoolScheduler(pool.serial()));
    }

    @Override
    public void dispose() {
        pool.shutdownNow();
        tasks.forEach(Task::dispose);
    }

    @Override
    public boolean isDisposed() {
        return pool.isShutdown();
    }

    private final class Task implements Runnable, Disposable {

        private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

        /** Null if the task runs once. */
        private final @Nullable LongSupplier pause;

        /** Null when the task is disposed. */
        private volatile @Nullable Runnable action;

        private @Nullable Future<?> timer;

        /** Number of the timer that counts. One whose scheduling has failed may fire nevertheless. */
        private volatile long turn;

        Task(Runnable action, @Nullable LongSupplier pause) {
            this.action = action;
            this.pause = pause;
        }

        synchronized void runIn(long nanos) {
            if (action != null && nanos > 0) {
                long own = turn + 1;
                turn = own;
                timer = later(
                        () -> {
                            if (own == turn) {
                                pool.execute(this);
                            }
                        },
                        nanos);
            } else if (action != null) {
                pool.execute(this);
            }
        }

        @Override
        public void run() {
            Runnable current = action;
            try {
                if (current != null) {
                    Thread.currentThread().setContextClassLoader(loader);
                    current.run();
                }
            } finally {
                Errors.insist(REPEAT, this);
            }
        }

        private void repeat() {
            if (pause == null || pool.isShutdown()) {
                dispose();
            } else {
                runIn(pause.getAsLong());
            }
        }

        @Override
        public void dispose() {
            synchronized (this) {
                action = null;
                if (timer != null) {
                    timer.cancel(false);
                }
            }
            tasks.remove(this);
        }

        @Override
        public boolean isDisposed() {
            return action == null;
        }
    }
}
