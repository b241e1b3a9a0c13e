package dev.corrosion.discovery.catalog;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Threads for work that must not queue behind a task that waits for the database, as it may on Reactor's shared schedulers. */
public final class DaemonThreads {

    private DaemonThreads() {}

    /** Returns a scheduler whose threads end when idle, so it need not be disposed. Callers limit the number of tasks. */
    public static Scheduler scheduler(String name, int threads) {
        ScheduledThreadPoolExecutor pool =
                new ScheduledThreadPoolExecutor(threads, new DefaultThreadFactory(name, true));
        pool.setRemoveOnCancelPolicy(true);
        pool.setKeepAliveTime(10, TimeUnit.SECONDS);
        pool.allowCoreThreadTimeOut(true);
        return Schedulers.fromExecutorService(pool, name);
    }
}
