package dev.corrosion.jdbc;

import dev.corrosion.internal.Caller;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Quietly;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.ConnectionInterrupter;
import dev.corrosion.store.sqlite.PreparedStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Driver connection that a borrower uses for a limited time, and that can be revoked at any time.
 *
 * <p>Every call of the driver's objects holds the permit. The borrowing ends exactly once, by the borrower or by a
 * revocation. After that, no call of the borrower reaches the driver; everything it has left open is closed before the
 * permit is released. Thread-safe.
 */
abstract class BorrowedConnection {

    /** Call on the driver's connection. */
    interface Work<T> {
        @Nullable T run(Connection connection) throws SQLException;
    }

    /**
     * What a statement of the driver is prepared from.
     *
     * @param traced see {@link PlainSql#prepare(Connection, String, boolean)}
     */
    record DriverSql(String text, boolean traced) {}

    private static final NodeLog log = new NodeLog(BorrowedConnection.class);

    /**
     * Interval at which a running call is interrupted during a revocation: SQLite drops an interrupt that arrives
     * before the statement.
     */
    private static final long INTERRUPT_MILLIS = 10;

    private final ReentrantLock permit = new ReentrantLock();
    private final ConnectionInterrupter<SQLException> interrupter = new ConnectionInterrupter<>();

    /** Open statements of the borrower; guarded by the permit. */
    private final List<Statement> statements = new ArrayList<>();

    /** Set while the connection is borrowed; changed under the permit. */
    private volatile @Nullable Connection connection;

    /** Exception for every use after the end; null before. */
    private final AtomicReference<@Nullable Supplier<SQLException>> end = new AtomicReference<>();

    private volatile long lastUse;
    private volatile Thread lastUser = Caller.current();
    private final AtomicLong uses = new AtomicLong();
    private final AtomicLong busy = new AtomicLong();

    /**
     * Called once, under the permit, after all statements have been closed.
     *
     * @param connection null if no connection is attached
     * @param commit whether the borrower ended it and its changes are to be committed
     */
    abstract void ended(@Nullable Connection connection, boolean commit);

    /** Called under the permit after a call has failed; may {@link #endOnce end} the borrowing. */
    void failed(SQLException failure) {}

    /** Ends the borrowing and commits. */
    abstract void commit() throws SQLException;

    /** Ends the borrowing and rolls back. Never fails, even if it has ended already. */
    abstract void rollBack();

    /** Ends the borrowing from any thread, without waiting for the rollback. */
    void abort(Supplier<SQLException> reason) {
        revoke(reason);
    }

    /** Waits until the connection is attached. It stays so while the caller holds the lock of its JDBC connection. */
    void hold(Wait wait) throws SQLException {}

    /** Like {@link #hold}, but returns false after a conflict, which the next statement or the commit reports. */
    boolean holdUnlessConflict(Wait wait) throws SQLException {
        return true;
    }

    /** Returns the log to which the borrower adds each statement, within {@link #use}. */
    StatementLog log() {
        return StatementLog.NONE;
    }

    /** Called within {@link #use}, before a statement is prepared and run for the first time. */
    void beginStatement(Connection driver, dev.corrosion.Statement statement, boolean writes) throws SQLException {}

    /** Returns null if a write needs no checks besides those of SQLite. Called within {@link #use}. */
    @Nullable CheckedWrite checkedWrite() throws SQLException {
        return null;
    }

    /** Notes a call of the template, and the version that it has reported, or 0. */
    void usedByTemplate(long version) {}

    /**
     * Provides the connection.
     *
     * @return false if it is no longer needed
     */
    final boolean attach(Connection driver) {
        permit.lock();
        try {
            if (end.get() != null) {
                return false;
            }
            connection = driver;
            interrupter.begin(driver);
            lastUse = System.nanoTime();
            return true;
        } finally {
            permit.unlock();
        }
    }

    /** Gives up the connection without ending the borrowing; called under the permit. */
    final void detach() {
        interrupter.end();
        connection = null;
    }

    /** Calls the driver, with the timeout and cancellation of the call. */
    final <T> @Nullable T use(CancellableCall call, Work<T> work) throws SQLException {
        return use(driver -> call.run(driver, work));
    }

    /** Calls the driver for something quick, which needs neither a timeout nor cancellation. */
    final <T> @Nullable T use(Work<T> work) throws SQLException {
        noteUse();
        long started = System.nanoTime();
        try {
            return exclusively(work);
        } finally {
            busy.addAndGet(Math.max(0, lastUse - started));
        }
    }

    /** Notes that the borrower is active, and on which thread. */
    final void noteUse() {
        lastUser = Caller.current();
        uses.incrementAndGet();
    }

    /** Calls the driver on behalf of the node rather than the borrower. */
    final <T> @Nullable T exclusively(Work<T> work) throws SQLException {
        requireOpen(); // also before the permit, so that a revocation does not compete with the borrower for it
        permit.lock();
        try {
            Connection driver = requireAttached();
            try {
                return work.run(driver);
            } catch (SQLException e) {
                Supplier<SQLException> ended = end.get();
                if (ended == null) {
                    failed(e);
                    throw SqlExceptions.translate(e);
                }
                SQLException reason = ended.get();
                reason.addSuppressed(e);
                throw reason;
            }
        } finally {
            lastUse = System.nanoTime();
            permit.unlock();
        }
    }

    /** Returns whether a result is open. Call it within {@link #use}. */
    final boolean hasOpenStatements() {
        return !statements.isEmpty();
    }

    /** Prepares a statement, which is closed at the end at the latest. Call it within {@link #use}. */
    final PreparedStatement prepare(Connection driver, DriverSql sql) throws SQLException {
        PreparedStatement known = PreparedStatements.idle(driver, sql.traced()).take(sql.text());
        PreparedStatement prepared = known != null ? known : createStatement(driver, sql);
        statements.add(prepared);
        return prepared;
    }

    /** Closes an existing statement at the end. Call it within {@link #use}. */
    final void track(Statement statement) {
        statements.add(statement);
    }

    /** Creates a statement that is not in the cache. */
    PreparedStatement createStatement(Connection driver, DriverSql sql) throws SQLException {
        return PlainSql.prepare(driver, sql.text(), sql.traced());
    }

    /**
     * Releases a statement that has succeeded, so that it can be reused, and closes its result. No effect after the
     * end.
     */
    final void releaseStatement(DriverSql sql, PreparedStatement statement) {
        permit.lock();
        try {
            if (statements.remove(statement)) {
                PreparedStatements.idle(statement.getConnection(), sql.traced()).put(sql.text(), statement);
            }
            lastUse = System.nanoTime();
        } catch (SQLException e) {
            log.debug("Failed to keep a statement for reuse: {}", e.toString());
            Quietly.close(statement);
        } finally {
            permit.unlock();
        }
    }

    /** Closes a statement. No effect after the end. */
    final void close(Statement statement) {
        permit.lock();
        try {
            if (statements.remove(statement)) {
                Quietly.close(statement);
            }
            lastUse = System.nanoTime();
        } finally {
            permit.unlock();
        }
    }

    /** Runs a step that uses the driver. No effect after the end. */
    final void ifAttached(Runnable step) {
        permit.lock();
        try {
            if (connection != null && isOpen()) {
                step.run();
            }
        } finally {
            permit.unlock();
        }
    }

    /** Returns whether the borrowing has not ended. */
    final boolean isOpen() {
        return end.get() == null;
    }

    /** Returns the thread of the last call, or the borrower. */
    final Thread lastUser() {
        return lastUser;
    }

    /** Returns a number that grows with each call of the borrower. */
    final long uses() {
        return uses.get();
    }

    /** Returns the time that the calls of the borrower have taken. */
    final long busyNanos() {
        return busy.get();
    }

    /** Returns the time since the last call; 0 while one is running. */
    final long idleNanos() {
        return permit.isLocked() ? 0 : System.nanoTime() - lastUse;
    }

    /**
     * Ends the borrowing; called by the borrower.
     *
     * @throws SQLException if the connection has been revoked
     */
    final void end(Supplier<SQLException> reason) throws SQLException {
        permit.lock();
        try {
            requireOpen();
            if (!endOnce(reason, true)) {
                requireOpen();
            }
        } finally {
            permit.unlock();
        }
    }

    /**
     * Ends the borrowing, unless it has ended, and interrupts a running call.
     *
     * @return whether this call ended it
     */
    final boolean revoke(Supplier<SQLException> reason) {
        if (!end.compareAndSet(null, reason)) {
            return false;
        }
        boolean interrupted = false;
        boolean locked = false;
        while (!locked) {
            try {
                locked = permit.tryLock(INTERRUPT_MILLIS, TimeUnit.MILLISECONDS);
                if (!locked) {
                    interrupter.interrupt(reason);
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        try {
            cleanUp(false);
        } finally {
            permit.unlock();
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
        return true;
    }

    /**
     * Ends the borrowing if it has been idle for this time and no call is running.
     *
     * @return whether this call ended it
     */
    final boolean revokeIfIdle(long nanos, Supplier<SQLException> reason) {
        if (!permit.tryLock()) {
            return false;
        }
        try {
            return System.nanoTime() - lastUse >= nanos && endOnce(reason, false);
        } finally {
            permit.unlock();
        }
    }

    /**
     * Ends the borrowing, unless it has ended; called under the permit.
     *
     * @return whether this call ended it
     */
    final boolean endOnce(Supplier<SQLException> reason, boolean commit) {
        if (!end.compareAndSet(null, reason)) {
            return false;
        }
        cleanUp(commit);
        return true;
    }

    private void cleanUp(boolean commit) {
        Connection driver = connection;
        interrupter.end();
        try {
            // On closing, SQLite repeats the error of the last execution, which has been reported already.
            statements.forEach(Quietly::close);
        } finally {
            statements.clear();
            connection = null;
            ended(driver, commit);
        }
    }

    private Connection requireAttached() throws SQLException {
        requireOpen();
        Connection driver = connection;
        if (driver == null) {
            throw SqlExceptions.closed("result"); // only the metadata of a closed result gets here without hold()
        }
        return driver;
    }

    final void requireOpen() throws SQLException {
        Supplier<SQLException> reason = end.get();
        if (reason != null) {
            throw reason.get();
        }
    }
}
