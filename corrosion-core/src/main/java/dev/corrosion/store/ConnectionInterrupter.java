package dev.corrosion.store;

import dev.corrosion.internal.NodeLog;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * Interrupts the work that currently runs on a connection, and never the work that follows on it: outside of
 * {@link #begin} and {@link #end}, interrupts are ignored. Thread-safe.
 *
 * @param <E> exception that tells the worker why it was interrupted
 */
public final class ConnectionInterrupter<E extends Exception> {

    private static final NodeLog log = new NodeLog(ConnectionInterrupter.class);

    private @Nullable Connection connection;
    private @Nullable Supplier<? extends E> reason;

    /**
     * Runs interruptible work.
     *
     * @throws E if the work was interrupted, even if it completed: its result must not be used then
     */
    <T> T run(Connection connection, ReadTask<T> work) throws SQLException, E {
        begin(connection);
        T result;
        try {
            result = work.run(connection);
        } catch (Throwable e) {
            E interrupted = end();
            if (interrupted == null) {
                throw e;
            }
            interrupted.addSuppressed(e);
            throw interrupted;
        }
        E interrupted = end();
        if (interrupted != null) {
            throw interrupted;
        }
        return result;
    }

    /** Marks the start of the work. */
    public synchronized void begin(Connection connection) {
        this.connection = connection;
        this.reason = null;
    }

    /** Marks the end of the work, and returns the reason if it was interrupted. */
    public synchronized @Nullable E end() {
        connection = null;
        return reason();
    }

    /** Returns the reason if the current or last work was interrupted. */
    public synchronized @Nullable E reason() {
        return reason == null ? null : reason.get();
    }

    /**
     * Interrupts the current work, if any. If it is interrupted several times, the first reason counts.
     *
     * @return whether work was running. SQLite drops an interrupt that arrives between two statements, so repeat the
     *     call, or {@link #repeat}, until the work has ended
     */
    public synchronized boolean interrupt(Supplier<? extends E> why) {
        if (connection == null) {
            return false;
        }
        if (reason == null) {
            reason = why;
        }
        interrupt(connection);
        return true;
    }

    /** Returns whether the current work has been interrupted and has not ended. */
    synchronized boolean isPending() {
        return connection != null && reason != null;
    }

    /** Repeats the interrupt if the current work has been interrupted. */
    synchronized void repeat() {
        if (connection != null && reason != null) {
            interrupt(connection);
        }
    }

    private static void interrupt(Connection connection) {
        try {
            ((SQLiteConnection) connection).getDatabase().interrupt();
        } catch (SQLException e) {
            log.warn("Failed to interrupt a SQL statement: {}", e.toString());
        }
    }
}
