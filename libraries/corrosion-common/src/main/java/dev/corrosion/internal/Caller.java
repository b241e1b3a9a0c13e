package dev.corrosion.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** The thread of the application on whose behalf code runs. Open transactions belong to such threads. */
public final class Caller {

    /** Unlike a ThreadLocal, this leaves nothing on the threads of a servlet container. */
    private static final Map<Thread, Thread> REPRESENTED = new ConcurrentHashMap<>();

    private static final Map<Thread, Thread> ORIGINS = new ConcurrentHashMap<>();

    private static final Map<Thread, Runnable> WAITS = new ConcurrentHashMap<>();

    private Caller() {}

    public static Thread current() {
        Thread running = Thread.currentThread();
        return REPRESENTED.getOrDefault(running, running);
    }

    /** Returns the thread that has asked for the running write, even if that thread does not wait for it. */
    public static Thread origin() {
        return ORIGINS.getOrDefault(Thread.currentThread(), current());
    }

    /** Runs a task for a thread that waits for it. */
    public static <T> T represent(Thread waiting, Supplier<T> task) {
        return with(REPRESENTED, waiting, task);
    }

    /** Runs a write that another thread has asked for. */
    public static <T> T withOrigin(Thread origin, Supplier<T> write) {
        return with(ORIGINS, origin, write);
    }

    /** Runs a call, and tells the listener when all that remains of it is to wait for other nodes. */
    public static <T> T onWaitForPeers(Runnable listener, Supplier<T> call) {
        return with(WAITS, listener, call);
    }

    /** See {@link #onWaitForPeers}. */
    public static void waitsForPeers() {
        WAITS.getOrDefault(Thread.currentThread(), () -> {}).run();
    }

    private static <T, V> T with(Map<Thread, V> threads, V value, Supplier<T> task) {
        V former = threads.put(Thread.currentThread(), value);
        try {
            return task.get();
        } finally {
            threads.compute(Thread.currentThread(), (running, unused) -> former);
        }
    }
}
