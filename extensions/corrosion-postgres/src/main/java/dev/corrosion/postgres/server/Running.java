package dev.corrosion.postgres.server;

import dev.corrosion.postgres.type.PgException;
import java.io.IOException;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a session runs at the moment. Other threads may cancel it, also while it waits for the writer. Thread-safe. */
final class Running {

    private static final Logger log = LoggerFactory.getLogger(Running.class);

    private static final String LOCKED =
            "could not obtain the lock in time: another transaction has the node's writer; try again";

    private @Nullable Thread thread;
    private @Nullable Statement statement;
    private long deadline;

    /** End of the time for which the statement may wait for the writer. */
    private @Nullable Long lockDeadline;

    /** Why the statement was cancelled. */
    private volatile @Nullable String reason;

    /** Part of a statement. */
    interface Work<T> {
        @Nullable T run() throws IOException, SQLException;
    }

    /** Runs a part of a statement, which can be cancelled meanwhile. */
    <T> @Nullable T call(Duration timeout, Work<T> work) throws IOException, SQLException {
        begin(timeout);
        try {
            return work.run();
        } catch (SQLException | PgException e) {
            check(); // the cancellation is the cause
            throw e;
        } finally {
            end();
        }
    }

    private synchronized void begin(Duration timeout) {
        reason = null;
        thread = Thread.currentThread();
        deadline = System.nanoTime() + timeout.toNanos();
    }

    /** Sets the JDBC statement that runs from now on. */
    synchronized void use(Statement used) {
        statement = used;
    }

    /** Begins the timeout anew, as after data of a client that copies. */
    synchronized void restart(Duration timeout) {
        deadline = System.nanoTime() + timeout.toNanos();
    }

    /** Limits the wait for the writer that follows; zero ends the limit. */
    synchronized void limitWait(Duration timeout) {
        lockDeadline = timeout.isZero() ? null : System.nanoTime() + timeout.toNanos();
    }

    private synchronized void end() {
        lockDeadline = null;
        if (reason != null) {
            boolean interrupted = Thread.interrupted();
            log.trace("The statement was cancelled, interrupted: {}", interrupted);
        }
        thread = null;
        statement = null;
    }

    /** Cancels the statement, if there is one. */
    synchronized void cancel(String why) {
        Thread running = thread;
        if (running == null || reason != null) {
            return;
        }
        reason = why;
        cancelStatement();
        running.interrupt(); // it may wait for the writer
    }

    private void cancelStatement() {
        try {
            if (statement != null) {
                statement.cancel();
            }
        } catch (SQLException e) {
            log.debug("Failed to cancel a statement: {}", e.toString());
        }
    }

    /** Called periodically. It repeats a cancellation, which JDBC ignores if the statement has not begun. */
    synchronized void cancelIfLate() {
        if (reason != null) {
            cancelStatement();
        } else if (thread != null && System.nanoTime() - deadline > 0) {
            cancel("the statement exceeded its timeout");
        } else if (lockDeadline != null && System.nanoTime() - lockDeadline > 0) {
            cancel(LOCKED);
        }
    }

    /** @throws PgException if the statement was cancelled */
    void check() {
        String why = reason;
        if (why != null) {
            throw new PgException(why.equals(LOCKED) ? "55P03" : "57014", why);
        }
    }
}
