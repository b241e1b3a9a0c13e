package dev.corrosion.store;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.internal.Pool;
import dev.corrosion.sql.PlainSql;
import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;
import reactor.core.Disposable;
import reactor.core.scheduler.Scheduler;

/**
 * Opens, keeps and closes the connections of a pool of readers. Each connection has its own copy of the schema, so those
 * that nobody needs are closed, and with a large schema a read rather waits for one than opens one. Thread-safe.
 *
 * @param <T> a connection with what belongs to it
 */
public final class IdleReaders<T> {

    /** Time after which connections that were idle throughout are closed, except for one. */
    static final Duration IDLE = Duration.ofSeconds(10);

    /** Objects of the schema in all connections beyond which reads wait. Each takes about 1 KiB, and a table has eight. */
    private static final long MAX_OBJECTS = 32_000;

    /** Connections that are opened without waiting, however large the schema is. */
    private static final int MIN_READERS = 4;

    /** Time in which no connection returns, after which a read opens one: they may be held for long, even by its own thread. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private static final NodeLog log = new NodeLog(IdleReaders.class);

    private final Duration patience;
    private final Supplier<T> opener;
    private final Function<T, Connection> connection;
    private final Scheduler timer;

    /** Connections that have gone from one read to a waiting one. */
    private final AtomicLong passed = new AtomicLong();

    /** The most recently used first. This and the following fields are guarded by this. */
    private final Deque<T> idle;

    /** As many as the pool has permits, at most. */
    private final Deque<CompletableFuture<@Nullable T>> waiting = new ArrayDeque<>();

    private int open;
    private long objects = MAX_OBJECTS; // until the first connection has counted them

    /** Fewest idle connections since the last sweep. */
    private int unused;

    private @Nullable Disposable sweep;
    private boolean closed;

    /** @param idle an empty queue */
    public IdleReaders(Supplier<T> opener, Function<T, Connection> connection, Scheduler timer, Deque<T> idle) {
        this(opener, connection, timer, idle, PATIENCE);
    }

    IdleReaders(
            Supplier<T> opener, Function<T, Connection> connection, Scheduler timer, Deque<T> idle, Duration patience) {
        this.patience = patience;
        this.opener = opener;
        this.connection = connection;
        this.timer = timer;
        this.idle = idle;
    }

    /**
     * Returns a connection for {@link #put} or {@link #discard}.
     *
     * @param timeout of the read, of which it waits at most half for a connection that is in use
     */
    public T take(Duration timeout) throws SQLException {
        CompletableFuture<@Nullable T> turn = null;
        synchronized (this) {
            T kept = idle.pollFirst();
            unused = Math.min(unused, idle.size());
            if (kept != null) {
                return kept;
            }
            if (!hasRoom() && !timeout.isZero()) {
                turn = new CompletableFuture<>();
                waiting.add(turn);
            } else {
                open++;
            }
        }
        T given = turn == null ? null : await(turn, timeout.toNanos() / 2);
        return given != null ? given : open();
    }

    private boolean hasRoom() {
        return open < MIN_READERS || (open + 1) * objects <= MAX_OBJECTS;
    }

    /** Returns null if the caller is to open a connection, which is then counted. */
    @SuppressWarnings("CollectionUndefinedEquality") // a turn is found by its identity
    private @Nullable T await(CompletableFuture<@Nullable T> turn, long maxNanos) {
        long end = System.nanoTime() + maxNanos;
        long seen;
        do {
            seen = passed.get();
            try {
                return turn.get(Math.min(patience.toNanos(), end - System.nanoTime()), TimeUnit.NANOSECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                break;
            } catch (ExecutionException | TimeoutException e) {
                // the queue may have moved
            }
        } while (seen != passed.get() && end - System.nanoTime() > 0);
        synchronized (this) {
            if (waiting.remove(turn)) {
                open++;
            }
            return turn.getNow(null);
        }
    }

    private T open() throws SQLException {
        T opened = null;
        try {
            opened = opener.get();
            long count = PlainSql.number(connection.apply(opened), "SELECT count(*) FROM sqlite_schema");
            PlainSql.execute(connection.apply(opened), "PRAGMA shrink_memory"); // the pages of the schema
            synchronized (this) {
                objects = count;
                while (hasRoom() && !waiting.isEmpty()) {
                    open++;
                    waiting.remove().complete(null);
                }
            }
            return opened;
        } catch (Throwable e) {
            discard(opened);
            throw e;
        }
    }

    /** Takes back a connection on which nothing is open. */
    public void put(T reader) {
        synchronized (this) {
            CompletableFuture<@Nullable T> next = waiting.poll();
            if (next != null) {
                passed.incrementAndGet();
                next.complete(reader);
                return;
            }
            idle.addFirst(reader);
            if (!closed) {
                planSweep();
                return;
            }
        }
        close();
    }

    /** Closes a connection that was taken, and lets a waiting read open one in its place. */
    public void discard(@Nullable T reader) {
        try {
            if (reader != null) {
                connection.apply(reader).close();
            }
        } catch (SQLException e) {
            log.warn("Failed to close a reader: {}", e.toString());
        } finally {
            synchronized (this) {
                CompletableFuture<@Nullable T> next = waiting.poll();
                if (next == null) {
                    open--;
                } else {
                    next.complete(null);
                }
            }
        }
    }

    private void planSweep() {
        if (sweep == null && !closed && idle.size() > 1) {
            unused = idle.size();
            sweep = timer.schedule(this::sweep, IDLE.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void sweep() {
        List<T> surplus = new ArrayList<>();
        long freed;
        synchronized (this) {
            while (surplus.size() < unused && idle.size() > 1) {
                surplus.add(idle.removeLast());
            }
            freed = surplus.size() * objects;
            sweep = null;
            planSweep();
        }
        surplus.forEach(this::discard);
        if (freed >= MAX_OBJECTS / 2) {
            Pool.elastic().schedule(IdleReaders::trimNativeHeap);
        }
    }

    /** The allocator of glibc keeps what SQLite frees until it is asked to return it. */
    private static void trimNativeHeap() {
        try {
            ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
            ManagementFactory.getPlatformMBeanServer().invoke(commands, "systemTrimNativeHeap", null, null);
        } catch (Exception | LinkageError e) { // also without the module java.management
            log.debug("This JVM cannot return free native memory, which later readers use again: {}", e.toString());
        }
    }

    /** Closes the idle connections, and the others when they return. */
    public void close() {
        List<T> all;
        synchronized (this) {
            closed = true;
            if (sweep != null) {
                sweep.dispose();
            }
            all = new ArrayList<>(idle);
            idle.clear();
        }
        all.forEach(this::discard);
    }
}
