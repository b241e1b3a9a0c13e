package dev.corrosion.jdbc;

import dev.corrosion.store.ConnectionInterrupter;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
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
    private final Duration timeout;

    /** Scheduled timeout or repetition; guarded by this. */
    private @Nullable Disposable next;

    /** @param timeout zero for no timeout */
    CancellableCall(Scheduler timer, Duration timeout) {
        this.timer = timer;
        this.timeout = timeout;
    }

    synchronized void begin(Connection connection) {
        interrupter.begin(connection);
        if (!timeout.isZero()) {
            next = timer.schedule(() -> interrupt(this::timedOut), timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
    }

    synchronized void end() {
        interrupter.end();
        if (next != null) {
            next.dispose();
        }
    }

    /** Runs work as this call. If it is interrupted, it fails with the reason. */
    <T> @Nullable T run(Connection connection, BorrowedConnection.Work<T> work) throws SQLException {
        begin(connection);
        try {
            return work.run(connection);
        } catch (SQLException e) {
            SQLException reason = isInterrupt(e) ? interrupter.reason() : null;
            if (reason == null) {
                throw e;
            }
            reason.initCause(e);
            throw reason;
        } finally {
            end();
        }
    }

    /** Interrupts the call if it is running. */
    void cancel() {
        interrupt(() -> new SQLException("the statement was cancelled", CANCELLED, SQLITE_INTERRUPT));
    }

    /** Interrupts the call if it is still running after this time. */
    void cancelAfter(Duration grace) {
        timer.schedule(this::cancel, grace.toNanos(), TimeUnit.NANOSECONDS);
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
                "the statement was cancelled after its query timeout of " + DatabaseOptions.seconds(timeout),
                CANCELLED,
                SQLITE_INTERRUPT);
    }

    static boolean isInterrupt(SQLException failure) {
        return SqlErrors.code(failure) == SQLITE_INTERRUPT;
    }
}
