package dev.corrosion.node.lookups;

import dev.corrosion.node.runtime.EventLoop;
import dev.corrosion.node.runtime.NodeContext;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;

/** Runs tasks one at a time, and has a thread only meanwhile. The users bound the number of their tasks. Thread-safe. */
final class SerialThread implements Executor {

    private final ExecutorService executor;
    private final EventLoop loop;

    SerialThread(NodeContext context, String name) {
        this.executor = context.host().newExecutor(name, 1, Integer.MAX_VALUE - 1);
        this.loop = context.loop();
    }

    /** Drops the task after {@link #close}. */
    @Override
    public synchronized void execute(Runnable task) {
        if (!executor.isShutdown()) {
            executor.execute(task);
        }
    }

    void schedule(Duration delay, Runnable task) {
        loop.schedule(delay, () -> execute(task));
    }

    /** Lets the waiting tasks run, without waiting for them. */
    synchronized void close() {
        executor.shutdown();
    }
}
