package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Read in progress, which is interrupted at its deadline. */
final class RunningRead implements Watchdog.Watched {

    private final ConnectionInterrupter<CorrosionException> interrupter = new ConnectionInterrupter<>();
    private final boolean background;
    private final Duration timeout;

    /** Guarded by this, as is {@link #shortenedBy}. */
    private long deadline;

    private @Nullable String shortenedBy;

    /** @param started {@link System#nanoTime} at which the read started to wait for a connection */
    RunningRead(long started, Duration timeout, boolean background) {
        this.background = background;
        this.deadline = started + timeout.toNanos();
        this.timeout = timeout;
    }

    <T> T run(ReadTask<T> task, Connection connection) throws SQLException {
        return interrupter.run(connection, task);
    }

    /** Moves the deadline forward, unless it is earlier already. */
    synchronized void shortenDeadline(long earlier, String message) {
        if (earlier - deadline < 0) {
            deadline = earlier;
            shortenedBy = message;
        }
    }

    boolean isBackground() {
        return background;
    }

    void cancel(Supplier<CorrosionException> reason) {
        interrupter.interrupt(reason);
    }

    @Override
    public synchronized long untilCheck(long now) {
        return interrupter.isPending() ? 0 : Math.max(0, deadline - now);
    }

    @Override
    public synchronized void check(long now) {
        interrupter.repeat();
        if (now - deadline >= 0) {
            String message = shortenedBy != null
                    ? shortenedBy
                    : "the read did not finish within " + DatabaseOptions.seconds(timeout)
                            + " and was cancelled. Make the query cheaper, by an index or a LIMIT, or raise the query timeout";
            interrupter.interrupt(() -> new DeadlineException(message));
        }
    }
}
