package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.NodeLog;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.IdleReaders;
import dev.corrosion.store.PausableReaders;
import dev.corrosion.store.sqlite.DamageSigns;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/**
 * Bounded pool of read-only connections for JDBC. It is separate from the pool of the node, so that results which are
 * never closed block neither subscriptions nor peers, but it pauses for checkpoints like that one. Thread-safe.
 */
final class JdbcReaderPool implements PausableReaders, AutoCloseable {

    /** Maximum number of open results and read-only transactions. Two data sources cannot take them all. */
    static final int MAX_READERS = 2 * ReaderShare.MAX_READERS + 4;

    /** Bounds the wait of a transaction for a connection in use, since other transactions may hold theirs for long. */
    private static final Duration TRANSACTION_WAIT = Duration.ofMillis(400);

    private static final NodeLog log = new NodeLog(JdbcReaderPool.class);

    /** Page cache of each connection in KiB. */
    static final int CACHE_KIB = 2 * 1024;

    /** Interval at which idle connections are revoked. */
    private static final long IDLE_CHECK_MILLIS = 100;

    /** Time that cancelled reads have to end. */
    private static final Duration STOP_WAIT = Duration.ofSeconds(1);

    /** Time to wait before reads that have started meanwhile are cancelled, too. */
    private static final Duration STOP_STEP = Duration.ofMillis(50);

    private final Scheduler timer;
    private final ReaderShare.Limit all = new ReaderShare.Limit(MAX_READERS, "of the node");
    private final Semaphore permits = all.permits();
    private final IdleReaders<Connection> idle;
    private final Set<BorrowedReader> borrowed;
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private volatile DamageSigns damageSigns = new DamageSigns();
    private volatile boolean closed;

    /** Writer thread only. */
    private boolean paused;

    /**
     * Creates an empty pool.
     *
     * @param opener opens a connection; fails with {@link CorrosionException}
     */
    JdbcReaderPool(Supplier<Connection> opener, Scheduler timer) {
        this(opener, timer, new ArrayDeque<>(), ConcurrentHashMap.newKeySet());
    }

    /** Creates a pool whose collections a test can replace, to act at the moment of borrowing and returning. */
    JdbcReaderPool(Supplier<Connection> opener, Scheduler timer, Deque<Connection> idle, Set<BorrowedReader> borrowed) {
        this.timer = timer;
        this.idle = new IdleReaders<>(opener, connection -> connection, timer, idle);
        this.borrowed = borrowed;
    }

    /**
     * Borrows a reader.
     *
     * @param snapshot whether all reads must see the same snapshot
     * @throws SQLException if no reader becomes available in time, or the node is closed
     */
    BorrowedConnection borrow(boolean snapshot, List<ReaderShare.Limit> limits, DataSourceOptions options)
            throws SQLException {
        Runnable giveBack = acquire(limits, options.waitTimeout());
        Connection connection;
        try {
            connection = take(snapshot, options.waitTimeout());
        } catch (SQLException e) {
            giveBack.run();
            throw SqlExceptions.translate(e);
        } catch (CorrosionException e) {
            giveBack.run();
            throw SqlExceptions.fromNode(e);
        }
        BorrowedReader reader = new BorrowedReader(this, snapshot, options.idleTimeout(), giveBack);
        reader.attach(connection); // before a revocation is possible, which returns the connection to the pool
        borrowed.add(reader);
        if (closed) {
            reader.revoke(SqlExceptions::nodeClosed);
            throw SqlExceptions.nodeClosed();
        }
        scheduleIdleCheck();
        return reader;
    }

    /** Takes a permit of each limit and of the pool, and returns what gives them back. */
    private Runnable acquire(List<ReaderShare.Limit> limits, Duration wait) throws SQLException {
        long deadline = System.nanoTime() + wait.toNanos();
        List<Semaphore> taken = new ArrayList<>(limits.size() + 1);
        Runnable giveBack = () -> taken.forEach(Semaphore::release);
        try {
            for (ReaderShare.Limit limit : limits) {
                taken.add(acquire(limit, deadline, wait));
            }
            taken.add(acquire(all, deadline, wait));
            return giveBack;
        } catch (SQLException e) {
            giveBack.run();
            throw e;
        }
    }

    private static Semaphore acquire(ReaderShare.Limit limit, long deadline, Duration wait) throws SQLException {
        try {
            if (!limit.permits().tryAcquire(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw SqlExceptions.unavailable("all " + limit.name() + " were in use for " + wait
                        + " (DataSourceOptions.waitTimeout) by open results and read-only transactions: close each"
                        + " result, and do not open one while reading another");
            }
            return limit.permits();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlExceptions.unavailable("interrupted while waiting for a reader");
        }
    }

    private Connection take(boolean snapshot, Duration wait) throws SQLException {
        if (closed) {
            throw SqlExceptions.nodeClosed();
        }
        Connection connection = idle.take(snapshot && wait.compareTo(TRANSACTION_WAIT) > 0 ? TRANSACTION_WAIT : wait);
        try {
            if (snapshot) {
                PlainSql.execute(connection, "BEGIN");
            }
            return connection;
        } catch (SQLException e) {
            idle.discard(connection);
            throw e;
        }
    }

    void reportTo(DamageSigns signs) {
        damageSigns = signs;
    }

    /** Takes the failure of a borrowed reader. */
    void failed(SQLException failure) {
        damageSigns.report(failure);
    }

    /** Starts to look for idle connections, until none are borrowed. */
    private void scheduleIdleCheck() {
        if (!closed && !borrowed.isEmpty() && checkScheduled.compareAndSet(false, true)) {
            timer.schedule(this::revokeIdle, IDLE_CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void revokeIdle() {
        borrowed.forEach(BorrowedReader::revokeIfIdle);
        checkScheduled.set(false);
        scheduleIdleCheck();
    }

    /** Returns a connection to the pool; called once for each borrowed reader. */
    void release(BorrowedReader reader, @Nullable Connection connection) {
        borrowed.remove(reader);
        try {
            if (connection != null) {
                if (reader.isSnapshot()) {
                    PlainSql.execute(connection, "ROLLBACK");
                }
                idle.put(connection);
            }
        } catch (SQLException e) {
            log.warn("Failed to return a reader to the pool: {}", e.toString());
            idle.discard(connection);
        } finally {
            reader.giveBack.run();
        }
    }

    @Override
    public boolean pause(Duration timeout) {
        try {
            paused = permits.tryAcquire(MAX_READERS, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return paused;
    }

    @Override
    public boolean pauseOrStop(Duration timeout, String why) {
        boolean quiet = pause(timeout);
        long until = System.nanoTime() + STOP_WAIT.toNanos();
        while (!quiet && System.nanoTime() - until < 0) {
            borrowed.forEach(reader -> reader.revoke(() -> SqlExceptions.rolledBack(why)));
            quiet = pause(STOP_STEP);
        }
        return quiet;
    }

    @Override
    public void resume() {
        if (paused) {
            paused = false;
            permits.release(MAX_READERS);
        }
    }

    @Override
    public void close() {
        closed = true;
        for (BorrowedReader reader : borrowed) {
            reader.revoke(SqlExceptions::nodeClosed);
        }
        idle.close();
    }
}
