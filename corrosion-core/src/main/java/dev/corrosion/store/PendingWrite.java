package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.Statement;
import dev.corrosion.internal.Caller;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Write task from its submission to its result. It waits in the queue, is taken by the writer thread, may be queued
 * again when the transaction that it shares is rolled back, and gets exactly one result. Completing its future earlier
 * cancels it.
 */
final class PendingWrite<T> implements Watchdog.Watched, QueuedWrite {

    private enum State {
        WAITING,
        TAKEN,
        DONE
    }

    private record Result<T>(T value) {}

    /** Interrupts a task that will run again. */
    private static final class DelaysOthersException extends CorrosionException {

        DelaysOthersException() {
            super("takes too long to share a transaction");
        }
    }

    private final WriteTask<T> task;
    private final WriteLane lane;
    private final @Nullable Duration timeout;
    private final long submitted = System.nanoTime();
    private final Thread origin = Caller.origin();
    private final WriteQueue queue;
    private final Watchdog watchdog;
    private final CompletableFuture<T> future = new WriteFuture<>();
    private final ConnectionInterrupter<CorrosionException> interrupter = new ConnectionInterrupter<>();
    private volatile boolean alone;

    /** Guarded by this, as are {@link #started} and {@link #maxDelay}. */
    private State state = State.WAITING;

    private long started;
    private long maxDelay = Watchdog.NEVER;

    /** Writer thread only. */
    private @Nullable Result<T> result;

    /**
     * Creates a pending write.
     *
     * @param timeout maximum time for waiting and running together; null for no limit
     */
    PendingWrite(WriteTask<T> task, WriteLane lane, @Nullable Duration timeout, WriteQueue queue, Watchdog watchdog) {
        this.task = task;
        this.lane = lane;
        this.timeout = timeout;
        this.queue = queue;
        this.watchdog = watchdog;
        this.alone = (lane != WriteLane.LOCAL && lane != WriteLane.URGENT) || task.needsOwnTransaction();
    }

    boolean replacesContent() {
        return task.replacesContent();
    }

    boolean awaitsFlush() {
        return task.awaitsFlush();
    }

    boolean runsNext() {
        return task.runsNext();
    }

    boolean hasStatements() {
        return task.statements() != null;
    }

    @Override
    public List<Statement> statements() {
        return Objects.requireNonNull(task.statements());
    }

    @Override
    public Thread origin() {
        return origin;
    }

    @Override
    public void advance() {
        alone = true;
        queue.advance(this);
    }

    @Override
    public void refuse(RuntimeException reason) {
        synchronized (this) {
            if (state != State.WAITING) {
                return;
            }
            state = State.DONE;
        }
        queue.remove(this);
        fail(reason);
    }

    WriteLane lane() {
        return lane;
    }

    /** Returns whether other tasks may run in the same transaction. */
    boolean mayShare() {
        return !alone;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the result of the listener is not needed
    CompletableFuture<T> submit() {
        future.whenComplete((done, failure) -> completed());
        watchdog.watch(this);
        try {
            queue.add(this);
        } catch (DatabaseClosedException | OverloadedException e) {
            fail(e);
        }
        return future;
    }

    /** Marks the task as taken from the queue. Returns false if it already has a result and must not run. */
    synchronized boolean take() {
        if (state == State.WAITING && future.isDone()) {
            markDone(); // cancelled by its caller before it was queued again
        }
        if (state != State.WAITING) {
            return false;
        }
        state = State.TAKEN;
        return true;
    }

    /**
     * Runs the task.
     *
     * @param maxDelayNanos how long earlier tasks of the transaction may wait for it; {@link Watchdog#NEVER} if there are none
     */
    void run(Connection connection, long maxDelayNanos) throws SQLException {
        T value = interrupter.run(connection, lent -> {
            synchronized (this) {
                started = System.nanoTime();
                maxDelay = maxDelayNanos;
            }
            if (maxDelayNanos != Watchdog.NEVER) {
                watchdog.checkWithin(maxDelayNanos);
            }
            if (future.isDone()) {
                throw cancelled();
            }
            return task.run(lent);
        });
        result = new Result<>(value);
    }

    /** Returns whether the task failed only because it delayed others, and has to run again alone. */
    boolean mustRunAlone(Throwable failure) {
        return failure instanceof DelaysOthersException;
    }

    synchronized void requeueAlone() {
        alone = true;
        requeue();
    }

    synchronized void requeue() {
        state = State.WAITING;
        maxDelay = Watchdog.NEVER;
        result = null;
    }

    /** Reports the result after the COMMIT. */
    void committed() {
        T value = Objects.requireNonNull(result).value();
        task.committed(value);
        markDone();
        future.complete(value);
    }

    void fail(Throwable failure) {
        markDone();
        future.completeExceptionally(failure);
    }

    private void markDone() {
        synchronized (this) {
            state = State.DONE;
        }
        watchdog.unwatch(this);
    }

    private void completed() {
        synchronized (this) {
            if (state == State.DONE) {
                return;
            }
            if (state == State.TAKEN) {
                interrupter.interrupt(PendingWrite::cancelled);
                watchdog.checkWithin(Watchdog.TICK_NANOS);
                return;
            }
            state = State.DONE;
        }
        queue.remove(this);
        watchdog.unwatch(this);
    }

    private static CorrosionException cancelled() {
        return new CorrosionException("the write was cancelled by its caller; nothing was written");
    }

    @Override
    public void check(long now) {
        synchronized (this) {
            if (state == State.TAKEN) {
                supervise(now);
            }
            if (state != State.WAITING || !isLate(now)) {
                return;
            }
            state = State.DONE;
        }
        queue.remove(this);
        watchdog.unwatch(this);
        future.completeExceptionally(new DeadlineException("the write waited " + seconds()
                + " for its turn and was cancelled; nothing was written. The writes before it take too long:"
                + " make them fewer or smaller, or raise the write timeout"));
    }

    @Override
    public synchronized long untilCheck(long now) {
        if (interrupter.isPending()) {
            return 0;
        }
        long left = nanosLeft(now);
        return maxDelay == Watchdog.NEVER ? left : Math.min(left, Math.max(0, started + maxDelay - now));
    }

    private void supervise(long now) {
        interrupter.repeat();
        if (isLate(now)) {
            interrupter.interrupt(() -> new DeadlineException("the write did not finish within " + seconds()
                    + " and was cancelled; nothing was written. Make it smaller, or raise the write timeout"));
        } else if (maxDelay != Watchdog.NEVER && now - started > maxDelay) {
            interrupter.interrupt(DelaysOthersException::new);
        }
    }

    private boolean isLate(long now) {
        return nanosLeft(now) == 0;
    }

    private long nanosLeft(long now) {
        return timeout == null ? Watchdog.NEVER : queue.deadlines().left(submitted, timeout.toNanos(), now);
    }

    private String seconds() {
        return timeout == null ? "" : DatabaseOptions.seconds(timeout);
    }
}
