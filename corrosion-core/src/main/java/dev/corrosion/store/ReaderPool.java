package dev.corrosion.store;

import dev.corrosion.CorrosionException;
import dev.corrosion.OverloadedException;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.store.file.FileGuard;
import dev.corrosion.store.sqlite.ConnectionFactory;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.PreparedStatements;
import dev.corrosion.store.sqlite.SqlErrors;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Bounded pool of read-only connections, opened on demand. Thread-safe. */
final class ReaderPool implements AutoCloseable {

    /** Maximum number of concurrent reads. */
    static final int MAX_READERS = 8;

    /** The same with {@link Database#readReserved reserved} reads, whose callers have fewer threads. */
    private static final int MAX_CONNECTIONS = 32;

    /** Time for which {@link #close} waits for reads in progress before it cancels them, and then for their end. */
    private static final Duration CLOSE_WAIT = Duration.ofSeconds(5);

    /** Time that cancelled reads have to end. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(1);

    private static final NodeLog log = new NodeLog(ReaderPool.class);

    /** Deadline for all reads in progress, while the writer waits for them. */
    private record SharedDeadline(long until, String why) {}

    private record Reader(Connection connection, PreparedStatements statements) {}

    private final Path file;
    private final FileGuard files;
    private final Watchdog watchdog;
    private final BooleanSupplier stalled;

    /** Held during a commit and the update of state in memory. */
    private final Lock commits;

    /** Fair, so that a request for all permits is served before later requests for one. */
    private final Semaphore permits = new Semaphore(MAX_CONNECTIONS, true);

    private final Semaphore unreserved = new Semaphore(MAX_READERS, true);

    private final IdleReaders<Reader> idle;
    private final Set<RunningRead> running = ConcurrentHashMap.newKeySet();
    private volatile @Nullable SharedDeadline sharedDeadline;
    private volatile @Nullable PausableReaders others;
    private volatile boolean closed;

    ReaderPool(Path file, FileGuard files, Watchdog watchdog, Lock commits, BooleanSupplier stalled) {
        this.stalled = stalled;
        this.file = file;
        this.files = files;
        this.watchdog = watchdog;
        this.commits = commits;
        this.idle = new IdleReaders<>(this::open, Reader::connection, watchdog.timer(), new ArrayDeque<>());
    }

    /** Opens the first connection, which can still read the content if the file is deleted later. */
    void prepare() {
        idle.put(take(Duration.ZERO));
    }

    private Reader take(Duration wait) {
        try {
            return idle.take(wait);
        } catch (SQLException e) {
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }

    private Reader open() {
        Connection connection =
                files.open(() -> ConnectionFactory.openReader(file, ConnectionFactory.READER_CACHE_KIB));
        return new Reader(connection, new PreparedStatements(connection));
    }

    /**
     * Runs a read.
     *
     * @param timeout maximum time for waiting and running together
     * @param between called after the last commit that the snapshot contains and before the next one
     */
    <T> T read(ReadTask<T> task, Duration timeout, @Nullable Runnable between, boolean reserved) {
        RunningRead read = new RunningRead(System.nanoTime(), timeout, task instanceof ReadTask.Background);
        if (reserved) {
            return read(task, timeout, between, read, commits::lock, Duration.ZERO);
        }

        acquire(unreserved, timeout);
        try {
            return read(task, timeout, between, read, this::lockUnlessStalled, timeout);
        } finally {
            unreserved.release();
        }
    }

    private <T> T read(
            ReadTask<T> task,
            Duration timeout,
            @Nullable Runnable between,
            RunningRead read,
            Runnable lock,
            Duration wait) {
        acquire(permits, timeout);
        try {
            Reader reader = take(wait);
            begin(read);
            boolean reusable = false;
            try {
                T result = snapshot(reader, task, read, between, lock);
                reusable = true;
                return result;
            } catch (SQLException e) {
                throw new CorrosionException(SqlErrors.explain(e), e);
            } finally {
                running.remove(read);
                watchdog.unwatch(read);
                release(reader, reusable);
            }
        } finally {
            permits.release();
        }
    }

    /** Frees the caller's thread if the commit in progress has stalled. */
    private void lockUnlessStalled() {
        try {
            while (!commits.tryLock(STOP_WAIT.toNanos(), TimeUnit.NANOSECONDS)) {
                if (stalled.getAsBoolean()) {
                    throw new CorrosionException(DiskStall.describe(file));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CorrosionException("interrupted while waiting to read " + file, e);
        }
    }

    private void acquire(Semaphore limit, Duration timeout) {
        try {
            if (closed) {
                throw closedException();
            }
            if (!limit.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                throw new OverloadedException("overloaded: all " + MAX_READERS + " readers of " + file
                        + " were busy for " + DatabaseOptions.seconds(timeout));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CorrosionException("interrupted while waiting to read " + file, e);
        }
        if (closed) {
            limit.release();
            throw closedException();
        }
    }

    private DatabaseClosedException closedException() {
        return new DatabaseClosedException("the database " + file + " is closed");
    }

    private void begin(RunningRead read) {
        running.add(read); // before sharedDeadline is read; pauseOrStop() does both in the opposite order
        SharedDeadline sharedDeadline = this.sharedDeadline;
        if (sharedDeadline != null) {
            read.shortenDeadline(sharedDeadline.until(), sharedDeadline.why());
        }
        watchdog.watch(read);
    }

    private <T> T snapshot(Reader reader, ReadTask<T> task, RunningRead read, @Nullable Runnable between, Runnable lock)
            throws SQLException {
        if (between == null && task instanceof ReadTask.Single) {
            return read.run(task, reader.connection());
        }
        PreparedStatements statements = reader.statements();
        if (between == null) {
            statements.get("BEGIN").execute();
        } else {
            beginBetween(statements, between, lock);
        }
        T result = read.run(task, reader.connection());
        statements.get("ROLLBACK").execute();
        return result;
    }

    private void beginBetween(PreparedStatements statements, Runnable between, Runnable lock) throws SQLException {
        lock.run();
        try {
            statements.get("BEGIN").execute();
            // BEGIN alone does not start a snapshot
            statements.get("SELECT 1 FROM sqlite_schema LIMIT 1").executeQuery().close();
            between.run();
        } finally {
            commits.unlock();
        }
    }

    /** Returns a connection to the pool. It is closed after a failure, since something may still be open on it. */
    private void release(Reader reader, boolean reusable) {
        if (reusable) {
            idle.put(reader);
        } else {
            idle.discard(reader);
        }
    }

    /**
     * Blocks new reads and waits for reads in progress, so that no snapshot needs the WAL. Returns whether all have
     * ended; then {@link #resume} must follow.
     */
    boolean pause(Duration timeout) {
        long until = System.nanoTime() + timeout.toNanos();
        return pauseOwn(timeout) && pauseOthers(until, null);
    }

    private boolean pauseOwn(Duration timeout) {
        try {
            return permits.tryAcquire(MAX_CONNECTIONS, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Pauses like {@link #pause}, but cancels reads that take longer, and background reads at once. */
    boolean pauseOrStop(Duration timeout, String why) {
        SharedDeadline set = new SharedDeadline(System.nanoTime() + timeout.toNanos(), why);
        sharedDeadline = set;
        try {
            running.forEach(read -> read.shortenDeadline(read.isBackground() ? System.nanoTime() : set.until(), why));
            watchdog.checkWithin(Watchdog.TICK_NANOS);
            return pauseOwn(timeout.plus(STOP_WAIT)) && pauseOthers(set.until(), why);
        } finally {
            sharedDeadline = null;
        }
    }

    /** Pauses the registered readers after those of this pool, which continue if that fails. */
    private boolean pauseOthers(long until, @Nullable String why) {
        PausableReaders all = others;
        if (all == null) {
            return true;
        }
        Duration timeout = Duration.ofNanos(Math.max(0, until - System.nanoTime()));
        boolean quiet = why == null ? all.pause(timeout) : all.pauseOrStop(timeout, why);
        if (!quiet) {
            permits.release(MAX_CONNECTIONS);
        }
        return quiet;
    }

    void resume() {
        PausableReaders all = others;
        if (all != null) {
            all.resume();
        }
        permits.release(MAX_CONNECTIONS);
    }

    /** Includes these readers in pauses. Call it once, before they read. */
    void register(PausableReaders others) {
        this.others = others;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        boolean quiet = pause(CLOSE_WAIT);
        if (!quiet) {
            running.forEach(read -> read.cancel(this::closedException));
            watchdog.checkWithin(Watchdog.TICK_NANOS);
            quiet = pause(CLOSE_WAIT);
        }
        if (quiet) {
            resume();
        } else {
            log.warn("Closing the database {} although reads are still running", file);
        }
        idle.close();
    }
}
