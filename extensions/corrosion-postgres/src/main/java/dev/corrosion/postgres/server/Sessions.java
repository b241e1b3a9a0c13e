package dev.corrosion.postgres.server;

import dev.corrosion.internal.Threads;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Open connections of a server, and their timeouts. Thread-safe. */
final class Sessions implements AutoCloseable {

    /** Connections beyond the limit that are accepted to be told so, or to cancel a statement. */
    private static final int EXTRA = 32;

    private static final long CHECK_MILLIS = 100;
    private static final Duration STOP_WAIT = Duration.ofSeconds(2);

    private final Map<Integer, Session> sessions = new ConcurrentHashMap<>();
    private final AtomicInteger lastId = new AtomicInteger();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final int max;
    private final Semaphore places;
    private final ScheduledThreadPoolExecutor timer;

    Sessions(int max) {
        this.max = max;
        this.places = new Semaphore(max);
        this.timer = new ScheduledThreadPoolExecutor(
                1,
                Threads.named("corrosion-postgres-timer"),
                new ThreadPoolExecutor.DiscardPolicy()); // tasks are only discarded after close()
    }

    /** Checks the timeouts from now on, until there are no connections. */
    @SuppressWarnings("FutureReturnValueIgnored") // it cannot fail
    private void scheduleCheck() {
        if (!sessions.isEmpty() && checkScheduled.compareAndSet(false, true)) {
            timer.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        sessions.values().forEach(Session::checkTimeouts);
        checkScheduled.set(false);
        scheduleCheck();
    }

    /** Returns the number of a new session. */
    int nextId() {
        return lastId.updateAndGet(last -> last == Integer.MAX_VALUE ? 1 : last + 1);
    }

    /** Whether another connection can be accepted at all. */
    boolean hasRoom() {
        return sessions.size() < max + EXTRA;
    }

    void add(Session session) {
        sessions.put(session.id(), session);
        scheduleCheck();
    }

    void remove(Session session) {
        sessions.remove(session.id());
    }

    int size() {
        return sessions.size();
    }

    /** Takes one of the places, of which there are as many as connections are allowed; {@link #leave} must follow. */
    boolean enter() {
        return places.tryAcquire();
    }

    void leave() {
        places.release();
    }

    /** Cancels the statement of a session, if the secret is the right one. */
    void cancel(int id, int secret) {
        Session session = sessions.get(id);
        if (session != null) {
            session.cancel(secret);
        }
    }

    /** Tells the clients that the server stops, and closes their connections. */
    @Override
    public void close() {
        timer.shutdownNow();
        long end = System.nanoTime() + STOP_WAIT.toNanos();
        sessions.values().forEach(Session::stop);
        for (Session session : sessions.values()) {
            session.awaitEnd(Duration.ofNanos(Math.max(end - System.nanoTime(), 1)));
        }
    }
}
