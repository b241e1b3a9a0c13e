package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.WriteException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.TransactionTimeoutException;
import dev.corrosion.jdbc.WriterTurn.Place;
import dev.corrosion.store.QueuedWrite;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.Disposables;

/**
 * What the writer thread does while a transaction has its connection: it enforces the timeouts, and suspends the transaction
 * for the work that may pass it. Only the idle timeout lets transactions and conflicting writes of other threads run, since a
 * replay cannot undo what a method has done while it relied on its lock.
 */
final class TransactionSupervisor {

    private static final NodeLog log = new NodeLog(BorrowedWriter.class);

    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** First interval after a suspension, since the thread whose write has passed often has another. */
    private static final long MIN_CHECK_NANOS = CHECK_NANOS / 20;

    /** A trial delays the next call of the method. So the method must have been idle for a multiple of that delay. */
    private static final int IDLE_PER_REPLAY = 4;

    /** Time that received changes may take from a transaction before they are limited to a share of its time. */
    private static final long FREE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** A trial with its replays and comparisons takes about so many times as long as the statements of the transaction. */
    private static final int TRIAL_COST = 8;

    /** Time for the trials at the idle timeout, which delay all waiting work. */
    private static final long LAST_TRIALS_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final BorrowedWriter transaction;
    private final SharedWriter writer;
    private final DataSourceOptions options;

    /** Lock of the JDBC connection; null if the transaction is never suspended. */
    private final @Nullable Lock calls;

    /** Ends a transaction that does not go on after its idle timeout. */
    private final Disposable.Swap expiry = Disposables.swap();

    private final Set<Object> tried = new HashSet<>();
    private long deadline;
    private long trialNanos;

    /** Value of {@link BorrowedConnection#uses} at which the transaction could not be suspended. */
    private long refusedUses = -1;

    /** Value of {@link BorrowedConnection#uses} at which other work has passed, which does not restart the idle time. */
    private long passedUses = -1;

    private long idleSince;

    /** Begin of the last trial of received changes. */
    private long receivingSince;

    /** Time whose share those trials have used up. */
    private long receivesFrom;

    TransactionSupervisor(
            BorrowedWriter transaction, SharedWriter writer, DataSourceOptions options, @Nullable Lock calls) {
        this.transaction = transaction;
        this.writer = writer;
        this.options = options;
        this.calls = calls;
    }

    void begun() {
        deadline = System.nanoTime() + options.transactionTimeout().toNanos();
        receivesFrom = System.nanoTime() - IDLE_PER_REPLAY * FREE_NANOS;
    }

    /** Any thread. */
    void ended() {
        expiry.dispose();
        writer.database().deadlines().ended(transaction);
    }

    /** Returns when the turn is over. */
    void supervise(WriterTurn turn) {
        expiry.update(null);
        if (turn.resumes()) {
            long taken = System.nanoTime() - receivingSince;
            receivesFrom += IDLE_PER_REPLAY * taken;
            extend(taken);
        }
        long interval = passedUses == transaction.uses() ? MIN_CHECK_NANOS : CHECK_NANOS;
        while (!turn.isOver()) {
            check(turn);
            turn.awaitEnd(interval);
            interval = Math.min(CHECK_NANOS, 2 * interval);
        }
        if (!transaction.isOpen() || transaction.hasTimedOut() || passedUses != transaction.uses()) {
            writer.database().deadlines().ended(transaction); // its idle time goes on only while other work passes
        }
    }

    private void check(WriterTurn turn) {
        long idle = idleNanos();
        long idleTimeout = options.idleTimeout().toNanos();
        long urgentTimeout = options.urgentIdleTimeout().toNanos();
        if (deadline - System.nanoTime() <= 0) {
            expire();
        } else if (idle >= urgentTimeout
                && urgentTimeout < idleTimeout
                && writer.priority().isWaiting()) {
            rollBackIfIdle(
                    urgentTimeout,
                    "it was idle for " + options.urgentIdleTimeout()
                            + " and a change with priority, such as a registration of a service, was waiting");
        } else if (calls == null) {
            if (idle >= idleTimeout) {
                rollBackIfIdle(idleTimeout, wasIdle());
            }
        } else {
            writer.database().deadlines().idleSince(transaction, System.nanoTime() - idle, idleTimeout);
            if (calls.tryLock()) {
                try {
                    if (!turn.isOver()) {
                        suspendIfDue();
                    }
                } finally {
                    calls.unlock();
                }
            }
        }
    }

    private long idleNanos() {
        return passedUses == transaction.uses() ? System.nanoTime() - idleSince : transaction.idleNanos();
    }

    private void suspendIfDue() {
        long idle = idleNanos();
        if (transaction.hasTimedOut() || idle >= options.idleTimeout().toNanos()) {
            timeOut();
            return;
        }
        if (refusedUses == transaction.uses()) {
            return;
        }
        try {
            if (transaction.awaitsPeers() && writer.database().isInternalWriteWaiting()) {
                keepIdleTime(idle);
                passReceivedChanges();
            } else if (idle >= Math.max(CHECK_NANOS, IDLE_PER_REPLAY * transaction.busyNanos())
                    && !transaction.log().isInterleaved()
                    && !tryReceivedWithPriority(idle)) {
                tryLocalWrite(idle);
            }
        } catch (SQLException e) {
            refusedUses = transaction.uses();
            log.debug("The transaction keeps the writer: {}", e.getMessage());
        }
    }

    private void keepIdleTime(long idle) {
        if (passedUses != transaction.uses()) {
            passedUses = transaction.uses();
            idleSince = System.nanoTime() - idle;
        }
    }

    /** Returns whether a trial has begun. The method does not wait for these changes, so they must not put it at risk. */
    private boolean tryReceivedWithPriority(long idle) throws SQLException {
        long now = System.nanoTime();
        long expected = TRIAL_COST * transaction.busyNanos();
        PriorityChanges.Received received = now - receivesFrom >= IDLE_PER_REPLAY * expected
                        && transaction.log().isRepeatable()
                ? writer.priority().received(tried)
                : null;
        if (received == null) {
            return false;
        }
        keepIdleTime(idle);
        receivingSince = now;
        PassingTrial trial = new PassingTrial(writer, transaction, received);
        run(trial, Place.RESUMED, harmless -> {});
        tried.addAll(trial.keys()); // also harmless ones, which would be tried forever if they cannot be stored
        return true;
    }

    private void tryLocalWrite(long idle) throws SQLException {
        PassingTrial trial =
                idle >= IDLE_PER_REPLAY * trialNanos ? PassingTrial.next(writer, transaction, tried) : null;
        if (trial != null) {
            keepIdleTime(idle);
            long started = System.nanoTime();
            run(trial, Place.NEXT, harmless -> {
                if (!harmless) {
                    tried.addAll(trial.keys());
                }
                trialNanos = System.nanoTime() - started;
            });
        }
    }

    private void run(PassingTrial trial, Place place, Consumer<Boolean> verdict) throws SQLException {
        List<BorrowedWriter> outer = writer.outerOf(transaction);
        transaction.suspendFor(
                place,
                (driver, written) -> trial.runAfter(driver),
                () -> transaction.runNext(connection -> {
                    boolean harmless = trial.runBefore(connection, outer);
                    if (harmless) {
                        transaction.notePassedTrial();
                        trial.advance();
                    }
                    verdict.accept(harmless);
                }));
    }

    /** Outer transactions accept what their own thread has written, so they are checked before and after the changes. */
    private void passReceivedChanges() throws SQLException {
        List<BorrowedWriter> outer = writer.outerOf(transaction);
        transaction.suspendFor(Place.NEXT, null, () -> {
            // What is queued last runs first.
            outer.forEach(passed -> passed.runNext(connection -> passed.validate(connection, false)));
            writer.database().advanceInternalWrites();
            outer.forEach(passed -> passed.runNext(connection -> passed.validate(connection, true)));
        });
    }

    private void timeOut() {
        boolean first = !transaction.hasTimedOut();
        try {
            transaction.giveUpWriter();
        } catch (SQLException e) {
            log.debug("The idle transaction cannot be suspended: {}", e.getMessage());
            rollBackIfIdle(0, wasIdle());
            return;
        }
        if (first) {
            long idleTimeout = options.idleTimeout().toNanos();
            transaction.noteTimeout(idleTimeout);
            writer.outerOf(transaction).forEach(outer -> outer.noteTimeout(idleTimeout));
            writer.database().deadlines().suspended(System.nanoTime(), idleTimeout);
            refuseDependentWrites();
            log.warn(
                    "Suspended the JDBC transaction of thread {}, because {}. It has blocked other writes for that time, and"
                            + " fails if they now change its rows. If the method waits for work of another thread, as"
                            + " with @Async, that is a deadlock: wait after the commit, or do the work on the thread of the"
                            + " method. Keep slow calls out of transactions, and end each transaction",
                    transaction.lastUser().getName(),
                    wasIdle());
        }
        expiry.update(writer.timer().schedule(this::expire, deadline - System.nanoTime(), TimeUnit.NANOSECONDS));
    }

    /**
     * Fails the waiting writes that would now miss uncommitted rows and report success. They are tried anew, since earlier
     * trials leave out some writes, and the later statements of the transaction.
     */
    private void refuseDependentWrites() {
        List<BorrowedWriter> suspended = new ArrayList<>(writer.outerOf(transaction));
        suspended.add(transaction);
        suspended.removeIf(one -> !one.log().hasWrites());
        List<QueuedWrite> waiting = writer.database().queuedWrites();
        suspended.forEach(one -> refuseIfDependent(one, waiting.iterator(), LAST_TRIALS_NANOS));
    }

    /** Each trial has a turn of its own, since a write can roll that back. */
    private void refuseIfDependent(BorrowedWriter suspended, Iterator<QueuedWrite> waiting, long nanosLeft) {
        if (waiting.hasNext() && nanosLeft > 0) {
            suspended.runNext(connection -> {
                long started = System.nanoTime();
                QueuedWrite write = waiting.next();
                if (PassingTrial.needsRows(writer, suspended, write, connection)) {
                    SQLException reason = SqlExceptions.needsUncommittedRows(suspended.lastUser());
                    write.refuse(new WriteException(SqlErrors.explain(reason), -1, reason));
                }
                refuseIfDependent(suspended, waiting, nanosLeft - (System.nanoTime() - started));
            });
        }
    }

    /** The time of a deadlock does not count, or a method could not survive several. Nor does that of received changes. */
    void extend(long nanos) {
        deadline += nanos;
    }

    private String wasIdle() {
        return "it was idle for " + options.idleTimeout() + " (DataSourceOptions.idleTimeout)";
    }

    private void expire() {
        String why = "it took longer than " + options.transactionTimeout() + " (DataSourceOptions.transactionTimeout)";
        warn(transaction.revoke(() -> tookTooLong(why, false)), why);
    }

    private void rollBackIfIdle(long nanos, String why) {
        warn(transaction.revokeIfIdle(nanos, () -> tookTooLong(why, true)), why);
    }

    private void warn(boolean revoked, String why) {
        if (revoked) {
            log.warn(
                    "Rolled back the JDBC transaction of thread {}, because {}",
                    transaction.lastUser().getName(),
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
}
