package dev.corrosion.store;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.LargeThread;
import dev.corrosion.internal.LogContext;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Threads;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.file.FileLostException;
import dev.corrosion.store.sqlite.DamageSigns;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The only thread that writes to SQLite. */
final class WriterThread implements AutoCloseable {

    private static final NodeLog log = new NodeLog(WriterThread.class);

    private final Connection connection;
    private final ConnectionSetup setup;
    private final Watchdog watchdog;
    private final Checkpointer checkpoints;
    private final WriteQueue queue = new WriteQueue();
    private final GroupCommit commits;
    private final DiskState disk;
    private final DamageSigns damageSigns;
    private final ThreadActivity activity = new ThreadActivity();
    private final Thread thread;

    /** Created in advance, for a full heap. */
    private final Consumer<Throwable> failAll = this::failAll;

    /** Failure that ended the thread prematurely. */
    private volatile @Nullable Throwable failure;

    /** Failure elsewhere that requires the thread to end. */
    private volatile @Nullable Throwable externalFailure;

    /**
     * Starts the thread.
     *
     * @param commitLock held during a commit and the update of state in memory
     */
    WriterThread(
            Connection connection,
            ConnectionSetup setup,
            Watchdog watchdog,
            Checkpointer checkpoints,
            FileGuard files,
            Lock commitLock,
            DiskState disk,
            WalFlusher flusher,
            GroupCommit.Limits limits,
            DamageSigns damageSigns) {
        this.damageSigns = damageSigns;
        this.connection = connection;
        this.setup = setup;
        this.watchdog = watchdog;
        this.checkpoints = checkpoints;
        this.commits = new GroupCommit(connection, setup, queue, files, commitLock, disk, flusher, limits, damageSigns);
        this.disk = disk;
        this.thread = Threads.daemon(new LargeThread("corrosion-writer", LogContext.inherited(this::work)));
        thread.start();
    }

    /**
     * Queues a task.
     *
     * @param timeout maximum time for waiting and running together; null for no limit
     */
    <T> CompletableFuture<T> submit(WriteTask<T> task, WriteLane lane, @Nullable Duration timeout) {
        return new PendingWrite<>(task, lane, timeout, queue, watchdog).submit();
    }

    boolean isCurrentThread() {
        return Thread.currentThread() == thread;
    }

    WriteQueue queue() {
        return queue;
    }

    private void work() {
        try {
            for (PendingWrite<?> write = queue.next(); write != null; write = queue.next()) {
                long started = System.nanoTime();
                activity.begin();
                commits.run(write);
                queue.recordUsage(write.lane(), System.nanoTime() - started);
                if (externalFailure == null) {
                    checkpoint();
                }
                activity.end();
            }
            Throwable cause = externalFailure;
            if (cause != null) {
                abandon(cause);
            }
        } catch (Throwable e) {
            abandon(e);
        } finally {
            activity.end();
            finish();
        }
    }

    private void checkpoint() throws SQLException {
        if (disk.error().isPresent()) {
            checkpoints.diskRefused();
        }
        try {
            checkpoints.afterTransaction(() ->
                    Arrays.stream(WriteLane.values()).mapToInt(queue::waiting).sum());
        } catch (SQLException e) {
            if (damageSigns.endsWrites(e)) {
                throw e;
            }
            damageSigns.report(e); // the WAL keeps its content until the next checkpoint
        }
    }

    /**
     * Ends the thread because the disk is no longer reliable, as another thread found out. The running transaction may
     * complete; nothing else is written. Any thread.
     */
    void end(Throwable cause) {
        externalFailure = cause;
        queue.stop();
    }

    /** Returns the current activity of the thread. */
    ThreadActivity activity() {
        return activity;
    }

    DatabaseLoad load(long fileBytes, long walBytes, long flushes, Optional<String> diskError) {
        return new DatabaseLoad(
                fileBytes,
                walBytes,
                flushes,
                queue.waiting(WriteLane.LOCAL) + queue.waiting(WriteLane.URGENT),
                WriteLane.LOCAL.maxWaiting,
                queue.waiting(WriteLane.APPLY),
                queue.waiting(WriteLane.MAINTENANCE),
                WriteLane.MAINTENANCE.maxWaiting,
                diskError);
    }

    Optional<String> diskError() {
        return disk.error();
    }

    /** Returns the failure that ended the thread prematurely. */
    Optional<Throwable> failure() {
        return Optional.ofNullable(failure);
    }

    /** Fails all pending tasks, since the thread ends although the database is not being closed. */
    private void abandon(Throwable cause) {
        failure = cause;
        Errors.awaitRoom(cause);
        Errors.insist(failAll, cause);
        log.error("The writer thread of the database failed; {}", consequence(cause), cause);
        damageSigns.report(cause);
    }

    private void failAll(Throwable cause) {
        List<PendingWrite<?>> left = new ArrayList<>(commits.unreported());
        left.addAll(queue.end(() -> ended(cause)));
        for (PendingWrite<?> write : left) {
            write.fail(ended(cause));
            queue.remove(write);
        }
    }

    /** A restart is no remedy for damage: a node either heals by itself, or does not start again. */
    private static String consequence(Throwable cause) {
        return "nothing can be written" + (SqlErrors.isDamaged(cause) ? "" : " until the node is restarted");
    }

    private static DatabaseClosedException ended(Throwable cause) {
        String why;
        if (cause instanceof SQLException e && SqlErrors.isFatal(e)) {
            why = SqlErrors.explain(e);
        } else if (cause instanceof FileLostException) {
            return new DatabaseClosedException(consequence(cause) + ": " + cause.getMessage(), cause);
        } else if (cause instanceof IOException) {
            why = "the WAL could not be flushed: " + cause + SqlErrors.DISK_FAILED;
        } else {
            why = cause.getClass().getName();
        }
        return new DatabaseClosedException(consequence(cause) + ", since the writer thread failed: " + why, cause);
    }

    private void finish() {
        boolean complete = false;
        try (connection) {
            if (failure == null) {
                setup.closing(connection);
                complete = checkpoints.finalCheckpoint();
            }
        } catch (SQLException e) {
            log.warn("Failed to close the database cleanly; no data is lost, SQLite recovers it when it is opened", e);
        } finally {
            setup.closed(complete);
        }
    }

    @Override
    public void close() {
        queue.close();
        if (isCurrentThread()) {
            throw new IllegalStateException(
                    "close() was called on the writer thread of the database; call it on" + " another thread");
        }
        Threads.awaitEnd(thread);
    }
}
