package dev.corrosion.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The thread of the application on whose behalf code runs. Open transactions belong to such threads. */
public final class Caller {

    /** Unlike a ThreadLocal, this leaves nothing on the threads of a servlet container. */
    private static final Map<Thread, Thread> REPRESENTED = new ConcurrentHashMap<>();

    private Caller() {}

    public static Thread current() {
        Thread running = Thread.currentThread();
        return REPRESENTED.getOrDefault(running, running);
    }

    /** Runs a task for a thread that waits for it. */
    public static void represent(Thread waiting, Runnable task) {
        REPRESENTED.put(Thread.currentThread(), waiting);
        try {
            task.run();
        } finally {
            REPRESENTED.remove(Thread.currentThread());
        }
    }
}
