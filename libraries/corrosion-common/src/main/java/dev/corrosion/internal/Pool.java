package dev.corrosion.internal;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * An executor for tasks that may block, which has threads only while it has tasks. All pools of the process borrow from one
 * supply, which lends the thread that was returned last, so the others end. The supply has no limit of its own, so a pool
 * never waits for another. A borrowed thread has the name of the pool.
 */
public final class Pool extends AbstractExecutorService {

    /** Name of the threads that no pool has borrowed. */
    public static final String IDLE = "corrosion-idle";

    static final long IDLE_SECONDS = 3;

    private static final Logger log = LoggerFactory.getLogger(Pool.class);

    /** A {@link SynchronousQueue} that is not fair serves the thread that has waited least. */
    private static final Executor SUPPLY = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.shared(IDLE));

    private static final Pool TASKS = growing("corrosion-tasks", failure -> {});
    private static final Scheduler ELASTIC = TASKS.asScheduler();

    private final Executor supply;
    private final String name;
    private final int threads;
    private final long maxTasks;
    private final Consumer<Throwable> onFailure;
    private final CountDownLatch terminated = new CountDownLatch(1);

    // Guarded by this.
    private final Queue<Runnable> waiting = new ArrayDeque<>(1);
    private final List<Thread> running = new ArrayList<>(1);
    private final @Nullable BlockedThreads blocked;
    private int borrowed;
    private boolean looking;
    private boolean shutdown;

    /**
     * @param threads number of tasks that may run at a time
     * @param queued number of tasks that may wait; further ones are rejected
     */
    public Pool(String name, int threads, int queued) {
        this(name, threads, queued, failure -> {});
    }

    /** @param onFailure is told what a task has thrown, after it is logged; must not throw */
    public Pool(String name, int threads, int queued, Consumer<Throwable> onFailure) {
        this(SUPPLY, name, threads, queued, onFailure);
    }

    Pool(Executor supply, String name, int threads, int queued, Consumer<Throwable> onFailure) {
        this(supply, name, threads, queued, onFailure, null);
    }

    private Pool(
            Executor supply,
            String name,
            int threads,
            int queued,
            Consumer<Throwable> onFailure,
            @Nullable BlockedThreads blocked) {
        this.blocked = blocked;
        this.onFailure = onFailure;
        this.supply = supply;
        this.name = name;
        this.threads = threads;
        this.maxTasks = (long) threads + queued;
    }

    /** Returns a pool for code of the application, which adds threads in place of blocked ones. Callers limit the number of tasks. */
    public static Pool growing(String name, Consumer<Throwable> onFailure) {
        return new Pool(
                SUPPLY,
                name,
                Schedulers.DEFAULT_BOUNDED_ELASTIC_SIZE,
                Integer.MAX_VALUE,
                onFailure,
                new BlockedThreads());
    }

    /** Returns a warning while tasks wait because all threads that this pool may have are blocked. */
    public synchronized List<String> warnings() {
        if (blocked == null || waiting.isEmpty() || blocked.count() < threads + BlockedThreads.MAX_REPLACED) {
            return List.of();
        }
        return List.of("all " + blocked.count() + " threads of " + name + " are blocked, so other subscribers wait:"
                + " find the blocking code in a thread dump, and move it to a scheduler of your own with publishOn");
    }

    /** Returns the {@link #warnings} of the {@link #elastic} pool. */
    public static List<String> elasticWarnings() {
        return TASKS.warnings();
    }

    /** Returns a scheduler whose tasks never queue behind those of others. It need not be disposed. Callers limit the number of tasks. */
    public static Scheduler scheduler(String name, int threads) {
        return new Pool(name, threads, Integer.MAX_VALUE).asScheduler();
    }

    /** Returns the shared scheduler in place of Reactor's {@code boundedElastic()}, which keeps a thread for each worker. */
    public static Scheduler elastic() {
        return ELASTIC;
    }

    /** Returns a scheduler that shuts this pool down when it is disposed. */
    public Scheduler asScheduler() {
        return new PoolScheduler(this);
    }

    /** Returns a pool that runs one task at a time, on the threads of this one. */
    Pool serial() {
        return new Pool(this, name, 1, Integer.MAX_VALUE, onFailure);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (shutdown || waiting.size() + running.size() >= maxTasks) {
                throw new RejectedExecutionException(name + (shutdown ? " is shut down" : " has too many tasks"));
            }
            waiting.add(task);
            if (borrowed >= allowed()) {
                lookLater(Thread.currentThread().getContextClassLoader());
                return;
            }
            borrowed++;
        }
        borrow(Thread.currentThread().getContextClassLoader());
    }

    private int allowed() {
        return blocked == null ? threads : threads + Math.min(blocked.count(), BlockedThreads.MAX_REPLACED);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private void lookLater(@Nullable ClassLoader loader) {
        BlockedThreads watched = blocked;
        if (watched != null && !looking) {
            looking = true;
            PoolScheduler.TIMER.schedule(
                    () -> look(watched, loader), BlockedThreads.LOOK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Replaces the threads that are blocked, as long as tasks wait. */
    private void look(BlockedThreads watched, @Nullable ClassLoader loader) {
        int more;
        synchronized (this) {
            looking = false;
            if (waiting.isEmpty()) {
                return;
            }
            watched.lookAt(running);
            more = Math.max(0, Math.min(waiting.size(), allowed() - borrowed));
            borrowed += more;
            lookLater(loader);
        }
        for (int i = 0; i < more; i++) {
            borrow(loader);
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // a failure is handled here again
    private void borrow(@Nullable ClassLoader loader) {
        try {
            supply.execute(() -> work(loader));
        } catch (OutOfMemoryError e) { // the system refuses another thread
            PoolScheduler.TIMER.schedule(() -> borrow(loader), 100, TimeUnit.MILLISECONDS);
        }
    }

    private void work(@Nullable ClassLoader loader) {
        Thread thread = Thread.currentThread();
        String formerName = thread.getName();
        thread.setName(name);
        thread.setContextClassLoader(loader);
        for (Runnable task = next(thread); task != null; task = next(thread)) {
            try {
                task.run();
            } catch (Throwable e) { // the other tasks must run, whatever it is
                log.error("A task of {} has failed", name, e);
                onFailure.accept(e);
            }
        }
        thread.setContextClassLoader(null);
        thread.setName(formerName);
    }

    private synchronized @Nullable Runnable next(Thread thread) {
        running.remove(thread);
        if (blocked != null) {
            blocked.taskEnded(thread);
        }
        Thread.interrupted(); // an interrupt was meant for the former task
        Runnable task = borrowed > allowed() ? null : waiting.poll();
        if (task != null) {
            running.add(thread);
        } else if (--borrowed == 0 && shutdown) {
            terminated.countDown();
        } else if (!waiting.isEmpty()) {
            lookLater(thread.getContextClassLoader());
        }
        return task;
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        if (borrowed == 0) {
            terminated.countDown();
        }
    }

    /** Does not interrupt the caller, so a task may shut its own pool down. */
    @Override
    public synchronized List<Runnable> shutdownNow() {
        shutdown();
        List<Runnable> dropped = List.copyOf(waiting);
        waiting.clear();
        for (Thread thread : running) {
            if (!thread.equals(Thread.currentThread())) {
                thread.interrupt();
            }
        }
        return dropped;
    }

    @Override
    public synchronized boolean isShutdown() {
        return shutdown;
    }

    @Override
    public boolean isTerminated() {
        return terminated.getCount() == 0;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) throws InterruptedException {
        return terminated.await(timeout, unit);
    }
}
