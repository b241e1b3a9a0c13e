package dev.corrosion.store;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Threads;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Flushes the WAL beside the writer, once for all commits since the last flush, and reports when commits are on disk. A COMMIT
 * itself never waits for the disk. SQLite flushes both files whenever it moves the content of the WAL, so data that has left
 * the WAL is on disk, too. Thread-safe.
 */
final class WalFlusher implements AutoCloseable {

    /** Maximum number of waiting tasks, and of answers; beyond, the writer thread waits for the disk. */
    private static final int MAX_WAITING = 8192;

    /**
     * Interval at which tasks run while commits overlap the flushes, so that more versions share a frame and the transactions
     * of the peers. Only answers cause flushes in between. A single writer that waits for its flush is not delayed.
     */
    static final long BUSY_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private static final NodeLog log = new NodeLog(WalFlusher.class);

    /** @param needs value of {@link #writes} that must be on disk */
    private record Task(long needs, Runnable action) {}

    private final FileChannel wal;
    private final Consumer<Throwable> onFailure;
    private final Thread thread;
    private final LongAdder flushes = new LongAdder();
    private final ThreadActivity activity = new ThreadActivity();

    /** Calls of {@link #written}. The first stands for what the WAL held when it was opened. */
    private final AtomicLong writes = new AtomicLong(1);

    /** Guards the fields below. */
    private final Lock lock = new ReentrantLock();

    private final Condition hasWork = lock.newCondition();
    private final Condition hasRoom = lock.newCondition();
    private final ArrayDeque<Task> tasks = new ArrayDeque<>();
    private final ArrayDeque<Task> answers = new ArrayDeque<>();
    private boolean closing;
    private volatile @Nullable Throwable failure;

    private volatile boolean flushing;

    /** Value of {@link #writes} that is on disk. The thread of this class owns this field and the next. */
    private long flushed;

    private long tasksDue = System.nanoTime();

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

    /**
     * Notes that the WAL may have changed. A flush that begins afterwards serves all tasks up to the next call, also those that
     * are added while it runs. So the writes of one COMMIT need one flush.
     */
    void written() {
        writes.incrementAndGet();
    }

    /** Runs the task, after those before it, once everything {@link #written} is on disk. The task must not block. */
    void whenDurable(Runnable task) {
        add(tasks, task);
    }

    /** Like {@link #whenDurable}, for a caller that waits. It is not held back by {@link #BUSY_INTERVAL_NANOS}. */
    void answerWhenDurable(Runnable answer) {
        add(answers, answer);
    }

    private void add(ArrayDeque<Task> queue, Runnable action) {
        lock.lock();
        try {
            while (queue.size() >= MAX_WAITING && failure == null && !closing) {
                hasRoom.awaitUninterruptibly();
            }
            if (failure == null) {
                queue.add(new Task(writes.get(), action));
                if (queue.size() == 1) {
                    hasWork.signal();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    /** Has the WAL flushed. Does not block. */
    void flushSoon() {
        lock.lock();
        try {
            if (tasks.isEmpty()) {
                written();
                whenDurable(() -> {});
            }
        } finally {
            lock.unlock();
        }
    }

    boolean isFlushing() {
        return flushing;
    }

    ThreadActivity activity() {
        return activity;
    }

    long flushes() {
        return flushes.sum();
    }

    /** Returns the failure after which nothing more is known to reach the disk. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    private void work() {
        try (wal) {
            for (long needed = awaitWork(); needed >= 0; needed = awaitWork()) {
                activity.begin();
                serve(needed);
                activity.end();
            }
        } catch (Throwable e) { // after an Error, too, the writer must not wait for this thread
            activity.end();
            fail(e);
        }
    }

    private void serve(long needed) throws IOException {
        long started = System.nanoTime();
        if (needed > flushed) {
            long covered = writes.get();
            flushing = true;
            wal.force(false);
            flushing = false;
            flushed = covered;
            flushes.increment();
        }
        List<Runnable> due = new ArrayList<>();
        lock.lock();
        try {
            takeFlushed(answers, due);
            if (closing || System.nanoTime() - tasksDue >= 0) {
                int taken = takeFlushed(tasks, due);
                if (taken > 1 || (taken == 1 && !tasks.isEmpty())) {
                    tasksDue = started + BUSY_INTERVAL_NANOS;
                }
            }
            hasRoom.signalAll();
        } finally {
            lock.unlock();
        }
        due.forEach(WalFlusher::run); // tasks write beside the database
    }

    private int takeFlushed(ArrayDeque<Task> queue, List<Runnable> due) {
        int taken = 0;
        for (; !queue.isEmpty() && queue.getFirst().needs() <= flushed; taken++) {
            due.add(queue.removeFirst().action());
        }
        return taken;
    }

    /** Waits until answers or tasks are due, and returns what the first of them needs; -1 if the database closes. */
    private long awaitWork() {
        lock.lock();
        try {
            while (true) {
                long pause = closing ? 0 : tasksDue - System.nanoTime();
                if (!tasks.isEmpty() && pause <= 0) {
                    // Tasks that were held back do not wait for the next flush, unless it only serves tasks.
                    return (answers.isEmpty() ? tasks.getLast() : tasks.getFirst()).needs();
                } else if (!answers.isEmpty()) {
                    return answers.getFirst().needs();
                } else if (closing) {
                    return -1;
                }
                try {
                    hasWork.awaitNanos(tasks.isEmpty() ? Long.MAX_VALUE : pause);
                } catch (InterruptedException e) {
                    log.debug("Ignoring an interrupt of the thread that flushes", e); // it ends by close()
                }
            }
        } finally {
            lock.unlock();
        }
    }

    private void fail(Throwable e) {
        try {
            onFailure.accept(e); // first, so that the writer has stopped when the failure shows
        } finally {
            dropAll(e);
        }
        Errors.awaitRoom(e);
        log.error(
                "Failed to flush the WAL, or to notify its listeners; nothing more can be written until the node"
                        + " is restarted",
                e);
    }

    private void dropAll(Throwable cause) {
        lock.lock();
        try {
            failure = cause;
            tasks.clear();
            answers.clear();
            hasRoom.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException e) {
            log.error("Failed to run a task after a commit reached the disk", e);
        }
    }

    /** Runs the waiting tasks and ends the thread. */
    @Override
    public void close() {
        lock.lock();
        try {
            closing = true;
            hasWork.signal();
            hasRoom.signalAll();
        } finally {
            lock.unlock();
        }
        Threads.awaitEnd(thread);
    }
}
