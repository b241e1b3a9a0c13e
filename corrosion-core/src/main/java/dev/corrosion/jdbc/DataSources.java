package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.store.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import reactor.core.scheduler.Scheduler;

/** Resources shared by all data sources of a node: the connection limit, the readers and the writer. Thread-safe. */
public final class DataSources implements AutoCloseable {

    /**
     * Result of {@code DatabaseMetaData.getDriverName}, which distinguishes a node's DataSource from others for SQLite.
     */
    public static final String DRIVER_NAME = "Corrosion SQLite JDBC";

    /** Maximum number of open connections. An idle one uses no other resource. */
    static final int MAX_CONNECTIONS = 256;

    private final TransactionRunner transactions;
    private final JdbcReaderPool readers;
    private final WriterStatementCache cache = new WriterStatementCache();
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);
    private final Set<BorrowedWriter> writing = ConcurrentHashMap.newKeySet();
    private final Runnable onRead;
    private final BooleanSupplier urgent;
    private final Scheduler timer = Pool.scheduler("corrosion-jdbc", 1);
    private volatile boolean closed;

    /**
     * Creates the resources.
     *
     * @param database database of the node
     * @param transactions runs transactions on the same database
     * @param onRead called before each read
     * @param urgent whether a change with priority waits for the writer
     */
    public DataSources(Database database, TransactionRunner transactions, Runnable onRead, BooleanSupplier urgent) {
        this.urgent = urgent;
        this.onRead = onRead;
        this.transactions = transactions;
        this.readers = new JdbcReaderPool(() -> database.openReader(JdbcReaderPool.CACHE_KIB), timer);
        readers.reportTo(database.damageSigns());
        database.registerReaders(readers);
    }

    public DataSource create(DataSourceOptions options) {
        return new CorrosionDataSource(this, options);
    }

    /** Returns whether the thread has an open transaction that writes. Another write by it would deadlock. */
    public boolean isWriting(Thread thread) {
        return writing.stream()
                .anyMatch(borrowed -> borrowed.isOpen() && borrowed.lastUser().equals(thread));
    }

    /** Counts an open connection; {@link #connectionClosed} must follow. */
    void connectionOpened(DataSourceOptions options) throws SQLException {
        requireOpen();
        try {
            if (!connections.tryAcquire(options.waitTimeout().toNanos(), TimeUnit.NANOSECONDS)) {
                throw SqlExceptions.unavailable(
                        MAX_CONNECTIONS + " connections are open, and none was closed for " + options.waitTimeout()
                                + " (DataSourceOptions.waitTimeout): look for code that does not close its"
                                + " connections");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw SqlExceptions.unavailable("interrupted while waiting for a connection");
        }
    }

    void connectionClosed() {
        connections.release();
    }

    /** Borrows a reader; see {@link JdbcReaderPool#borrow}. */
    BorrowedConnection borrowReader(boolean snapshot, List<ReaderShare.Limit> limits, DataSourceOptions options)
            throws SQLException {
        requireOpen();
        onRead.run();
        return readers.borrow(snapshot, limits, options);
    }

    /**
     * Waits for the writer and borrows it.
     *
     * @param restriction null if the transaction may change all tables
     * @throws SQLException on a timeout, or if nothing can be written
     */
    BorrowedConnection borrowWriter(DataSourceOptions options, @Nullable ApplicationWrites restriction)
            throws SQLException {
        requireOpen();
        if (isWriting(Thread.currentThread())) {
            throw SqlExceptions.unavailable(
                    "this thread has an open transaction on another connection and would wait for itself: end that"
                            + " transaction first, or write within it (no REQUIRES_NEW inside a transaction that"
                            + " writes)");
        }
        BorrowedWriter borrowed = new BorrowedWriter(options, cache, urgent, writing::remove);
        writing.add(borrowed);
        if (closed) {
            borrowed.revoke(SqlExceptions::nodeClosed);
            throw SqlExceptions.nodeClosed();
        }
        boolean acquired = false;
        try {
            borrowed.acquire(restriction == null ? transactions : restricted(restriction));
            if (closed) { // it waited for a transaction that close() has rolled back
                borrowed.revoke(SqlExceptions::nodeClosed);
                throw SqlExceptions.nodeClosed();
            }
            acquired = true;
        } finally {
            if (!acquired) {
                writing.remove(borrowed);
            }
        }
        return borrowed;
    }

    private TransactionRunner restricted(ApplicationWrites restriction) {
        return (body, timeout) -> transactions.write(
                new TransactionRunner.Body() {
                    @Override
                    public void run(Connection connection) throws SQLException {
                        body.run(connection);
                    }

                    @Override
                    public void check(Set<String> tables) {
                        restriction.check(tables);
                    }
                },
                timeout);
    }

    /** Creates a call with a timeout. */
    CancellableCall newCall(int timeoutSeconds) {
        return new CancellableCall(timer, timeoutSeconds);
    }

    boolean isOpen() {
        return !closed;
    }

    void requireOpen() throws SQLException {
        if (closed) {
            throw SqlExceptions.nodeClosed();
        }
    }

    /** Revokes all borrowed connections, which rolls back open transactions. */
    @Override
    public void close() {
        closed = true;
        for (BorrowedWriter borrowed : writing) {
            borrowed.revoke(SqlExceptions::nodeClosed);
        }
        readers.close();
    }
}
