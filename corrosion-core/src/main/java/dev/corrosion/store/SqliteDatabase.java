package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.DiskWait;
import dev.corrosion.internal.Errors;
import dev.corrosion.internal.FileMode;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.file.DatabaseLock;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.file.FileLostException;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.CopyProgress;
import dev.corrosion.store.sqlite.DamageSigns;
import dev.corrosion.store.sqlite.DatabaseBackup;
import dev.corrosion.store.sqlite.SqlErrors;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Schedulers;

/**
 * Database in WAL mode, with one writer connection that belongs to one thread, and a bounded pool of read-only
 * connections. No other node or process can open the same file with this class.
 */
final class SqliteDatabase implements Database {

    private static final NodeLog log = new NodeLog(SqliteDatabase.class);

    private final Path file;
    private final DatabaseLock lock;
    private final FileGuard files;
    private final DatabaseOptions options;
    private final Watchdog watchdog;
    private final WriterThread writer;
    private final ReaderPool readers;
    private final DiskStall stall;
    private final DamageSigns damageSigns = new DamageSigns();
    private final RunningCopies copies = new RunningCopies(this::checkpoint);

    private final WalFlusher flusher;
    private final FlushWaits flushWaits;

    /** Calls of {@link #checkDisk}, which owns this field and the next. */
    private long checks;

    private long flushedTransactions;

    private record Sizes(long file, long wal) {}

    private volatile Sizes lastSizes = new Sizes(0, 0);

    private SqliteDatabase(
            Path file,
            DatabaseLock lock,
            FileGuard files,
            DatabaseOptions options,
            Connection connection,
            FileChannel wal,
            ConnectionSetup setup,
            GroupCommit.Limits limits) {
        this.file = file;
        this.lock = lock;
        this.files = files;
        this.options = options;
        this.watchdog = new Watchdog();
        Lock commits = new ReentrantLock();
        this.readers = new ReaderPool(file, files, watchdog, commits, this::isStalled);
        Checkpointer checkpoints =
                new Checkpointer(connection, setup, file, readers, files, copies, () -> whenDurable(() -> {}));
        DiskState disk = new DiskState(file);
        this.flusher = new WalFlusher(wal, this::flushFailed);
        this.flushWaits = new FlushWaits(file, options.writeTimeout(), flusher::answerWhenDurable);
        this.writer = new WriterThread(
                connection, setup, watchdog, checkpoints, files, commits, disk, flusher, limits, damageSigns);
        this.stall = new DiskStall(
                file,
                threads -> CompletableFuture.runAsync(disk::probe, threads),
                () -> flusher.flushes() + checkpoints.count.sum());
        files.start(new FileGuard.Listener() {
            @Override
            @SuppressWarnings("FutureReturnValueIgnored") // its commit checks the files
            public void checkRequested() {
                writer.submit(ignored -> true, WriteLane.MAINTENANCE, null);
            }

            @Override
            public void filesLost(FileLostException reason) {
                writer.end(reason);
            }
        });
    }

    static SqliteDatabase open(Path file, DatabaseOptions options, ConnectionSetup setup, GroupCommit.Limits limits) {
        Path real = DatabaseLock.realPath(file);
        if (real.toString().indexOf('?') >= 0) {
            throw new CorrosionException("the path of the database must not contain '?': " + real
                    + ". Change corrosion.node.data-directory");
        }
        DatabaseLock lock = DatabaseLock.take(real);
        Connection connection = null;
        FileChannel wal = null;
        FileGuard files = FileGuard.NONE;
        boolean opened = false;
        try {
            FileMode.createPrivate(real); // SQLite gives the mode of this file to the WAL and its index
            connection = ConnectionFactory.openWriter(real);
            // Opened before the first commit, which could not be undone if this failed.
            wal = FileChannel.open(wal(real), StandardOpenOption.READ, StandardOpenOption.WRITE);
            files = FileGuard.of(real, lock);
            setup.configure(connection);
            SqliteDatabase database = new SqliteDatabase(real, lock, files, options, connection, wal, setup, limits);
            opened = true;
            database.prepareReaders();
            return database;
        } catch (SQLException e) {
            throw new CorrosionException("cannot prepare the database " + real + ": " + SqlErrors.explain(e), e);
        } catch (IOException e) {
            throw new CorrosionException("cannot open the database " + real + " or its WAL: " + e, e);
        } finally {
            if (!opened) {
                abandon(connection, wal, files, lock);
            }
        }
    }

    private void prepareReaders() {
        try {
            readers.prepare();
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    private static void abandon(
            @Nullable Connection connection, @Nullable FileChannel wal, FileGuard files, DatabaseLock lock) {
        try (lock;
                files;
                wal;
                connection) {
            // closes all, the lock last
        } catch (SQLException | IOException e) {
            log.warn("Failed to close a database that could not be opened: {}", e.toString());
        }
    }

    @Override
    public Path file() {
        return file;
    }

    @Override
    public long bytes() {
        Sizes sizes = sizes();
        return sizes.file() + sizes.wal();
    }

    private Sizes sizes() {
        if (!isSilent(DiskWait.REPORT)) {
            lastSizes = new Sizes(size(file), size(wal(file)));
        }
        return lastSizes;
    }

    static Path wal(Path file) {
        return file.resolveSibling(file.getFileName() + "-wal");
    }

    /** Returns 0 for a missing file. It asks the system once, since the file may disappear between two calls. */
    static long size(Path file) {
        return file.toFile().length();
    }

    @Override
    public <T> CompletableFuture<T> write(WriteTask<T> task) {
        return write(task, options.writeTimeout());
    }

    @Override
    public <T> CompletableFuture<T> write(WriteTask<T> task, Duration timeout) {
        Optional<CorrosionException> refusal = stall.refusal();
        if (refusal.isPresent()) {
            return CompletableFuture.failedFuture(refusal.get());
        }
        return writer.submit(
                task, task.isUrgent() ? WriteLane.URGENT : WriteLane.LOCAL, DatabaseOptions.requireTimeout(timeout));
    }

    @Override
    public <T> CompletableFuture<T> writeInternal(WriteTask<T> task) {
        return writer.submit(task, WriteLane.APPLY, null);
    }

    @Override
    public <T> CompletableFuture<T> maintain(WriteTask<T> task) {
        return writer.submit(task, WriteLane.MAINTENANCE, null);
    }

    @Override
    public boolean isInternalWriteWaiting() {
        return writer.queue().waiting(WriteLane.APPLY) + writer.queue().waiting(WriteLane.MAINTENANCE) > 0;
    }

    @Override
    public void advanceInternalWrites() {
        writer.queue().advance(WriteLane.MAINTENANCE);
        writer.queue().advance(WriteLane.APPLY);
    }

    @Override
    public List<QueuedWrite> queuedWrites() {
        return writer.queue().queuedWrites();
    }

    @Override
    public WriteDeadlines deadlines() {
        return writer.queue().deadlines();
    }

    @Override
    public <T> T read(ReadTask<T> task) {
        return read(task, options.readTimeout());
    }

    @Override
    public <T> T read(ReadTask<T> task, Duration timeout) {
        return read(task, DatabaseOptions.requireTimeout(timeout), null, false);
    }

    @Override
    public <T> T readBetweenCommits(Runnable between, ReadTask<T> task) {
        return read(task, options.readTimeout(), between, false);
    }

    @Override
    public <T> T readReserved(@Nullable Runnable between, ReadTask<T> task) {
        return read(task, options.readTimeout(), between, true);
    }

    private <T> T read(ReadTask<T> task, Duration timeout, @Nullable Runnable between, boolean reserved) {
        try {
            return readers.read(task, timeout, between, reserved);
        } catch (RuntimeException e) {
            damageSigns.report(e);
            throw e;
        }
    }

    @Override
    public void whenDurable(Runnable task) {
        if (!writer.isCurrentThread()) {
            flusher.written(); // the writer may not have noted its last commit yet
        }
        flusher.whenDurable(task);
    }

    @Override
    public CompletableFuture<?> flushed() {
        return flushWaits.add();
    }

    private void flushFailed(Throwable cause) {
        writer.end(cause);
        Errors.awaitRoom(cause);
        flushWaits.flushFailed(cause);
    }

    @Override
    public void copy(Path target, CopyProgress progress) throws SQLException {
        try (Connection connection = files.open(() -> DatabaseBackup.openForCopy(file))) {
            copies.run(connection, observed -> DatabaseBackup.copy(connection, target, observed, bytes()), progress);
        } catch (SQLException | RuntimeException e) {
            damageSigns.report(e);
            throw e;
        }
    }

    /** Moves the content of the WAL into the file on the thread of another connection, while writes continue. */
    private void checkpoint(Connection connection) throws SQLException {
        if (writerFailure().isPresent()) {
            return; // the files may be damaged, and stay as they are
        }
        try {
            PlainSql.execute(connection, "PRAGMA wal_checkpoint(PASSIVE)");
            writer.submit(
                            ignored -> {
                                files.checkpointed();
                                return true;
                            },
                            WriteLane.MAINTENANCE,
                            null)
                    .join();
        } catch (SQLException e) {
            if (SqlErrors.isFatal(e)) {
                throw e;
            }
            // A copy to another disk is complete although this one is full. The writer repeats the checkpoint.
            log.warn("Failed to checkpoint the WAL {} after a copy: {}", wal(file), SqlErrors.explain(e));
        }
    }

    @Override
    public Connection openReader(int cacheKib) {
        try {
            return files.open(() -> ConnectionFactory.openReader(file, cacheKib));
        } catch (RuntimeException e) {
            damageSigns.report(e);
            throw e;
        }
    }

    @Override
    public DamageSigns damageSigns() {
        return damageSigns;
    }

    @Override
    public void endWrites(String damage) {
        writer.end(SqlErrors.damage(damage));
    }

    @Override
    public void registerReaders(PausableReaders others) {
        readers.register(others);
    }

    @Override
    public Optional<Throwable> writerFailure() {
        return writer.failure().or(flusher::failure);
    }

    @Override
    public Optional<String> diskError() {
        return stall.error().or(writer::diskError);
    }

    @Override
    public void checkDisk() {
        long transactions = writer.activity().tasks();
        if (++checks % DiskStall.BUSY_CHECKS == 0 && transactions != flushedTransactions && !stall.isProbing()) {
            // A node that only receives seldom flushes, and the page cache would hide a device that hangs.
            // During a probe, this flush would mislead: a frozen file system completes it.
            flushedTransactions = transactions;
            flusher.flushSoon();
        }
        stall.check(Stream.of(writer.activity(), flusher.activity())
                .flatMap(activity -> activity.current().stream())
                .mapToLong(ThreadActivity.Span::since));
        stall.refusal().ifPresent(refusal -> queuedWrites().forEach(write -> write.refuse(refusal)));
        endWaitsIfStalled();
        flushWaits.check();
    }

    private void endWaitsIfStalled() {
        if (isStalled()) {
            flushWaits.diskStalled();
        }
    }

    @Override
    public Optional<CorrosionException> unlessStalled(DiskWait wait, Runnable work) {
        // The work might wait for the writer, and an event loop must not wait for another thread.
        if (writer.isCurrentThread() || Schedulers.isInNonBlockingThread()) {
            return Database.super.unlessStalled(wait, work);
        }
        Optional<CorrosionException> stalled = stall.call(wait, work);
        if (stalled.isPresent()) {
            endWaitsIfStalled(); // a node that closes no longer checks its disk
        }
        return stalled;
    }

    @Override
    public boolean isSilent(DiskWait wait) {
        return stall.isSilent(wait);
    }

    @Override
    public boolean isStalled() {
        return stall.isSilent(DiskWait.CLOSE);
    }

    @Override
    public DatabaseLoad load() {
        Sizes sizes = sizes();
        return writer.load(sizes.file(), sizes.wal(), flusher.flushes(), diskError());
    }

    @Override
    public ThreadActivity writerActivity() {
        return writer.activity();
    }

    @Override
    public void close() {
        try (lock;
                files;
                watchdog) {
            files.stop();
            readers.close();
            writer.close();
            flusher.close();
        }
    }
}
