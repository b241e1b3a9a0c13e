package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.Errors;
import dev.corrosion.store.file.FileLostException;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.CopyProgress;
import dev.corrosion.store.sqlite.DamageSigns;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** SQLite database with one writer and any number of readers. Thread-safe, unless stated otherwise. */
public interface Database extends AutoCloseable {
    /**
     * Opens the file, or creates it and its directories, and lets the setup prepare the writer connection.
     *
     * @throws CorrosionException if another node uses the file, if it is damaged or not a database, or if the setup
     *     fails
     */
    static Database open(Path file, DatabaseOptions options, ConnectionSetup setup) {
        return SqliteDatabase.open(file, options, setup, GroupCommit.Limits.DEFAULTS);
    }

    /**
     * Loads the driver and SQLite's native library, which the first {@link #open} would do otherwise.
     *
     * @throws CorrosionException if there is no native library for this platform
     */
    static void preload() {
        ConnectionFactory.preload();
    }

    Path file();

    /** Returns the size of the file and its WAL. */
    long bytes();

    /** Writes with the timeout of the options; see {@link #write(WriteTask, Duration)}. */
    <T> CompletableFuture<T> write(WriteTask<T> task);

    /**
     * Runs the task in a transaction, after all tasks submitted before it with this method. Tasks that wait together
     * may share a COMMIT, but none is affected by the failure of another. If the caller cancels or completes the
     * returned future, or cancels one derived from it, the task does not run, or is interrupted and rolled back, unless
     * only the COMMIT is left.
     *
     * @param timeout maximum time for waiting and running together
     * @return future that completes after the COMMIT and {@link WriteTask#committed}. It fails with the exception of
     *     the task ({@link SQLException} as {@link CorrosionException}), with {@link DeadlineException}, or at once
     *     with {@link OverloadedException} if too many writes wait, or with {@link DatabaseClosedException}; then
     *     nothing was written. Dependent stages run on threads of the database and must not block
     */
    <T> CompletableFuture<T> write(WriteTask<T> task, Duration timeout);

    /**
     * Runs a task of the node itself, such as applying changes of peers, in its own transaction. It shares the writer
     * fairly with the writes of the application, and is never rejected and has no timeout, which would discard received
     * data. Callers must limit themselves to a handful of pending tasks.
     */
    <T> CompletableFuture<T> writeInternal(WriteTask<T> task);

    /**
     * Runs a maintenance task in its own transaction. Tasks should be short, so that other writes can run in between.
     * Fails with {@link OverloadedException} if too many maintenance tasks wait.
     */
    <T> CompletableFuture<T> maintain(WriteTask<T> task);

    /** Returns whether a task of {@link #writeInternal} or {@link #maintain} waits for the writer. */
    boolean isInternalWriteWaiting();

    /** Lets the waiting tasks of {@link #writeInternal} and {@link #maintain} run next. */
    void advanceInternalWrites();

    /** Returns the waiting writes that have {@link WriteTask#statements}, those with priority first. */
    List<QueuedWrite> queuedWrites();

    WriteDeadlines deadlines();

    /** Reads with the timeout of the options; see {@link #read(ReadTask, Duration)}. */
    <T> T read(ReadTask<T> task);

    /**
     * Runs the task on the caller's thread, on a snapshot of the last committed state.
     *
     * @param timeout maximum time for waiting and running together
     * @throws DeadlineException if the read was cancelled, at its timeout or because the WAL grew too large behind its
     *     snapshot
     * @throws OverloadedException if no connection became available in time
     * @throws CorrosionException if SQLite fails
     */
    <T> T read(ReadTask<T> task, Duration timeout);

    /**
     * Reads from a snapshot whose content is known: no commit and no {@link WriteTask#committed} falls between the
     * start of the snapshot and the call of {@code between}. So the snapshot contains exactly the commits that the
     * writer thread has reported by then.
     *
     * @param between must not block, since no write can finish meanwhile
     * @throws CorrosionException if a commit is in progress on a disk that has stalled
     */
    <T> T readBetweenCommits(Runnable between, ReadTask<T> task);

    /**
     * Reads without waiting for other reads, or taking a connection from them. Only for the few threads of subscriptions, and for a
     * {@link WriteTask}, which sees the last commit here.
     *
     * @param between as for {@link #readBetweenCommits}, or null
     */
    default <T> T readReserved(@Nullable Runnable between, ReadTask<T> task) {
        return between == null ? read(task) : readBetweenCommits(between, task);
    }

    /**
     * Runs the task once everything committed so far is on disk, after the tasks passed before. Call it on the writer
     * thread; the task runs there or on another thread, and must not block.
     */
    void whenDurable(Runnable task);

    /**
     * Has everything committed so far flushed without delay, for a caller that waits. Call it in {@link WriteTask#committed}.
     *
     * @return future that fails with {@link dev.corrosion.internal.UnflushedWriteException} if the flush fails, takes longer than the write timeout,
     *     or the disk stalls. Dependent stages run on threads of the database and must not block
     */
    CompletableFuture<?> flushed();

    /**
     * Returns a future that completes once everything committed so far is on disk. A version is sent only then, so that
     * a power failure cannot take what peers already have.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // both outcomes complete the returned future
    default CompletableFuture<Void> durable() {
        CompletableFuture<Void> durable = new CompletableFuture<>();
        maintain(connection -> {
                    whenDurable(() -> durable.complete(null));
                    return true;
                })
                .exceptionally(failure -> {
                    durable.completeExceptionally(failure);
                    return false;
                });
        return durable;
    }

    /**
     * Writes a copy of the current snapshot, without free pages, on the caller's thread. Reads and writes continue, but
     * the WAL cannot be emptied until the copy is complete.
     *
     * @param target a file that does not exist
     */
    default void copy(Path target, CopyProgress progress) throws SQLException {
        try (Connection connection = DatabaseBackup.openForCopy(file())) {
            DatabaseBackup.copy(connection, target, progress, bytes());
        }
    }

    /**
     * Opens a read-only connection for {@link PausableReaders}. The caller closes it.
     *
     * @param cacheKib size of its page cache
     * @throws CorrosionException if SQLite fails
     */
    Connection openReader(int cacheKib);

    /** Registers readers with connections of their own, which are paused for checkpoints. Call it once. */
    void registerReaders(PausableReaders others);

    /** Returns the failure that ended the writer thread. Nothing can be written until the file is opened again. */
    Optional<Throwable> writerFailure();

    /** Returns the {@link #writerFailure} unless the files or their disk are its cause. */
    default Optional<Throwable> writerError() {
        return writerFailure()
                .filter(failure -> !SqlErrors.isFatal(failure)
                        && !Errors.hasCause(
                                failure, cause -> cause instanceof IOException || cause instanceof FileLostException));
    }

    /** Returns where errors are reported that may mean a damaged file. Users of {@link #openReader} report theirs. */
    DamageSigns damageSigns();

    /** Ends the writer thread, since writes would spread this damage. Does not block. */
    void endWrites(String damage);

    /** Returns whether damage has ended the writer thread. */
    default boolean isDamaged() {
        return writerFailure().filter(SqlErrors::isDamaged).isPresent();
    }

    /** Returns {@link DatabaseLoad#diskError}, without asking the file system. */
    Optional<String> diskError();

    /** Checks whether the disk still answers. Call it each second, on one thread at a time. Does not block. */
    void checkDisk();

    /** Returns whether the {@link #diskError} is that the disk does not answer. {@link #write} then fails at once. */
    boolean isStalled();

    /** See {@link dev.corrosion.internal.NodeInternals#unlessDiskStalls}. */
    default Optional<CorrosionException> unlessStalled(DiskWait wait, Runnable work) {
        work.run();
        return Optional.empty();
    }

    /** Returns whether {@link #unlessStalled} would give up at once. */
    default boolean isSilent(DiskWait wait) {
        return isStalled();
    }

    /** Collects a report, and does so again if the disk stalls. The report must leave out the disk while that {@link #isSilent}. */
    default <T> T report(Supplier<T> report) {
        CompletableFuture<T> first = new CompletableFuture<>();
        return unlessStalled(DiskWait.REPORT, () -> first.complete(report.get()))
                        .isEmpty()
                ? first.join()
                : report.get();
    }

    /** Returns sizes and queue lengths. Does not block. */
    DatabaseLoad load();

    /** Returns the current activity of the writer thread: a transaction or a checkpoint. */
    ThreadActivity writerActivity();

    /** Completes the pending writes, runs a checkpoint and closes the file. Further calls have no effect. */
    @Override
    void close();
}
