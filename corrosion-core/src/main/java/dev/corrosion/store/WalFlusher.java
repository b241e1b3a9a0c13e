package dev.corrosion.store;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.Threads;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flushes the WAL in the background, once for all commits since the last flush, and reports when commits are on disk.
 * Needed where COMMIT does not wait for the disk. SQLite flushes both files whenever it moves the content of the WAL,
 * so data that has left the WAL is on disk, too. Thread-safe.
 */
final class WalFlusher implements AutoCloseable {

    /** Maximum number of waiting tasks; beyond, the writer thread waits for the disk. */
    private static final int MAX_WAITING = 8192;

    /**
     * Interval of flushes while commits overlap them, so that more versions share a flush, a frame and the transactions
     * of the peers. A single writer that waits for its flush is not delayed.
     */
    static final long BUSY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final Logger log = LoggerFactory.getLogger(WalFlusher.class);

    private final FileChannel wal;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private final LongAdder flushes = new LongAdder();
    private final ThreadActivity activity = new ThreadActivity();

    /** Guarded by itself, as are the fields below. */
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();

    private boolean closing;
    private @Nullable Throwable failure;

    /**
     * Starts the thread, which closes the channel when it ends.
     *
     * @param onFailure called once, on another thread, if a flush fails, after which nothing more is known to reach the
     *     disk
     */
    WalFlusher(FileChannel wal, Consumer<Throwable> onFailure) {
        this.wal = wal;
        this.onFailure = onFailure;
        this.thread = Threads.daemon("corrosion-durability", this::work);
        thread.start();
    }

    /** Runs the task, after those before it, once everything committed so far is on disk. The task must not block. */
    void whenDurable(Runnable task) {
        synchronized (waiting) {
            boolean interrupted = false;
            while (waiting.size() >= MAX_WAITING && failure == null && !closing) {
                interrupted |= !await();
            }
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
            if (failure == null) {
                waiting.add(task);
                waiting.notifyAll();
            }
        }
    }

    /** Has the WAL flushed. Does not block. */
    void flushSoon() {
        synchronized (waiting) {
            if (waiting.isEmpty()) {
                whenDurable(() -> {});
            }
        }
    }

    ThreadActivity activity() {
        return activity;
    }

    long flushes() {
        return flushes.sum();
    }

    /** Returns the failure after which nothing more is known to reach the disk. */
    Optional<Throwable> failure() {
        synchronized (waiting) {
            return Optional.ofNullable(failure);
        }
    }

    private void work() {
        try (wal) {
            for (List<Runnable> batch = next(); !batch.isEmpty(); batch = next()) {
                long next = System.nanoTime() + BUSY_INTERVAL_NANOS;
                activity.begin();
                wal.force(false);
                flushes.increment();
                boolean busy = batch.size() > 1 || isAnyWaiting();
                batch.forEach(WalFlusher::run); // these write beside the database
                activity.end();
                while (busy && next - System.nanoTime() > 0) {
                    LockSupport.parkNanos(next - System.nanoTime());
                }
            }
        } catch (Throwable e) { // after an Error, too, the writer must not wait for this thread
            activity.end();
            fail(e);
        }
    }

    private boolean isAnyWaiting() {
        synchronized (waiting) {
            return !waiting.isEmpty();
        }
    }

    private void fail(Throwable e) {
        onFailure.accept(e);
        synchronized (waiting) {
            failure = e;
            waiting.clear();
            waiting.notifyAll();
        }
        Errors.awaitRoom(e);
        log.error(
                "Failed to flush the WAL, or to notify its listeners; nothing more can be written until the node"
                        + " is restarted",
                e);
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            log.error("Failed to run a task after a commit reached the disk", e);
        }
    }

    /** Returns all waiting tasks; none if the database closes. */
    private List<Runnable> next() {
        synchronized (waiting) {
            while (waiting.isEmpty() && !closing) {
                await();
            }
            List<Runnable> batch = List.copyOf(waiting);
            waiting.clear();
            waiting.notifyAll();
            return batch;
        }
    }

    /** Returns false if the thread was interrupted. */
    private boolean await() {
        try {
            waiting.wait();
            return true;
        } catch (InterruptedException e) {
            return false; // waits end by close(), not by an interrupt
        }
    }

    /** Runs the waiting tasks and ends the thread. */
    @Override
    public void close() {
        synchronized (waiting) {
            closing = true;
            waiting.notifyAll();
        }
        Threads.awaitEnd(thread);
    }
}
