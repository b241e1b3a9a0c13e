package dev.corrosion.store;

import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Extends the timeouts of writes that wait behind an idle transaction. That transaction may be waiting for one of them, which
 * must then outlast the idle timeout. A timeout that is shorter than the idle timeout is not extended. Times are those of
 * {@link System#nanoTime}. Thread-safe.
 */
public final class WriteDeadlines {

    private record Idle(Object transaction, long since, long idleTimeout) {}

    private record Suspension(long at, long idleTimeout) {}

    private final AtomicReference<@Nullable Idle> idle = new AtomicReference<>();
    private volatile @Nullable Suspension lastSuspension;

    /** Notes when the transaction that holds the writer has made its last call. */
    public void idleSince(Object transaction, long since, long idleTimeout) {
        idle.set(new Idle(transaction, since, idleTimeout));
    }

    /** Notes that a transaction was suspended at its idle timeout, which starts the timeouts again. */
    public void suspended(long now, long idleTimeout) {
        lastSuspension = new Suspension(now, idleTimeout);
        idle.set(null);
    }

    public void ended(Object transaction) {
        idle.updateAndGet(last -> last != null && last.transaction().equals(transaction) ? null : last);
    }

    /** Returns the nanoseconds after which to ask again, or 0 if the write has timed out. */
    public long left(long started, long timeout, long now) {
        Idle current = idle.get(); // before the suspension that replaces it
        Suspension last = lastSuspension;
        boolean restarted = last != null && timeout >= last.idleTimeout() && last.at() - started > 0;
        long deadline = (last != null && restarted ? last.at() : started) + timeout;
        if (deadline - now > 0) {
            return deadline - now;
        }
        return current != null && timeout >= current.idleTimeout() && deadline - current.since() > 0
                ? Watchdog.TICK_NANOS
                : 0;
    }
}
