package dev.corrosion.internal;

import java.util.ArrayList;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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

    /** A {@link SynchronousQueue} that is not fair serves the thread that has waited least. */
    private static final Executor SUPPLY = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, IDLE_SECONDS, TimeUnit.SECONDS, new SynchronousQueue<>(), Threads.shared(IDLE));

    /** Created in advance, for a full heap. */
    private static final Consumer<LogContext> ENTER = LogContext::enter;

    /** The pools that are {@link #reported}, with their remedies. */
    private static final Map<Pool, String> REPORTED = new ConcurrentHashMap<>();

    private static final String REMEDY =
            "find the blocking code in a thread dump, and move it to a scheduler of your own with publishOn";

    private static final Pool TASKS = growing("corrosion-tasks", failure -> {}).reported(REMEDY);
    private static final Scheduler ELASTIC = TASKS.asScheduler();

    private final Executor supply;
    private final String name;
    private final int threads;
    private final long maxTasks;
    private final Consumer<Throwable> onFailure;
    private final LogContext logContext;
    private final CountDownLatch terminated = new CountDownLatch(1);

    // Guarded by this.
    @SuppressWarnings("JdkObsolete") // an ArrayDeque loses its elements if it has no memory to grow
    private final Queue<Runnable> waiting = new LinkedList<>();

    private final ArrayList<Thread> running = new ArrayList<>(1);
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

    /** @param onFailure is told what a task has thrown, after it is logged */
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
        if (supply instanceof Pool parent) {
            this.logContext = parent.logContext;
        } else { // code of the application may use any database
            this.logContext = blocked == null ? LogContext.current() : LogContext.NONE;
        }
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
        return List.of("all " + blocked.count() + " threads of " + name + " are blocked, so other subscribers wait: "
                + REPORTED.getOrDefault(this, REMEDY));
    }

    /** Lets the nodes of the process show the {@link #warnings} of this pool, until it is shut down. */
    public Pool reported(String remedy) {
        REPORTED.put(this, remedy);
        return this;
    }

    /** Returns the {@link #warnings} of the {@link #elastic} pool, and of the others that are {@link #reported}. */
    public static List<String> elasticWarnings() {
        return REPORTED.keySet().stream()
                .flatMap(pool -> pool.warnings().stream())
                .toList();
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
            if (borrowed >= allowed() && (blocked == null || looking)) {
                return;
            }
        }
        try {
            borrow(Thread.currentThread().getContextClassLoader());
        } catch (OutOfMemoryError e) {
            Errors.note(e);
            withdraw(task, e);
        }
    }

    /** Tells the caller that its task will not run, unless a thread has taken it. */
    private synchronized void withdraw(Runnable task, OutOfMemoryError cause) {
        if (waiting.remove(task)) {
            signalEnd();
            throw cause;
        }
    }

    private int allowed() {
        return blocked == null ? threads : threads + Math.min(blocked.count(), BlockedThreads.MAX_REPLACED);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it does not fail
    private synchronized void lookLater(@Nullable ClassLoader loader) {
        if (!looking) {
            PoolScheduler.later(() -> look(loader), TimeUnit.MILLISECONDS.toNanos(BlockedThreads.LOOK_MILLIS));
            looking = true;
        }
    }

    /** Replaces the threads that are blocked or were refused, as long as tasks wait. */
    private void look(@Nullable ClassLoader loader) {
        int more;
        synchronized (this) {
            looking = false;
            if (blocked != null && !waiting.isEmpty()) {
                blocked.lookAt(running);
                lookLater(loader);
            }
            more = Math.min(waiting.size(), allowed() - borrowed);
        }
        for (int i = 0; i < more; i++) {
            borrow(loader);
        }
    }

    private void borrow(@Nullable ClassLoader loader) {
        synchronized (this) {
            if (borrowed >= allowed()) {
                if (blocked != null) {
                    lookLater(loader);
                }
                return;
            }
            running.ensureCapacity(borrowed + 1); // so that taking a task needs no memory
            borrowed++;
        }
        try {
            supply.execute(() -> work(loader));
        } catch (OutOfMemoryError e) { // the heap is full, or the system refuses another thread
            synchronized (this) {
                borrowed--;
                signalEnd();
            }
            lookLater(loader);
        }
    }

    private void work(@Nullable ClassLoader loader) {
        Thread thread = Thread.currentThread();
        String formerName = thread.getName();
        thread.setName(name);
        thread.setContextClassLoader(loader);
        Errors.insist(ENTER, logContext);
        for (Runnable task = next(thread); task != null; task = next(thread)) {
            try {
                task.run();
            } catch (Throwable e) { // the other tasks must run, whatever it is
                Errors.survive(e, onFailure);
            }
        }
        thread.setContextClassLoader(null);
        thread.setName(formerName);
    }

    private void signalEnd() {
        if (shutdown && borrowed == 0 && waiting.isEmpty()) {
            terminated.countDown();
        }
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
        } else {
            borrowed--;
            signalEnd();
            if (!waiting.isEmpty()) {
                lookLater(thread.getContextClassLoader());
            }
        }
        return task;
    }

    @Override
    public synchronized void shutdown() {
        shutdown = true;
        REPORTED.remove(this);
        signalEnd();
    }

    /** Does not interrupt the caller, so a task may shut its own pool down. */
    @Override
    public synchronized List<Runnable> shutdownNow() {
        List<Runnable> dropped = List.copyOf(waiting);
        waiting.clear();
        shutdown();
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
