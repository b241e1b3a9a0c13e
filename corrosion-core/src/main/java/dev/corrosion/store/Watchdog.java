package dev.corrosion.store;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks everything that has a deadline, when the first deadline is reached. Tasks start and end far more often than
 * they are late, so a task only wakes the thread if it is due before the planned check. Usually it is not, since
 * timeouts are similar and later tasks have later deadlines.
 */
final class Watchdog implements AutoCloseable {

    /** Minimum interval between checks, by which a deadline may be exceeded. */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /** Delay of a check that is not needed. */
    static final long NEVER = Long.MAX_VALUE / 2;

    private static final Logger log = LoggerFactory.getLogger(Watchdog.class);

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
    private final Thread thread;

    /** {@link System#nanoTime} of the next check. Written under the lock. */
    private volatile long planned = System.nanoTime() + NEVER;

    /** Guarded by this. */
    private boolean closed;

    Watchdog() {
        thread = new Thread(this::work, "corrosion-deadlines");
        thread.setDaemon(true);
        thread.start();
    }

    void watch(Watched one) {
        watched.add(one); // before planned is read; the thread does both in the opposite order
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
        if (due - planned < 0) {
            planned = due;
            notifyAll();
        }
    }

    private void work() {
        while (true) {
            try {
                if (!awaitCheck()) {
                    return;
                }
                checkAll();
            } catch (InterruptedException e) {
                log.debug("Ignoring an interrupt of the watchdog, which ends by close()", e);
            }
        }
    }

    /** Waits for the next check, and returns false if there is none because the watchdog is closed. */
    private synchronized boolean awaitCheck() throws InterruptedException {
        while (!closed) {
            long now = System.nanoTime();
            long left = planned - now;
            if (left <= 0) {
                planned = now + NEVER;
                return true;
            }
            wait(TimeUnit.NANOSECONDS.toMillis(left) + 1);
        }
        return false;
    }

    private void checkAll() {
        long now = System.nanoTime();
        long next = NEVER;
        for (Watched one : watched) {
            try {
                one.check(now);
                next = Math.min(next, one.untilCheck(now));
            } catch (Throwable e) { // an Error must not end the thread either
                log.error("Failed to enforce a timeout", e);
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
        notifyAll();
    }
}
