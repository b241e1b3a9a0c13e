package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.store.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.scheduler.Scheduler;

/** Resources shared by all data sources of a node: the connection limit, the readers and the writer. Thread-safe. */
public final class DataSources implements AutoCloseable {

    /**
     * Result of {@code DatabaseMetaData.getDriverName}, which distinguishes a node's DataSource from others for SQLite.
     */
    public static final String DRIVER_NAME = "Corrosion SQLite JDBC";

    /** Maximum number of open connections. An idle one uses no other resource. */
    static final int MAX_CONNECTIONS = 256;

    private static final Logger log = LoggerFactory.getLogger(DataSources.class);

    private final TransactionRunner transactions;
    private final JdbcReaderPool readers;
    private final WriterStatementCache cache = new WriterStatementCache();
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);
    private final Map<BorrowedWriter, JdbcConnection> writing = new ConcurrentHashMap<>();
    private final AtomicBoolean warnedOfEarlyCommit = new AtomicBoolean();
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

    /**
     * Prepares a write of this thread; see {@link OpenTransaction#commitEarly}. Returns false if the thread still has an open
     * transaction that writes, with which the write would deadlock.
     */
    public boolean releaseWriter() {
        for (Map.Entry<BorrowedWriter, JdbcConnection> entry : writing.entrySet()) {
            BorrowedWriter borrowed = entry.getKey();
            if (borrowed.isOpen() && borrowed.lastUser().equals(Thread.currentThread())) {
                entry.getValue().commitEarly();
                return !borrowed.isOpen();
            }
        }
        return true;
    }

    void warnOfEarlyCommit() {
        if (warnedOfEarlyCommit.compareAndSet(false, true)) {
            log.warn(
                    "Committed the calls of CorrosionTemplate in an open transaction early, so a rollback will not undo them."
                            + " The transaction waits for a write that cannot take part in it: an Acknowledgement, await,"
                            + " Corrosion.write, REQUIRES_NEW or NOT_SUPPORTED. Move that call out of the transaction, or"
                            + " pass all statements to one execute(statements...). Further early commits are not logged",
                    new CorrosionException("the call that needed the commit"));
        }
    }

    /** See {@link dev.corrosion.internal.NodeInternals#transaction}. */
    public @Nullable OpenTransaction transaction(
            DataSource source, Supplier<Connection> connection, TransactionRunner.Part part) {
        try {
            return owns(source) ? connection.get().unwrap(JdbcConnection.class).joined(part) : null;
        } catch (SQLException e) {
            throw new CorrosionException("cannot take part in the open transaction: " + e.getMessage(), e);
        }
    }

    private boolean owns(DataSource source) {
        try {
            return source.isWrapperFor(CorrosionDataSource.class)
                    && source.unwrap(CorrosionDataSource.class).belongsTo(this);
        } catch (SQLException | RuntimeException e) {
            return false; // the DataSource of another database need not support the question
        }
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
    BorrowedConnection borrowWriter(
            JdbcConnection borrower, DataSourceOptions options, @Nullable ApplicationWrites restriction)
            throws SQLException {
        requireOpen();
        if (!releaseWriter()) {
            throw SqlExceptions.unavailable(
                    "this thread has an open transaction on another connection and would wait for itself: end that"
                            + " transaction first, or write within it (no REQUIRES_NEW inside a transaction that"
                            + " writes)");
        }
        BorrowedWriter borrowed = new BorrowedWriter(options, cache, urgent, writing::remove);
        writing.put(borrowed, borrower);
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
        for (BorrowedWriter borrowed : writing.keySet()) {
            borrowed.revoke(SqlExceptions::nodeClosed);
        }
        readers.close();
    }
}
