package dev.corrosion.subscription;

import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * The threads of a {@link QueryUpdater}. Each repeats a step: it routes the new commits, which one thread does at a time, and then takes turns
 * from the queue. Usually one thread does everything, without a change of thread. Another one starts when a turn is slow, or many wait.
 *
 * <p>Thread-safe. Its monitor guards the queue.
 */
final class UpdateWorkers {

    /** One for each turn, one for the queries in lockstep, and one that routes. */
    static final int THREADS = UpdateQueue.MAX_RUNNING + 2;

    /** Wait of a query from which a second thread takes turns. */
    private static final long BACKLOG_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final UpdateQueue<?> queue;
    private final Executor executor;
    private final Engine engine;
    private final Runnable step;

    private int workers;
    private boolean routing;
    private boolean stepWanted;
    private boolean timed;
    private int suspensions;

    /** @param step must call {@link #routed} once */
    UpdateWorkers(UpdateQueue<?> queue, Executor executor, Engine engine, Runnable step) {
        this.queue = queue;
        this.executor = executor;
        this.engine = engine;
        this.step = step;
    }

    /** Asks for a step. Does not block. */
    synchronized void wake() {
        if (!stepWanted) {
            stepWanted = true;
            adjust();
        }
    }

    /** Lets another thread route. */
    synchronized void routed() {
        routing = false;
    }

    /** Begins no step until {@link #resume}. */
    synchronized void suspend() {
        suspensions++;
    }

    synchronized void resume() {
        suspensions--;
        stepWanted = true;
        adjust();
    }

    /** Starts a thread if work waits and the others are busy. Call it after each change of the queue. */
    synchronized void adjust() {
        if (beginStep()) {
            boolean started = false;
            try {
                executor.execute(this::work);
                started = true;
            } catch (RejectedExecutionException closing) {
                suspensions++;
            } finally {
                if (!started) {
                    workers--;
                    routing = false;
                }
            }
        } else if (!timed && suspensions == 0 && queue.isAnyRunning() && (stepWanted || queue.isAnyWaiting())) {
            engine.timer().accept(UpdateQueue.PATIENCE, this::timerExpired);
            timed = true;
        }
    }

    private synchronized void timerExpired() {
        timed = false;
        adjust();
    }

    private boolean beginStep() {
        if (routing || suspensions > 0 || workers == THREADS) {
            return false;
        }
        long now = engine.now();
        long waited = queue.waited(now);
        if ((!stepWanted && waited < 0) || workers - queue.slowTurns(now) >= (waited > BACKLOG_NANOS ? 2 : 1)) {
            return false;
        }
        workers++;
        routing = true;
        stepWanted = false;
        return true;
    }

    private void work() {
        boolean again = true;
        while (again) {
            boolean completed = false;
            try {
                step.run();
                completed = true;
            } finally {
                again = endStep(completed);
            }
        }
    }

    private synchronized boolean endStep(boolean mayGoOn) {
        workers--;
        if (mayGoOn && beginStep()) {
            return true;
        }
        adjust();
        return false;
    }
}
