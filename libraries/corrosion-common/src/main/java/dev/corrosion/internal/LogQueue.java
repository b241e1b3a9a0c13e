package dev.corrosion.internal;

import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines in their order on a borrowed thread, since the log file may be on a stalled disk. The queue holds
 * 8192 lines, and drops those that find no room.
 */
public final class LogQueue implements Executor {

    /** A system property of Corrosion's own tests, which read a line as soon as its cause has ended. */
    public static final String DIRECT = "dev.corrosion.test.direct-log";

    private final Pool writer = new Pool("corrosion-log", 1, Integer.MAX_VALUE);
    private final Semaphore room = new Semaphore(8192);
    private final AtomicLong dropped = new AtomicLong();

    @Override
    public void execute(Runnable line) {
        if (Boolean.getBoolean(DIRECT)) {
            line.run();
        } else if (room.tryAcquire()) {
            writer.execute(() -> {
                room.release();
                line.run();
            });
        } else if (dropped.getAndIncrement() == 0) {
            writer.execute(() -> LoggerFactory.getLogger(LogQueue.class)
                    .warn("Dropped {} lines, because the log was blocked or too slow", dropped.getAndSet(0)));
        }
    }

    /** Waits until the queued lines are written, but at most this long. */
    public void flush(long seconds) {
        Threads.await(writer.submit(() -> {}), TimeUnit.SECONDS.toMillis(seconds));
    }
}
