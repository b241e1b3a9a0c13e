package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.internal.TransactionTimeoutException;
import dev.corrosion.store.QueuedWrite;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConnection;

/**
 * Writer connection borrowed for one transaction. The writer thread stays inside the transaction and waits for the
 * borrower to end it, so that begin, commit and all related steps are those of every other write. If the borrower
 * exceeds a timeout, the writer thread revokes the connection and rolls back.
 *
 * <p>A transaction that must give up the writer is <i>suspended</i>: it is rolled back, and its {@link StatementLog} is
 * replayed in a later {@link WriterTurn}. Its statements and savepoints keep referring to this object.
 */
final class BorrowedWriter extends BorrowedConnection implements SQLiteCommitListener {

    private static final Logger log = LoggerFactory.getLogger(BorrowedWriter.class);

    /** Time for the commit or rollback after all other timeouts. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    /** @param statements those of a transaction in autocommit mode; else null */
    record Mode(boolean suspendable, @Nullable List<Statement> statements) {

        static final Mode SUSPENDABLE = new Mode(true, null);

        /** A transaction of another process, which cannot wait for a write of this one. */
        static final Mode REMOTE = new Mode(false, null);

        static Mode autocommit(List<StatementExecution.BoundStatement> entries) {
            return new Mode(
                    false,
                    entries.stream()
                            .map(entry -> new Statement(entry.sql().text(), entry.values(), Map.of()))
                            .toList());
        }
    }

    private final SharedWriter writer;
    private final TransactionRunner runner;
    private final DataSourceOptions options;
    private final Mode mode;

    /** Lock of the JDBC connection, which the borrower holds from {@link #hold} to the end of its call. */
    private final Lock calls;

    private final StatementLog statements;

    /** The current or next turn; null while there is none. Changed under the permit, or while nothing is attached. */
    private volatile @Nullable WriterTurn turn;

    /** Set when the transaction is suspended. */
    private volatile RunningTransaction.@Nullable Draft draft;

    /** Whether reads may give other results in the next replay, because only the method's own writes come before it. */
    private volatile boolean acceptsReads;

    /** Whether earlier transactions of the thread may have been replayed since the last statement. */
    private volatile boolean passedOthers;

    private volatile boolean wasSuspended;
    private volatile boolean usesTemplate;
    private volatile long reportedVersion;
    private volatile boolean failedByConflict;
    private volatile boolean rolledBack;

    // Writer thread only.
    private long deadline;
    private long checkedUses;
    private long idleChecks;

    private final Set<QueuedWrite> tried = new HashSet<>();

    /** Value of {@link #uses} at which the transaction could not be suspended. */
    private long refusedUses = -1;

    BorrowedWriter(SharedWriter writer, TransactionRunner runner, DataSourceOptions options, Mode mode, Lock calls) {
        this.writer = writer;
        this.runner = runner;
        this.options = options;
        this.mode = mode;
        this.calls = calls;
        this.statements =
                mode.suspendable() ? new StatementLog(writer.functions(), StatementLog.MAX_BYTES) : StatementLog.NONE;
    }

    @Override
    StatementLog log() {
        return statements;
    }

    @Override
    void usedByTemplate(long version) {
        usesTemplate = true;
        reportedVersion = Math.max(reportedVersion, version);
    }

    /** Returns the highest version that a write in this transaction has reported. */
    long reportedVersion() {
        return reportedVersion;
    }

    private boolean hasConflict() {
        return !isOpen() && failedByConflict;
    }

    private boolean holdsWriter() {
        WriterTurn current = turn;
        return current != null && current.isGranted() && isOpen();
    }

    @Override
    void hold(Wait wait) throws SQLException {
        if (!holdUnlessConflict(wait)) {
            reportConflict();
        }
        if (passedOthers) {
            writer.reportEarlierConflict(this);
            passedOthers = false;
        }
    }

    /** Throws a conflict, after which the thread's other writes may go on. */
    void reportConflict() throws SQLException {
        if (hasConflict()) {
            writer.remove(this);
            requireOpen();
        }
    }

    @Override
    boolean holdUnlessConflict(Wait wait) throws SQLException {
        try {
            acquire(wait);
            return true;
        } catch (SQLException e) {
            if (hasConflict()) {
                return false;
            }
            throw e;
        }
    }

    private void acquire(Wait wait) throws SQLException {
        noteUse();
        if (!holdsWriter()) {
            requireOpen();
            writer.suspendLaterTransactions(this, wait);
            passedOthers = true;
            WriterTurn queued = turn;
            await(queued != null ? queued : writer.passEarlierTransactions(this, wait, null, this::enqueue), wait);
        }
    }

    private WriterTurn enqueue(boolean next) {
        WriterTurn queued = new WriterTurn(this::serve, next, mode.statements());
        turn = queued;
        queued.enqueue(runner, taskTimeout());
        if (!isOpen()) {
            queued.end(false); // revoked before there was a turn to end
        }
        return queued;
    }

    /** Longer than the timeouts of this class, whose messages are more precise. */
    private Duration taskTimeout() {
        return options.waitTimeout().plus(options.transactionTimeout()).plus(GRACE);
    }

    private void await(WriterTurn queued, Wait wait) throws SQLException {
        try {
            // A transaction that has begun would not notice an interrupt either if it had kept the writer.
            Throwable refusal = queued.awaitGrant(wait, !wasSuspended);
            if (refusal != null) {
                revoke(() -> SqlExceptions.fromNode(refusal));
                requireOpen();
            } else if (!queued.isGranted()) {
                requireOpen();
                throw SqlExceptions.unavailable("cancelled while waiting to write");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlExceptions.unavailable("interrupted while waiting to write");
        } catch (TimeoutException e) {
            throw SqlExceptions.writerUnavailable(wait.timeout());
        }
    }

    /**
     * Suspends the transaction for a write of its own thread, and gets the writer back directly after that write.
     *
     * @param single null if the statements of the write are not known yet
     * @param submit queues the write so that it runs next
     * @return null if the transaction has ended, so that the write need not pass it
     * @throws SQLException if the transaction cannot be suspended
     */
    <T> @Nullable T letPass(Wait wait, @Nullable SeparateWrite single, Step<T> submit) throws SQLException {
        return locked(wait, () -> {
            try {
                acquire(wait);
                return suspend(single == null || !statements.hasWrites() ? null : single::rehearse, () -> {
                    // Without the template, the write may be another task of a pool's thread.
                    acceptsReads = usesTemplate;
                    enqueue(true);
                    return submit.run();
                });
            } catch (SQLException | WriteException e) {
                if (isOpen()) {
                    throw e;
                }
                return null;
            }
        });
    }

    /**
     * Suspends the transaction until its next call.
     *
     * @throws SQLException if it keeps the writer
     */
    void release(Wait wait) throws SQLException {
        locked(wait, () -> {
            WriterTurn current = turn;
            try {
                if (current != null && isOpen()) {
                    await(current, wait); // the replay that follows a write of the method must not see other writes
                    suspend(null, () -> true);
                }
            } catch (SQLException e) {
                if (isOpen()) {
                    throw e;
                }
            }
            return null;
        });
    }

    interface Step<T> {
        @Nullable T run() throws SQLException;
    }

    private <T> @Nullable T locked(Wait wait, Step<T> step) throws SQLException {
        try {
            if (!calls.tryLock() && !calls.tryLock(wait.timeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw SqlExceptions.writerUnavailable(wait.timeout());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlExceptions.unavailable("interrupted while waiting to write");
        }
        try {
            return step.run();
        } finally {
            calls.unlock();
        }
    }

    /** Runs another write on top of the transaction, before the rollback. */
    private interface Rehearsal {
        void run(Connection connection, RunningTransaction.Draft written) throws SQLException;
    }

    /** Rolls back, after {@code queueing} has queued the tasks that follow. */
    private <T> @Nullable T suspend(@Nullable Rehearsal rehearsal, Step<T> queueing) throws SQLException {
        return exclusively(driver -> {
            if (!mode.suspendable() || hasOpenStatements()) {
                throw SqlExceptions.waitsForItself("has an open result. Close the result first");
            }
            RunningTransaction.Draft written =
                    statements.isComplete() ? writer.running().draft(driver, StatementLog.MAX_BYTES) : null;
            if (written == null) {
                throw SqlExceptions.waitsForItself(
                        "is too large for a replay. Split the transaction, or raise the heap (-Xmx)");
            }
            if (rehearsal != null) {
                writer.functions().serve(null);
                rehearsal.run(driver, written);
            }
            WriterTurn ending = turn;
            draft = written;
            wasSuspended = true;
            turn = null;
            detach();
            try {
                return queueing.run();
            } finally {
                if (ending != null) {
                    ending.end(false);
                }
            }
        });
    }

    /** Provides the connection and waits until the turn is over; runs on the writer thread. */
    private void serve(WriterTurn current, Connection connection) {
        SQLiteConnection sqlite = (SQLiteConnection) connection;
        rolledBack = false;
        sqlite.addCommitListener(this);
        try {
            long started = System.nanoTime();
            if (attach(connection)) {
                restore();
                current.grant();
                supervise(current, System.nanoTime() - started);
            }
        } finally {
            writer.functions().serve(null);
            sqlite.removeCommitListener(this);
        }
    }

    /** Begins the transaction, or replays it. */
    private void restore() {
        RunningTransaction.Draft suspended = draft;
        boolean acceptReads = acceptsReads;
        acceptsReads = false;
        draft = null;
        try {
            exclusively(driver -> {
                if (suspended == null) {
                    deadline = System.nanoTime() + options.transactionTimeout().toNanos();
                    if (mode.suspendable()) {
                        writer.functions().install(driver);
                    }
                    return null;
                }
                String table = suspended.findLostWrite(driver, () -> statements.replay(this, driver, acceptReads));
                if (table != null) {
                    throw SqlExceptions.conflict("what the transaction writes to " + table);
                }
                return null;
            });
        } catch (SQLException e) {
            failedByConflict = SqlExceptions.isConflict(e);
            revoke(() -> SqlExceptions.again(e));
        } catch (RuntimeException | Error e) {
            revoke(() -> SqlExceptions.fromNode(e));
            throw e;
        }
    }

    private void supervise(WriterTurn current, long replayNanos) {
        long idleNanos = options.idleTimeout().toNanos();
        long urgentNanos = options.urgentIdleTimeout().toNanos();
        while (!current.isOver()) {
            long idle = idleNanos();
            if (!isOpen()) {
                current.awaitEnd(Long.MAX_VALUE); // the thread that ends it waits for the running call
            } else if (deadline - System.nanoTime() <= 0) {
                String why = "it took longer than " + options.transactionTimeout()
                        + " (DataSourceOptions.transactionTimeout)";
                warn(revoke(() -> tookTooLong(why, false)), why);
            } else if (idle >= idleNanos) {
                String why = "it was idle for " + options.idleTimeout() + " (DataSourceOptions.idleTimeout)";
                warn(revokeIfIdle(idleNanos, () -> tookTooLong(why, true)), why);
            } else if (idle >= urgentNanos && writer.isUrgentWaiting()) {
                String why = "it was idle for " + options.urgentIdleTimeout()
                        + " and a change with priority, such as a registration of a service, was waiting";
                warn(revokeIfIdle(urgentNanos, () -> tookTooLong(why, true)), why);
            } else {
                current.awaitEnd(SuspensionRule.CHECK_INTERVAL.toNanos());
                if (mode.suspendable() && calls.tryLock()) {
                    try {
                        suspendIfAwaited(current, replayNanos);
                    } finally {
                        calls.unlock();
                    }
                }
            }
        }
    }

    private void suspendIfAwaited(WriterTurn current, long replayNanos) {
        idleChecks = uses() == checkedUses ? idleChecks + 1 : 0;
        checkedUses = uses();
        if (current.isOver() || refusedUses == checkedUses) {
            return;
        }
        // An earlier transaction of the thread is next in the queue, and the trial does not cover it.
        QueuedWrite candidate = idleNanos() < replayNanos || writer.hasEarlierTransaction(this)
                ? null
                : writer.database().firstQueuedWrite(tried);
        SuspensionRule.Waiting waiting = new SuspensionRule.Waiting(
                candidate != null,
                writer.database().isLocalWriteWaiting(),
                writer.database().isInternalWriteWaiting());
        SuspensionRule.Action action =
                SuspensionRule.decide(idleChecks, usesTemplate, () -> SuspensionRule.isBlocked(lastUser()), waiting);
        try {
            if (action == SuspensionRule.Action.RELEASE_WRITER) {
                suspend(null, () -> true);
            } else if (action == SuspensionRule.Action.TRY_WRITE && candidate != null) {
                tried.add(candidate);
                PassingTrial trial = new PassingTrial(writer, candidate);
                suspend((driver, written) -> trial.runAfter(driver), () -> {
                    enqueue(true);
                    new WriterTurn((unused, connection) -> finish(trial, connection), true, null)
                            .enqueue(runner, taskTimeout());
                    return true;
                });
            }
        } catch (SQLException e) {
            refusedUses = checkedUses;
            log.debug("The transaction keeps the writer: {}", e.getMessage());
        }
    }

    /** Runs the second half of a trial, in a turn of its own that is rolled back. */
    private void finish(PassingTrial trial, Connection connection) {
        try {
            if (attach(connection)) {
                exclusively(driver -> {
                    trial.runBefore(driver, this);
                    detach();
                    return null;
                });
            }
        } catch (SQLException e) {
            log.debug("The transaction has ended before the trial of another write: {}", e.getMessage());
        } finally {
            writer.functions().serve(null);
        }
    }

    private void warn(boolean revoked, String why) {
        if (revoked) {
            log.warn(
                    "Rolled back the JDBC transaction of thread {}, because {}",
                    lastUser().getName(),
                    why);
        }
    }

    private static SQLException tookTooLong(String why, boolean idle) {
        return new TransactionTimeoutException(
                "the transaction was rolled back because " + why + "; none of its writes is stored. An open transaction"
                        + " blocks all other writes and the changes of peers: keep slow work out of transactions,"
                        + " and end each one",
                idle);
    }

    @Override
    PreparedStatement createStatement(Connection driver, String sql) throws SQLException {
        return writer.cache().take(driver, sql);
    }

    @Override
    void recycle(String sql, PreparedStatement statement) throws SQLException {
        writer.cache().put(sql, statement);
    }

    @Override
    void ended(@Nullable Connection connection, boolean commit) {
        if (!failedByConflict) {
            writer.remove(this);
        }
        WriterTurn current = turn;
        if (current != null) {
            current.end(commit);
            if (connection == null) {
                current.leaveQueue();
            }
        }
    }

    /**
     * SQLite rolls back the transaction after some failures; later statements must not run as if it were still open.
     */
    @Override
    void failed(SQLException failure) {
        WriterTurn current = turn;
        if (current != null) {
            current.failed(failure);
        }
        if (rolledBack && !SqlExceptions.isConflict(failure)) {
            String message = "the transaction was rolled back by SQLite because one of its statements failed: "
                    + failure.getMessage() + "; none of its writes is stored";
            endOnce(() -> SqlExceptions.rolledBack(message), false);
        }
    }

    @Override
    public void onCommit() {
        // the writer thread commits itself
    }

    @Override
    public void onRollback() {
        rolledBack = true;
    }

    @Override
    void commit() throws SQLException {
        if (!holdsWriter() && !statements.hasWrites() && (isOpen() || hasConflict())) {
            rollBack(); // all reads were current before the transaction was suspended
            return;
        }
        try {
            hold(Wait.upTo(options.waitTimeout()));
            end(() -> SqlExceptions.closed("transaction"));
        } catch (SQLException e) {
            rollBack();
            throw e;
        }
        Throwable failure = awaitOutcome();
        if (failure != null) {
            throw SqlExceptions.fromNode(failure);
        }
    }

    @Override
    void rollBack() {
        abort(() -> SqlExceptions.closed("transaction"));
        Throwable failure = awaitOutcome();
        if (!(failure instanceof RolledBackException)) {
            log.debug("The transaction had ended before it was rolled back: {}", String.valueOf(failure));
        }
    }

    @Override
    void abort(Supplier<SQLException> reason) {
        revoke(reason);
        writer.remove(this);
    }

    private @Nullable Throwable awaitOutcome() {
        WriterTurn last = turn;
        return last == null ? null : last.awaitOutcome();
    }
}
