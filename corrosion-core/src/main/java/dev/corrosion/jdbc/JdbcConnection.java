package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.access.ApplicationWrites;
import dev.corrosion.sql.PlainSql;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * Connection as users see it. It uses no driver connection until a statement runs: then the writer for a transaction, a
 * reader for a read-only transaction, or, in autocommit mode, either of them for one statement and its result.
 */
final class JdbcConnection extends ProxyHandler implements PlainSql.Preparer {

    private static final Set<Integer> ISOLATIONS = Set.of(
            Connection.TRANSACTION_READ_UNCOMMITTED,
            Connection.TRANSACTION_READ_COMMITTED,
            Connection.TRANSACTION_REPEATABLE_READ,
            Connection.TRANSACTION_SERIALIZABLE);

    private final DataSources node;
    private final ReaderShare share;
    private final DataSourceOptions options;
    private final ReentrantLock lock;
    private final Connection proxy;

    /** Connections borrowed by statements in autocommit mode. */
    private final Set<BorrowedConnection> statementConnections = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean closed = new AtomicBoolean();
    private boolean autoCommit = true;
    private boolean readOnly;

    /** Applies to the transactions that begin after it is set. */
    private @Nullable ApplicationWrites restriction;

    /** Set from the first statement of a transaction to its end, even if the connection was revoked meanwhile. */
    private volatile @Nullable BorrowedConnection transaction;

    private int savepoints;

    /** Whether a transaction has ended since autocommit was last set. Frameworks run their callbacks after a commit in this state. */
    private boolean completed;

    private final LastRowid lastRowid = new LastRowid();

    /** The keys of the last execution of any statement. */
    private GeneratedKeys lastKeys = new GeneratedKeys(List.of());

    private boolean remote;
    private volatile @Nullable JoinedTransaction joined;

    private JdbcConnection(DataSources node, ReaderShare share, DataSourceOptions options, ReentrantLock lock) {
        super(lock);
        this.node = node;
        this.share = share;
        this.options = options;
        this.lock = lock;
        this.proxy = Proxies.of(Connection.class, this);
    }

    static Connection open(DataSources node, ReaderShare share, DataSourceOptions options) throws SQLException {
        node.connectionOpened(options);
        return new JdbcConnection(node, share, options, new ReentrantLock()).proxy;
    }

    Connection proxy() {
        return proxy;
    }

    ReentrantLock lock() {
        return lock;
    }

    DataSources node() {
        return node;
    }

    /** Returns null in a transaction, which has SQLite's connection to itself. */
    @Nullable LastRowid lastRowid() {
        return autoCommit ? lastRowid : null;
    }

    /** Returns the keys for an execution that begins. */
    GeneratedKeys newKeys(List<String> wanted) {
        lastKeys = new GeneratedKeys(wanted);
        return lastKeys;
    }

    boolean isClosed() {
        return closed.get();
    }

    @Override
    boolean isConcurrent(String method) {
        return method.equals("abort") || super.isConcurrent(method);
    }

    @Override
    @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
        switch (method.getName()) {
            case "close" -> close();
            case "abort" -> abort();
            case "isClosed" -> {
                return closed.get();
            }
            case "isValid" -> {
                return !closed.get() && node.isOpen();
            }
            default -> {
                requireOpen();
                return open(self, method, args);
            }
        }
        return null;
    }

    private @Nullable Object open(Object self, Method method, @Nullable Object[] args) throws Throwable {
        switch (method.getName()) {
            case "setAutoCommit" -> setAutoCommit(argument(args, 0, Boolean.class));
            case "setReadOnly" -> setReadOnly(argument(args, 0, Boolean.class));
            case "setTransactionIsolation" -> setTransactionIsolation(argument(args, 0, Integer.class));
            case "commit" -> commit();
            case "rollback" -> {
                if (args.length == 0) {
                    rollBack();
                } else {
                    savepoint("ROLLBACK TO ", argument(args, 0, Savepoint.class));
                }
            }
            case "releaseSavepoint" -> savepoint("RELEASE ", argument(args, 0, Savepoint.class));
            case "setClientInfo" -> {
                if (ApplicationWrites.CLIENT_INFO.equals(args[0])) {
                    restriction = new ApplicationWrites(argument(args, 1, String.class));
                }
                remote |= OpenTransaction.REMOTE_CLIENT.equals(args[0]);
            }
            case "clearWarnings", "setCatalog", "setSchema", "setHoldability" -> {
                // accepted without effect, like by the driver: there is one catalog and one holdability
            }
            default -> {
                return answer(self, method, args);
            }
        }
        return null;
    }

    private @Nullable Object answer(Object self, Method method, @Nullable Object[] args) throws Throwable {
        return switch (method.getName()) {
            case "createStatement" -> createStatement(args);
            case "prepareStatement" -> prepareStatement(args);
            case "getMetaData" -> JdbcDatabaseMetaData.of(this);
            case "setSavepoint" -> setSavepoint(args.length == 0 ? null : (String) args[0]);
            case "getAutoCommit" -> autoCommit;
            case "isReadOnly" -> readOnly;
            case "getTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
            case "getHoldability" -> ResultSet.CLOSE_CURSORS_AT_COMMIT;
            case "nativeSQL" -> args[0];
            case "getNetworkTimeout" -> 0;
            case "getTypeMap" -> Map.of();
            case "getClientInfo" -> args.length == 0 ? new Properties() : null;
            case "getWarnings", "getCatalog", "getSchema" -> null;
            default -> unhandled(self, method, args);
        };
    }

    private Statement createStatement(@Nullable Object[] args) throws SQLException {
        requireForwardOnly(args, 0);
        return JdbcStatement.create(this, null, List.of(), true);
    }

    private Statement prepareStatement(@Nullable Object[] args) throws SQLException {
        String text = argument(args, 0, String.class);
        if (ExposedKeys.areAskedFor(text)) {
            return ExposedKeys.guarded(JdbcStatement.selecting(this, lastKeys).proxy());
        }
        JdbcSql sql = JdbcSql.parse(text);
        if (args.length > 2) {
            requireForwardOnly(args, 1);
        }
        return JdbcStatement.create(this, sql, args.length == 2 ? GeneratedKeys.wanted(args[1]) : List.of(), true);
    }

    @Override
    public PreparedStatement untracedStatement(String sql) throws SQLException {
        requireOpen();
        return (PreparedStatement) JdbcStatement.create(this, JdbcSql.parse(sql), List.of(), false);
    }

    private static void requireForwardOnly(@Nullable Object[] args, int from) throws SQLException {
        if (args.length > from
                && (argument(args, from, Integer.class) != ResultSet.TYPE_FORWARD_ONLY
                        || argument(args, from + 1, Integer.class) != ResultSet.CONCUR_READ_ONLY)) {
            throw new SQLFeatureNotSupportedException(
                    "only TYPE_FORWARD_ONLY and CONCUR_READ_ONLY results are supported", "0A000");
        }
    }

    private void setAutoCommit(boolean wanted) throws SQLException {
        if (wanted && !autoCommit) {
            commit();
        }
        autoCommit = wanted;
        completed = false;
    }

    private void setReadOnly(boolean wanted) throws SQLException {
        if (wanted != readOnly && transaction != null) {
            throw new SQLException("setReadOnly cannot be called within a transaction", "25001");
        }
        readOnly = wanted;
    }

    /** Every level is served as SERIALIZABLE: JDBC permits a stricter level than requested. */
    private static void setTransactionIsolation(int level) throws SQLException {
        if (!ISOLATIONS.contains(level)) {
            throw new SQLFeatureNotSupportedException("unsupported transaction isolation: " + level, "0A000");
        }
    }

    static boolean supportsIsolation(@Nullable Object level) {
        return level instanceof Integer known && ISOLATIONS.contains(known);
    }

    private void commit() throws SQLException {
        BorrowedConnection ending = endingTransaction("commit");
        if (ending != null) {
            ending.commit();
        }
    }

    private void rollBack() throws SQLException {
        BorrowedConnection ending = endingTransaction("rollback");
        if (ending != null) {
            ending.rollBack();
        }
    }

    private @Nullable BorrowedConnection endingTransaction(String what) throws SQLException {
        if (autoCommit) {
            throw new SQLException(what + "() cannot be called in autocommit mode", "25000");
        }
        BorrowedConnection ending = transaction;
        complete();
        return ending;
    }

    private void complete() {
        transaction = null;
        completed = true;
        if (joined != null) {
            joined.end();
            joined = null;
        }
    }

    /** Returns the open transaction for the template, even before its first statement. */
    @Nullable JoinedTransaction joined() {
        JoinedTransaction known = joined;
        if (known != null) {
            return known; // without the lock, which a running call of the template holds
        }
        lock.lock();
        try {
            BorrowedConnection running = transaction;
            if (joined == null && !autoCommit && (!completed || running != null)) {
                joined = new JoinedTransaction(this, readOnly, completed);
                if (running != null) {
                    running.usedByTemplate(0);
                }
            }
            return joined;
        } finally {
            lock.unlock();
        }
    }

    /** See {@link OpenTransaction#hasTimedOutSince}. Any thread. */
    boolean hasTimedOutSince(long nanos) {
        BorrowedConnection running = transaction;
        return System.nanoTime() - nanos >= options.idleTimeout().toNanos()
                && !lock.isLocked() // by a call that waits for the writer
                && (running == null
                        || !running.isOpen()
                        || (running instanceof BorrowedWriter writer && writer.hasTimedOut()));
    }

    /** @param timeout shortens the timeout of the options for waiting; null to keep it */
    BorrowedConnection borrowForTemplate(@Nullable Duration timeout, OpenTransaction.Limits limits)
            throws SQLException {
        requireOpen();
        return transaction(
                new Wait(Wait.shorter(options.waitTimeout(), timeout), limits.timeout(), limits.cancelled()));
    }

    private Savepoint setSavepoint(@Nullable String name) throws SQLException {
        if (autoCommit) {
            throw new SQLException("a savepoint cannot be set in autocommit mode", "25000");
        }
        node.awaitData();
        JdbcSavepoint savepoint = new JdbcSavepoint(begun(waitFor(0)), savepoints++, name);
        run(savepoint.transaction(), "SAVEPOINT " + savepoint.sqlName(), null);
        return savepoint;
    }

    private void savepoint(String verb, Savepoint savepoint) throws SQLException {
        if (!(savepoint instanceof JdbcSavepoint known) || known.transaction() != transaction) {
            throw new SQLException("the savepoint belongs to another transaction", "3B001");
        }
        run(known.transaction(), verb + known.sqlName(), verb.equals("RELEASE ") ? null : known);
    }

    /** @param undone the savepoint to which the SQL rolls back, or null */
    private void run(BorrowedConnection borrowed, String sql, @Nullable JdbcSavepoint undone) throws SQLException {
        if (!borrowed.holdUnlessConflict(waitFor(0))) {
            return; // Spring would report the failure of a savepoint as a fault of the system, which nobody retries
        }
        borrowed.use(driver -> {
            PlainSql.execute(driver, sql);
            if (undone != null) {
                borrowed.log().rolledBackTo("SAVEPOINT " + undone.sqlName());
            }
            return borrowed.log()
                    .add(
                            StatementLog.Kind.SAVEPOINT,
                            sql,
                            sql.length(),
                            (again, result) -> PlainSql.execute(again, sql));
        });
    }

    /**
     * Returns the connection on which a statement runs: that of the transaction, or one of its own until {@link #done}.
     *
     * @param entries the statement with its values, or all of a batch
     * @param timeoutSeconds shortens the timeout of the options for waiting; 0 to keep it
     */
    BorrowedConnection borrow(List<StatementExecution.BoundStatement> entries, int timeoutSeconds) throws SQLException {
        JdbcSql sql = entries.get(0).sql();
        requireOpen();
        if (sql.writes() && readOnly) {
            throw SqlExceptions.readOnly();
        }
        Wait wait = waitFor(timeoutSeconds);
        if (!autoCommit) {
            return transaction(wait);
        }
        return borrowForStatement(
                sql.writes()
                        ? node.borrowWriter(BorrowedWriter.Mode.autocommit(entries), lock, options, wait, restriction)
                        : node.borrowReader(false, share.ofStatement, options.withWaitTimeout(wait.timeout())));
    }

    /** Returns a connection for reading metadata of statements and tables. */
    BorrowedConnection borrowToDescribe() throws SQLException {
        requireOpen();
        return transaction != null ? transaction(waitFor(0)) : borrowReader();
    }

    /** Borrows a separate reader, even within a transaction, until {@link #done}. */
    BorrowedConnection borrowReader() throws SQLException {
        requireOpen();
        return borrowForStatement(node.borrowReader(true, share.ofStatement, options));
    }

    private BorrowedConnection borrowForStatement(BorrowedConnection borrowed) throws SQLException {
        statementConnections.add(borrowed);
        requireStillOpen(borrowed);
        return borrowed;
    }

    private Wait waitFor(int timeoutSeconds) {
        Duration limit = timeoutSeconds == 0 ? null : Duration.ofSeconds(timeoutSeconds);
        return new Wait(options.waitTimeout(), limit, new CompletableFuture<>());
    }

    /** Returns the transaction, ready for a statement. */
    private BorrowedConnection transaction(Wait wait) throws SQLException {
        BorrowedConnection running = begun(wait);
        running.hold(wait);
        return running;
    }

    private BorrowedConnection begun(Wait wait) throws SQLException {
        BorrowedConnection running = transaction;
        if (running != null) {
            return running;
        }
        BorrowedWriter.Mode mode = remote ? BorrowedWriter.Mode.REMOTE : BorrowedWriter.Mode.SUSPENDABLE;
        running = readOnly
                ? node.borrowReader(true, share.ofTransaction, options.withWaitTimeout(wait.timeout()))
                : node.borrowWriter(mode, lock, options, wait, restriction);
        transaction = running;
        requireStillOpen(running);
        if (joined != null) {
            running.usedByTemplate(0);
        }
        return running;
    }

    /** The connection may have been aborted while it was waiting. */
    private void requireStillOpen(BorrowedConnection borrowed) throws SQLException {
        if (closed.get()) {
            borrowed.rollBack();
            throw SqlExceptions.connectionClosed();
        }
    }

    /** Returns whether the connection was borrowed for one statement. */
    boolean isForOneStatement(BorrowedConnection borrowed) {
        return statementConnections.contains(borrowed);
    }

    /** Called when a statement and its result have ended, which ends the transaction in autocommit mode. */
    void done(BorrowedConnection borrowed) throws SQLException {
        if (statementConnections.remove(borrowed)) {
            borrowed.commit();
        }
    }

    /** Called when a statement has failed. */
    void failed(BorrowedConnection borrowed) {
        if (statementConnections.remove(borrowed)) {
            borrowed.rollBack();
        }
    }

    private void close() throws SQLException {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        try {
            BorrowedConnection running = transaction;
            if (running != null) {
                running.rollBack();
            }
            for (BorrowedConnection borrowed : statementConnections) {
                done(borrowed);
            }
        } finally {
            complete();
            statementConnections.forEach(this::failed);
            node.connectionClosed();
        }
    }

    /** Interrupts running statements. Called by another thread, without waiting for the connection's lock. */
    private void abort() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        BorrowedConnection running = transaction;
        if (running != null) {
            running.abort(SqlExceptions::connectionClosed);
        }
        statementConnections.forEach(borrowed -> borrowed.revoke(SqlExceptions::connectionClosed));
        node.connectionClosed();
    }

    void requireOpen() throws SQLException {
        if (closed.get()) {
            throw SqlExceptions.connectionClosed();
        }
    }

    @Override
    public String toString() {
        return "CorrosionConnection@" + Integer.toHexString(System.identityHashCode(proxy))
                + (closed.get() ? "[closed]" : readOnly ? "[read-only]" : "");
    }
}
