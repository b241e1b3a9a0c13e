package dev.corrosion.http;

import dev.corrosion.internal.Pool;
import dev.corrosion.internal.Threads;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Thread pool for tasks that block on the database. */
final class Workers implements AutoCloseable {

    /** Number of threads. More would have to wait: the node has one writer, and 16 read connections for streamed results. */
    static final int THREADS = 16;

    private static final int SHUTDOWN_SECONDS = 5;

    private final ExecutorService executor;
    private final Scheduler scheduler;

    /** @param requests maximum number of concurrent requests. Each has one task in the pool and may leave another one behind */
    Workers(int requests) {
        this.executor = new Pool("corrosion-http", THREADS, 2 * requests);
        this.scheduler = Schedulers.fromExecutor(executor, true);
    }

    /** Returns a mono that runs a task when it is subscribed to. The task is skipped if the mono is cancelled before it starts. */
    <T> Mono<T> call(Callable<T> task) {
        return Mono.create(sink -> {
            try {
                AtomicReference<@Nullable Callable<T>> waiting = new AtomicReference<>(task);
                sink.onCancel(() -> waiting.set(null)); // frees its statements
                executor.execute(() -> {
                    Callable<T> due = waiting.get();
                    if (due != null) {
                        try {
                            sink.success(due.call());
                        } catch (Throwable e) { // the subscriber must be notified of any error
                            sink.error(e);
                        }
                    }
                });
            } catch (RejectedExecutionException e) {
                sink.error(ApiException.overloaded("too many requests are waiting for the database"));
            }
        });
    }

    /** Returns a scheduler with the threads of this pool. Each of its workers runs tasks in order. */
    Scheduler scheduler() {
        return scheduler;
    }

    /** Runs a task in the pool, or in the calling thread if the pool is full or closed. */
    void release(Runnable task) {
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            task.run();
        }
    }

    /** Waits up to {@link #SHUTDOWN_SECONDS} for running and queued tasks, and interrupts them after that. */
    @Override
    public void close() {
        executor.shutdown();
        Threads.awaitOrInterrupt(executor, SHUTDOWN_SECONDS);
    }
}
