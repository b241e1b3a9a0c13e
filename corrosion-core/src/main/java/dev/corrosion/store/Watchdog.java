package dev.corrosion.store;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.Pool;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import reactor.core.Disposable;
import reactor.core.Disposables;
import reactor.core.scheduler.Scheduler;

/**
 * Checks everything that has a deadline, when the first deadline is reached. Tasks start and end far more often than
 * they are late, so a task only sets a timer if it is due before the planned check. Usually it is not, since
 * timeouts are similar and later tasks have later deadlines.
 */
final class Watchdog implements AutoCloseable {

    /** Minimum interval between checks, by which a deadline may be exceeded. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Delay of a check that is not needed. */
    static final long NEVER = Long.MAX_VALUE / 2;

    /** Task with a deadline. */
    interface Watched {
        /**
         * Enforces the deadline if it has been reached.
         *
         * @param now {@link System#nanoTime}
         */
        void check(long now);

        /** Returns the nanoseconds until the next check is needed, or {@link #NEVER}. */
        long untilCheck(long now);
    }

    private final Set<Watched> watched = ConcurrentHashMap.newKeySet();
    private final Scheduler scheduler = Pool.scheduler("corrosion-deadlines", 1);

    /** {@link System#nanoTime} of the next check. Written under the lock. */
    private volatile long planned = System.nanoTime() + NEVER;

    /** Guarded by this. */
    private boolean closed;

    /** The planned check. Guarded by this. */
    private Disposable timer = Disposables.disposed();

    Scheduler timer() {
        return scheduler;
    }

    void watch(Watched one) {
        watched.add(one); // before planned is read; a check does both in the opposite order
        checkWithin(one.untilCheck(System.nanoTime()));
    }

    void unwatch(Watched one) {
        watched.remove(one);
    }

    /** Brings the next check forward, since a watched task needs one earlier than when {@link #watch} was called. */
    void checkWithin(long nanos) {
        long due = System.nanoTime() + nanos;
        if (due - planned < 0) {
            plan(due);
        }
    }

    private synchronized void plan(long due) {
        if (!closed && due - planned < 0) {
            Disposable former = timer;
            timer = scheduler.schedule(this::checkAll, due - System.nanoTime(), TimeUnit.NANOSECONDS);
            planned = due; // only now, since scheduling can run out of memory
            former.dispose();
        }
    }

    private void checkAll() {
        long now = System.nanoTime();
        synchronized (this) {
            planned = now + NEVER;
        }
        long next = NEVER;
        for (Watched one : watched) {
            try {
                one.check(now);
                next = Math.min(next, one.untilCheck(now));
            } catch (Throwable e) { // an Error must not end the checks either
                Errors.survive(e);
                next = 0;
            }
        }
        if (next < NEVER) {
            checkWithin(Math.max(next, TICK_NANOS));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        timer.dispose();
    }
}
