package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.Caller;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Pool;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.store.Database;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Supplier;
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
    private final SharedWriter writer;
    private final DatabaseOptions timeouts;
    private final JdbcReaderPool readers;
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS, true);
    private final Runnable onRead;
    private final Runnable awaitData;
    private final Scheduler timer = Pool.scheduler("corrosion-jdbc", 1);
    private volatile boolean closed;

    /**
     * Creates the resources.
     *
     * @param database database of the node
     * @param timeouts apply to the calls of the template
     * @param transactions runs transactions on the same database
     * @param onRead called before each read
     * @param awaitData blocks until the node has its data, or throws a {@link CorrosionException}
     */
    public DataSources(
            Database database,
            DatabaseOptions timeouts,
            TransactionRunner transactions,
            RunningTransaction running,
            Runnable onRead,
            Runnable awaitData,
            PriorityChanges priority) {
        this.onRead = onRead;
        this.awaitData = awaitData;
        this.timeouts = timeouts;
        this.transactions = transactions;
        this.writer = new SharedWriter(database, running, priority, timer);
        this.readers = new JdbcReaderPool(() -> database.openReader(JdbcReaderPool.CACHE_KIB), timer);
        readers.reportTo(database.damageSigns());
        database.registerReaders(readers);
    }

    /** Returns whether a DataSource is that of a node, or wraps it. Opens no connection. */
    public static boolean isOfNode(DataSource source) {
        try {
            return source.isWrapperFor(CorrosionDataSource.class);
        } catch (SQLException | RuntimeException e) {
            return false; // such as one that routes by a tenant, and has none now
        }
    }

    public DataSource create(DataSourceOptions options) {
        return new CorrosionDataSource(this, options);
    }

    /** See {@link dev.corrosion.internal.NodeInternals#callerHasTransaction}. */
    public boolean callerHasTransaction() {
        return !writer.ofCaller().isEmpty();
    }

    /** Returns whether a write in an open transaction of the caller has reported this version of the node, or a later one. */
    public boolean callerHasWritten(long version) {
        return writer.ofCaller().stream().anyMatch(open -> open.reportedVersion() >= version);
    }

    /**
     * Lets the changes of other nodes pass the caller's transactions, because the caller waits for other nodes.
     *
     * @throws SQLException if the transaction that holds the writer cannot be suspended
     */
    public void receiveUntil(CompletableFuture<?> answer) throws SQLException {
        for (BorrowedWriter open : writer.ofCaller()) {
            open.receiveUntil(answer);
        }
        Caller.waitsForPeers();
    }

    /** Queues a single write so that it passes the open transactions of the caller; see {@link SeparateWrite}. */
    public CompletableFuture<WriteResult> submit(List<Statement> statements, SeparateWrite.Queue queue) {
        SeparateWrite write = new SeparateWrite(this, statements, queue);
        try {
            return writer.passEarlierTransactions(null, Wait.upTo(timeouts.writeTimeout()), write, next -> {
                writer.reportEarlierConflict(null);
                return write.submit(next);
            });
        } catch (SQLException e) {
            throw new WriteException(SqlErrors.explain(e), -1, e);
        }
    }

    /** See {@link dev.corrosion.internal.NodeInternals#transaction}. */
    public @Nullable OpenTransaction transaction(DataSource source, Supplier<Connection> connection) {
        try {
            return owns(source) ? connection.get().unwrap(JdbcConnection.class).joined() : null;
        } catch (SQLException e) {
            throw new CorrosionException("cannot take part in the open transaction: " + e.getMessage(), e);
        }
    }

    DatabaseOptions timeouts() {
        return timeouts;
    }

    RunningTransaction running() {
        return writer.running();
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

    /** Call it before a statement of the application borrows the writer, which the node needs to get its data. */
    void awaitData() throws SQLException {
        try {
            awaitData.run();
        } catch (CorrosionException e) {
            throw SqlExceptions.unavailable(String.valueOf(e.getMessage()));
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
            BorrowedWriter.Mode mode,
            Lock calls,
            DataSourceOptions options,
            Wait wait,
            @Nullable ApplicationWrites restriction)
            throws SQLException {
        BorrowedWriter borrowed = new BorrowedWriter(
                writer, restriction == null ? transactions : restricted(restriction), options, mode, calls);
        writer.add(borrowed);
        try {
            requireOpen();
            if (mode.statements() != null) {
                borrowed.hold(wait);
            } else {
                borrowed.holdUnlessConflict(wait); // the transaction may begin with a savepoint
            }
            requireOpen(); // it may have waited for a transaction that close() has rolled back
            return borrowed;
        } catch (SQLException | RuntimeException | Error e) {
            borrowed.abort(() -> SqlExceptions.closed("transaction"));
            throw e;
        }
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

                    @Override
                    public boolean runsNext() {
                        return body.runsNext();
                    }

                    @Override
                    public @Nullable List<Statement> statements() {
                        return body.statements();
                    }
                },
                timeout);
    }

    /** Creates a call with a timeout. */
    CancellableCall newCall(Duration timeout) {
        return new CancellableCall(timer, timeout);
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
        writer.abortAll(SqlExceptions::nodeClosed);
        writer.functions().close();
        readers.close();
    }
}
