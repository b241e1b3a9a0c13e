package dev.corrosion.transport.quic.socket;

import io.netty.util.concurrent.EventExecutor;
import java.util.concurrent.RejectedExecutionException;

/** Runs tasks on an event loop. */
public final class EventLoops {

    private EventLoops() {}

    /**
     * Runs a task immediately if called on the loop's thread, otherwise submits it.
     *
     * @return false if the loop has stopped because the transport is closed
     */
    public static boolean run(EventExecutor loop, Runnable task) {
        if (loop.inEventLoop()) {
            task.run();
            return true;
        }
        return submit(loop, task);
    }

    /**
     * Submits a task, even if called on the loop's thread.
     *
     * @return false if the loop has stopped because the transport is closed
     */
    public static boolean submit(EventExecutor loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException stopped) {
            return false;
        }
    }
}
