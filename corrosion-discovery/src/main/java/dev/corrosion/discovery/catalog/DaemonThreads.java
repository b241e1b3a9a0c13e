package dev.corrosion.discovery.catalog;

import dev.corrosion.internal.Pool;
import reactor.core.scheduler.Scheduler;

/** Threads for work that must not queue behind a task that waits for the database, as it may on Reactor's shared schedulers. */
public final class DaemonThreads {

    private DaemonThreads() {}

    /** Returns a scheduler whose threads end when idle, so it need not be disposed. Callers limit the number of tasks. */
    public static Scheduler scheduler(String name, int threads) {
        return Pool.scheduler(name, threads);
    }
}
