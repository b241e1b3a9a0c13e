package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.jdbc.WriterTurn.Place;
import dev.corrosion.store.StatementChecks;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.UserSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteCommitListener;
import org.sqlite.SQLiteConnection;

/**
 * Writer connection borrowed for one transaction. The writer thread stays inside the transaction and waits for the
 * borrower to end it, so that begin, commit and all related steps are those of every other write. Meanwhile the writer
 * thread runs the {@link TransactionSupervisor}.
 *
 * <p>A transaction that must give up the writer is <i>suspended</i>: it is rolled back, and its {@link StatementLog} is
 * replayed in a later {@link WriterTurn}. Its statements and savepoints keep referring to this object.
 */
final class BorrowedWriter extends BorrowedConnection implements SQLiteCommitListener {

    private static final NodeLog log = new NodeLog(BorrowedWriter.class);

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
                            .map(StatementExecution.BoundStatement::toStatement)
                            .toList());
        }
    }

    /** More than a reader keeps: for a replicated table, with its triggers, preparing takes longer than running. */
    private static final int KEPT_STATEMENTS = 128;

    private final SharedWriter writer;
    private final TransactionRunner runner;
    private final DataSourceOptions options;
    private final Mode mode;

    /** Lock of the JDBC connection, which the borrower holds from {@link #hold} to the end of its call. */
    private final Lock calls;

    private final StatementLog statements;
    private final TransactionSupervisor supervisor;
    private final AtomicInteger waitsForPeers = new AtomicInteger();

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

    /** Set from the idle timeout to the next statement. */
    private volatile boolean timedOut;

    /** Whether a trial has shown that the one write before the next replay is harmless. Writer thread only. */
    private boolean passedTrial;

    /** The only write whose statement may still run. Guarded by the permit. */
    private @Nullable CheckedWrite lastWrite;

    BorrowedWriter(SharedWriter writer, TransactionRunner runner, DataSourceOptions options, Mode mode, Lock calls) {
        this.writer = writer;
        this.runner = runner;
        this.options = options;
        this.mode = mode;
        this.calls = calls;
        this.statements =
                mode.suspendable() ? new StatementLog(writer.functions(), StatementLog.MAX_BYTES) : StatementLog.NONE;
        this.supervisor = new TransactionSupervisor(this, writer, options, mode.suspendable() ? calls : null);
    }

    @Override
    StatementLog log() {
        return statements;
    }

    @Override
    void beginStatement(Connection driver, Statement statement, boolean writes) throws SQLException {
        String sql = writes ? UserSql.ids(driver).complete(statement.sql()) : statement.sql();
        writer.functions()
                .beginStatement(
                        driver,
                        new Statement(sql, statement.parameters(), statement.named()),
                        statements.isComplete() ? statements : null);
    }

    @Override
    @Nullable CheckedWrite checkedWrite() throws SQLException {
        StatementChecks keys = writer.running().foreignKeys();
        if (lastWrite != null) {
            lastWrite.makeWay();
        }
        lastWrite = keys == null ? null : new CheckedWrite(keys, mode.statements() == null);
        return lastWrite;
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

    /** Returns whether the transaction holds the writer, or is queued for it. */
    boolean hasTurn() {
        return turn != null;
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
            if (timedOut) {
                timedOut = false;
                writer.outerOf(this).forEach(outer -> outer.timedOut = false);
            }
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
            writer.passLaterTransactions(this, wait, this::requeue);
            passedOthers = true;
            WriterTurn queued = turn;
            await(queued != null ? queued : writer.passEarlierTransactions(this, wait, null, this::enqueue), wait);
        }
    }

    private WriterTurn requeue() {
        WriterTurn former = turn;
        if (former != null) {
            former.leaveQueue();
        }
        return enqueue(true);
    }

    private WriterTurn enqueue(boolean next) {
        return enqueueAt(next ? Place.NEXT : Place.LAST);
    }

    private WriterTurn enqueueAt(Place place) {
        WriterTurn queued = new WriterTurn(this::serve, place, mode.statements());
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

    private void await(WriterTurn queued, Wait given) throws SQLException {
        Wait wait = queued.resumes() ? new Wait(taskTimeout(), null, given.cancelled()) : given;
        try {
            // A transaction that has begun would not notice an interrupt either if it had kept the writer.
            Throwable refusal = queued.awaitGrant(wait, writer.database().deadlines(), !wasSuspended);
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
     * Lets the changes of other nodes pass until the answer has come.
     *
     * @throws SQLException if the transaction holds the writer and cannot be suspended
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the caller waits for the answer itself
    void receiveUntil(CompletableFuture<?> answer) throws SQLException {
        waitsForPeers.incrementAndGet();
        answer.whenComplete((result, failure) -> waitsForPeers.decrementAndGet());
        locked(Wait.upTo(options.waitTimeout()), () -> holdsWriter() ? exclusively(this::requireDraft) : null);
    }

    boolean awaitsPeers() {
        return waitsForPeers.get() > 0;
    }

    /** Suspends the transaction, and gets the writer back directly after the tasks that {@code queueing} lets run next. */
    void suspendFor(Place place, @Nullable Rehearsal rehearsal, Runnable queueing) throws SQLException {
        suspend(rehearsal, () -> {
            passedOthers = true;
            enqueueAt(place);
            queueing.run();
            return true;
        });
    }

    /** Suspends the transaction until its next call. */
    void giveUpWriter() throws SQLException {
        suspend(null, () -> true);
    }

    /** Notes that this transaction or an inner one has been idle for so long that it has timed out. */
    void noteTimeout(long idleNanos) {
        timedOut = true;
        supervisor.extend(idleNanos);
    }

    boolean hasTimedOut() {
        return timedOut;
    }

    void notePassedTrial() {
        passedTrial = true;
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
    interface Rehearsal {
        void run(Connection connection, RunningTransaction.Draft written) throws SQLException;
    }

    /** Rolls back, after {@code queueing} has queued the tasks that follow. */
    private <T> @Nullable T suspend(@Nullable Rehearsal rehearsal, Step<T> queueing) throws SQLException {
        return exclusively(driver -> {
            RunningTransaction.Draft written = requireDraft(driver);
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

    private RunningTransaction.Draft requireDraft(Connection driver) throws SQLException {
        if (!mode.suspendable() || hasOpenStatements()) {
            throw SqlExceptions.waitsForItself("has an open result. Close the result first");
        }
        RunningTransaction.Draft written =
                statements.isComplete() ? writer.running().draft(driver, StatementLog.MAX_BYTES) : null;
        if (written == null) {
            throw SqlExceptions.waitsForItself(
                    "is too large for a replay. Split the transaction, or raise the heap (-Xmx)");
        }
        return written;
    }

    /** Provides the connection and waits until the turn is over; runs on the writer thread. */
    private void serve(WriterTurn current, Connection connection) {
        SQLiteConnection sqlite = (SQLiteConnection) connection;
        rolledBack = false;
        sqlite.addCommitListener(this);
        try {
            if (attach(connection)) {
                restore();
                current.grant();
                supervisor.supervise(current);
            }
        } finally {
            writer.functions().serve(null);
            writer.functions().endStatement();
            sqlite.removeCommitListener(this);
        }
    }

    /** Begins the transaction, or replays it. */
    private void restore() {
        RunningTransaction.Draft suspended = draft;
        boolean acceptReads = acceptsReads;
        boolean harmless = passedTrial;
        acceptsReads = false;
        passedTrial = false;
        draft = null;
        try {
            exclusively(driver -> {
                if (suspended == null) {
                    supervisor.begun();
                    if (mode.suspendable()) {
                        writer.functions().beginTransaction(driver);
                    }
                    return null;
                }
                String table = suspended.findLostWrite(driver, () -> statements.replay(this, driver, acceptReads));
                if (table != null && !harmless) {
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

    /** Lets a task run next on the writer thread, in a turn of its own that is rolled back. */
    void runNext(Consumer<Connection> task) {
        BiConsumer<WriterTurn, Connection> body = (unused, connection) -> {
            try {
                task.accept(connection);
            } finally {
                writer.functions().serve(null);
            }
        };
        new WriterTurn(body, Place.NEXT, null).enqueue(runner, taskTimeout());
    }

    /** Replays the suspended transaction for a trial. Another result fails the trial, and not the transaction. */
    void tryReplay(Connection connection) throws SQLException {
        SQLException failure = !attach(connection)
                ? null
                : exclusively(driver -> {
                    try {
                        statements.replay(this, driver, false);
                        return null;
                    } catch (SQLException e) {
                        return e;
                    } finally {
                        detach();
                    }
                });
        if (failure != null) {
            throw failure;
        }
    }

    /**
     * Fails the suspended transaction if a write since its last replay conflicts with it.
     *
     * @param ownWrites whether these writes are those of its thread
     */
    void validate(Connection connection, boolean ownWrites) {
        if (draft == null || !attach(connection)) {
            return;
        }
        boolean accepting = acceptsReads;
        acceptsReads = accepting && ownWrites;
        restore();
        acceptsReads = accepting;
        try {
            exclusively(driver -> {
                draft = requireDraft(driver);
                detach();
                return null;
            });
        } catch (SQLException | RuntimeException | Error e) {
            revoke(() -> SqlExceptions.fromNode(e));
        }
    }

    @Override
    PreparedStatement createStatement(Connection driver, DriverSql sql) throws SQLException {
        PreparedStatements.idle(driver, false).enlarge(KEPT_STATEMENTS);
        return super.createStatement(driver, sql);
    }

    @Override
    void ended(@Nullable Connection connection, boolean commit) {
        supervisor.ended();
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
