package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.file.FileLostException;
import dev.corrosion.store.sqlite.DamageSigns;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.sqlite.SQLiteConnection;

/**
 * Runs tasks in SQLite transactions. Local tasks that wait together share a transaction, since its COMMIT takes longer
 * than most of them. Each task after the first has a savepoint, so a failure rolls back that task only. If SQLite rolls
 * back the whole transaction, the tasks before the failed one are queued again.
 *
 * <p>No result is reported while the transaction is open. Writer thread only.
 */
final class GroupCommit {

    /** Maximum number of tasks in one transaction. */
    static final int MAX_TASKS = 128;

    /**
     * Number of tasks that are committed as soon as the disk is idle, if their callers wait for it. The disk then flushes while the
     * writer runs the other tasks; with one large group, they would take turns. So many small tasks take about as long as a flush
     * of a local SSD.
     */
    private static final int TASKS_FOR_IDLE_DISK = 8;

    /**
     * How long tasks may keep each other waiting.
     *
     * @param joinNanos time after which no more tasks join a transaction
     * @param delayNanos time for which a task may delay the COMMIT of those before it; after that, it is rolled back and runs
     *     again alone
     */
    record Limits(long joinNanos, long delayNanos) {
        static final Limits DEFAULTS = new Limits(TimeUnit.MILLISECONDS.toNanos(5), TimeUnit.MILLISECONDS.toNanos(50));
    }

    private static final NodeLog log = new NodeLog(GroupCommit.class);

    private record Failed(PendingWrite<?> write, Throwable reason) {}

    private final Connection connection;
    private final ConnectionSetup setup;
    private final WriteQueue queue;
    private final FileGuard files;
    private final DiskState disk;
    private final WalFlusher flusher;
    private final Limits limits;
    private final DamageSigns signs;
    private final Transaction transaction;

    /**
     * Held from the COMMIT until all results have been reported, so that others can know which commits a snapshot
     * contains.
     */
    private final Lock commitLock;

    /** Tasks in the open transaction. */
    private final List<PendingWrite<?>> completed = new ArrayList<>();

    private final List<Failed> failed = new ArrayList<>();
    private @Nullable PendingWrite<?> current;

    /** Rows that the connection had changed when the open transaction began. */
    private long changesBefore;

    GroupCommit(
            Connection connection,
            ConnectionSetup setup,
            WriteQueue queue,
            FileGuard files,
            Lock commitLock,
            DiskState disk,
            WalFlusher flusher,
            Limits limits,
            DamageSigns signs) {
        this.signs = signs;
        this.limits = limits;
        this.disk = disk;
        this.flusher = flusher;
        this.connection = connection;
        this.setup = setup;
        this.queue = queue;
        this.files = files;
        this.transaction = new Transaction(connection);
        this.commitLock = commitLock;
    }

    /**
     * Runs a task, and the tasks behind it that may share its transaction.
     *
     * @throws SQLException like any other exception, if nothing may be written any more; the caller must then fail the
     *     {@link #unreported} tasks
     */
    void run(PendingWrite<?> first) throws SQLException {
        flusher.written(); // checkpoints write notes between the transactions
        if (first.replacesContent()) {
            locked(() -> replace(first));
            return;
        }
        long started = System.nanoTime();
        PendingWrite<?> write = first;
        while (write != null) {
            current = write;
            if (write.take() && !attempt(write)) {
                reportFailures();
                return;
            }
            boolean more = first.mayShare()
                    && completed.size()
                            < (first.awaitsFlush() && !flusher.isFlushing() ? TASKS_FOR_IDLE_DISK : MAX_TASKS)
                    && System.nanoTime() - started < limits.joinNanos();
            write = more ? queue.nextShared(first.lane()) : null;
        }
        current = null;
        if (!completed.isEmpty()) {
            locked(this::commit);
        }
        reportFailures();
    }

    private interface Step {
        void run() throws SQLException;
    }

    private void locked(Step step) throws SQLException {
        commitLock.lock();
        try {
            step.run();
        } finally {
            commitLock.unlock();
        }
    }

    private void replace(PendingWrite<?> write) throws SQLException {
        current = write;
        if (!write.take()) {
            current = null;
            return;
        }
        try {
            write.run(connection, Watchdog.NEVER);
        } catch (Throwable e) {
            current = null;
            failed.add(new Failed(write, e));
            reportFailures();
            if (signs.endsWrites(e)) {
                throw e;
            }
            return;
        }
        setup.replaced(connection);
        current = null;
        completed.add(write);
        reportResults();
    }

    /** Returns the tasks that were taken from the queue and have no result yet. */
    List<PendingWrite<?>> unreported() {
        List<PendingWrite<?>> writes = new ArrayList<>(completed);
        failed.forEach(one -> writes.add(one.write()));
        if (current != null) {
            writes.add(current);
        }
        return writes;
    }

    /** Runs a task, and returns false if the transaction was rolled back. */
    private boolean attempt(PendingWrite<?> write) throws SQLException {
        boolean shares = !completed.isEmpty();
        try {
            if (shares) {
                transaction.createSavepoint();
                setup.savepointCreated();
            } else {
                changesBefore = totalChanges();
                transaction.begin();
            }
            write.run(connection, shares ? limits.delayNanos() : Watchdog.NEVER);
            if (!transaction.isOpen()) {
                throw new CorrosionException("SQLite rolled back the transaction while the task was running");
            }
            if (shares) {
                transaction.releaseSavepoint();
            }
            completed.add(write);
            return true;
        } catch (Throwable e) {
            Errors.awaitRoom(e);
            // SQLite refuses to commit a transaction that has met damage.
            boolean undone = shares && !SqlErrors.isBadRead(e) && undo(e);
            List<PendingWrite<?>> again = new ArrayList<>();
            if (!undone) {
                rollBack(e);
                again.addAll(completed);
                completed.clear();
                again.forEach(PendingWrite::requeue);
            }
            if (write.mustRunAlone(e)) {
                write.requeueAlone();
                again.add(write);
            } else {
                failed.add(new Failed(write, e));
            }
            queue.requeue(again);
            current = null;
            if (signs.endsWrites(e)) {
                reportFailures();
                throw e;
            }
            return undone;
        }
    }

    private boolean undo(Throwable cause) {
        if (!transaction.isOpen()) {
            return false;
        }
        try {
            transaction.rollBackToSavepoint();
            setup.rolledBackToSavepoint();
            return true;
        } catch (SQLException e) {
            cause.addSuppressed(e);
            return false;
        }
    }

    private void rollBack(Throwable cause) {
        try {
            transaction.rollBack();
        } catch (SQLException e) {
            cause.addSuppressed(e);
        } finally {
            setup.rolledBack();
        }
        if (transaction.isOpen()) {
            throw new IllegalStateException("failed to roll back a transaction", cause);
        }
    }

    private void commit() throws SQLException {
        try {
            files.committing();
            transaction.commit();
        } catch (Throwable e) {
            Errors.awaitRoom(e);
            rollBack(e);
            completed.forEach(write -> failed.add(new Failed(write, e)));
            completed.clear();
            reportFailures();
            if (signs.endsWrites(e)) {
                throw e;
            }
            return;
        }
        if (disk.error().isPresent() && totalChanges() != changesBefore) {
            disk.written();
        }
        reportResults();
    }

    private long totalChanges() throws SQLException {
        return ((SQLiteConnection) connection).getDatabase().total_changes();
    }

    private void reportResults() {
        flusher.written();
        try {
            files.committed(connection);
            setup.committed();
        } catch (Throwable e) {
            // The commit is lost, or state in memory does not match it: nothing may be written after it.
            completed.forEach(write -> failAfterCommit(write, e));
            completed.clear();
            reportFailures();
            throw e;
        }
        completed.forEach(GroupCommit::reportResults);
        completed.clear();
    }

    private static void reportResults(PendingWrite<?> write) {
        try {
            write.committed();
        } catch (Throwable e) {
            failAfterCommit(write, e);
        }
    }

    private static void failAfterCommit(PendingWrite<?> write, Throwable e) {
        Errors.awaitRoom(e);
        if (e instanceof FileLostException) {
            write.fail(e);
            return;
        }
        write.fail(new CorrosionException(
                "the transaction was committed, but the update of state in memory failed: " + e, e));
        log.error("Failed to update state in memory after a commit", e);
    }

    private void reportFailures() {
        for (Failed one : failed) {
            Throwable reason = one.reason();
            disk.failed(reason);
            signs.report(reason);
            one.write()
                    .fail(reason instanceof SQLException e ? new CorrosionException(SqlErrors.explain(e), e) : reason);
        }
        failed.clear();
    }
}
