package dev.corrosion.jdbc;

import dev.corrosion.store.ConnectionInterrupter;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/** One driver call with a timeout, which another thread may cancel. Neither affects the call after it. Used once. */
final class CancellableCall {

    private static final int SQLITE_INTERRUPT = 9;

    /** SQL state "query canceled", as PostgreSQL has it. */
    private static final String CANCELLED = "57014";

    /**
     * Interval at which an interrupt is repeated until the call ends: SQLite drops one that arrives before the
     * statement.
     */
    private static final long REPEAT_MILLIS = 10;

    private final ConnectionInterrupter<SQLException> interrupter = new ConnectionInterrupter<>();
    private final Scheduler timer;
    private final int timeoutSeconds;

    /** Scheduled timeout or repetition; guarded by this. */
    private @Nullable Disposable next;

    /** @param timeoutSeconds 0 for no timeout */
    CancellableCall(Scheduler timer, int timeoutSeconds) {
        this.timer = timer;
        this.timeoutSeconds = timeoutSeconds;
    }

    synchronized void begin(Connection connection) {
        interrupter.begin(connection);
        if (timeoutSeconds > 0) {
            next = timer.schedule(() -> interrupt(this::timedOut), timeoutSeconds, TimeUnit.SECONDS);
        }
    }

    synchronized void end() {
        interrupter.end();
        if (next != null) {
            next.dispose();
        }
    }

    /** Interrupts the call if it is running. */
    void cancel() {
        interrupt(() -> new SQLException("the statement was cancelled", CANCELLED, SQLITE_INTERRUPT));
    }

    private synchronized void interrupt(Supplier<SQLException> reason) {
        if (interrupter.interrupt(reason)) {
            if (next != null) {
                next.dispose();
            }
            next = timer.schedule(() -> interrupt(reason), REPEAT_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private SQLException timedOut() {
        return new SQLTimeoutException(
                "the statement was cancelled after its query timeout of " + timeoutSeconds + " s",
                CANCELLED,
                SQLITE_INTERRUPT);
    }

    /** Returns the exception to throw for a failure of the call: the timeout or cancellation if that caused it. */
    SQLException explain(SQLException failure) {
        SQLException reason = SqlErrors.code(failure) == SQLITE_INTERRUPT ? interrupter.reason() : null;
        if (reason == null) {
            return failure;
        }
        reason.initCause(failure);
        return reason;
    }
}
