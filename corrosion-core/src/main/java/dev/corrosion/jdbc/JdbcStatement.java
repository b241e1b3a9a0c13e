package dev.corrosion.jdbc;

import java.lang.reflect.Method;
import java.sql.BatchUpdateException;
import java.sql.ParameterMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Statement as users see it, prepared or not: its SQL, parameters and settings. A driver statement is created for each
 * execution, on the connection of that moment, so this one can be used across transactions.
 */
final class JdbcStatement extends ProxyHandler {

    /** Maximum number of entries in a batch. */
    static final int MAX_BATCH = 100_000;

    private final JdbcConnection connection;
    private final @Nullable JdbcSql prepared;
    private final List<String> wantedKeys;
    private final JdbcParameters parameters = new JdbcParameters();
    private final List<StatementExecution.BoundStatement> batch = new ArrayList<>();
    private final Statement proxy;

    /** False for a statement of a module, which does not wait for the data either. */
    private final boolean traced;

    /** The queries behind the results of {@code getGeneratedKeys} since the last execution. */
    private final List<JdbcStatement> keyQueries = new ArrayList<>();

    private @Nullable StatementExecution execution;
    private GeneratedKeys keys = new GeneratedKeys(List.of());
    private boolean closeOnCompletion;
    private boolean poolable;
    private long maxRows;
    private int fetchSize;
    private int queryTimeout;
    private volatile boolean closed;
    private volatile @Nullable CancellableCall running;

    private JdbcStatement(
            JdbcConnection connection, @Nullable JdbcSql prepared, List<String> wantedKeys, boolean traced) {
        super(connection.lock());
        this.connection = connection;
        this.prepared = prepared;
        this.wantedKeys = wantedKeys;
        this.traced = traced;
        this.poolable = prepared != null;
        this.proxy = prepared == null ? Proxies.of(Statement.class, this) : Proxies.of(PreparedStatement.class, this);
    }

    /**
     * Creates a statement.
     *
     * @param prepared SQL of a prepared statement, otherwise null
     */
    static Statement create(
            JdbcConnection connection, @Nullable JdbcSql prepared, List<String> wantedKeys, boolean traced) {
        return new JdbcStatement(connection, prepared, wantedKeys, traced).proxy;
    }

    /** Creates the query whose result has a row for each key. It is closed with that result. */
    static JdbcStatement selecting(JdbcConnection connection, GeneratedKeys keys) throws SQLException {
        JdbcStatement query = new JdbcStatement(connection, JdbcSql.parse(keys.query()), List.of(), false);
        query.closeOnCompletion = true;
        query.parameters.put(1, keys.json());
        return query;
    }

    Statement proxy() {
        return proxy;
    }

    JdbcConnection connection() {
        return connection;
    }

    long maxRows() {
        return maxRows;
    }

    int queryTimeout() {
        return queryTimeout;
    }

    @Override
    boolean isConcurrent(String method) {
        return method.equals("cancel") || super.isConcurrent(method);
    }

    @Override
    @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
        switch (method.getName()) {
            case "close" -> close();
            case "cancel" -> {
                CancellableCall current = running;
                if (current != null) {
                    current.cancel();
                }
            }
            case "isClosed" -> {
                return closed || connection.isClosed();
            }
            default -> {
                connection.requireOpen();
                if (closed) {
                    throw SqlExceptions.closed("statement");
                }
                return open(self, method, args);
            }
        }
        return null;
    }

    private @Nullable Object open(Object self, Method method, @Nullable Object[] args) throws Throwable {
        String name = method.getName();
        if (name.startsWith("set") && method.getDeclaringClass() == PreparedStatement.class) {
            parameters.set(method, args);
            return null;
        }
        return switch (name) {
            case "execute" -> execute(args, StatementExecution.Kind.ANY).result() != null;
            case "executeQuery" -> execute(args, StatementExecution.Kind.QUERY).result();
            case "executeUpdate" ->
                small(execute(args, StatementExecution.Kind.UPDATE).updateCount());
            case "executeLargeUpdate" ->
                execute(args, StatementExecution.Kind.UPDATE).updateCount();
            case "executeBatch" ->
                Arrays.stream(executeBatch()).mapToInt(JdbcStatement::small).toArray();
            case "executeLargeBatch" -> executeBatch();
            case "getResultSet" -> execution == null ? null : execution.result();
            case "getUpdateCount" -> execution == null ? -1 : small(execution.updateCount());
            case "getLargeUpdateCount" -> execution == null ? -1L : execution.updateCount();
            case "getMoreResults" -> {
                finish();
                yield false;
            }
            case "getGeneratedKeys" -> generatedKeys();
            case "getMetaData" -> resultMetaData();
            case "getParameterMetaData" -> parameterMetaData();
            default -> settings(self, method, args);
        };
    }

    private @Nullable Object settings(Object self, Method method, @Nullable Object[] args) throws Throwable {
        switch (method.getName()) {
            case "addBatch" -> addBatch(args);
            case "clearBatch" -> batch.clear();
            case "clearParameters" -> parameters.clear();
            case "closeOnCompletion" -> closeOnCompletion = true;
            case "setPoolable" -> poolable = argument(args, 0, Boolean.class);
            case "setMaxRows", "setLargeMaxRows" -> maxRows = notNegative(args);
            case "setFetchSize" -> fetchSize = (int) notNegative(args);
            case "setQueryTimeout" -> queryTimeout = (int) notNegative(args);
            case "setMaxFieldSize" -> notNegative(args);
            case "setEscapeProcessing", "setCursorName", "setFetchDirection", "clearWarnings" -> {
                // accepted without effect, like by the driver
            }
            default -> {
                return answer(self, method, args);
            }
        }
        return null;
    }

    private @Nullable Object answer(Object self, Method method, @Nullable Object[] args) throws Throwable {
        return switch (method.getName()) {
            case "getConnection" -> connection.proxy();
            case "getMaxRows" -> small(maxRows);
            case "getLargeMaxRows" -> maxRows;
            case "getFetchSize" -> fetchSize;
            case "getQueryTimeout" -> queryTimeout;
            case "getMaxFieldSize" -> 0;
            case "isPoolable" -> poolable;
            case "isCloseOnCompletion" -> closeOnCompletion;
            case "getFetchDirection" -> ResultSet.FETCH_FORWARD;
            case "getResultSetType" -> ResultSet.TYPE_FORWARD_ONLY;
            case "getResultSetConcurrency" -> ResultSet.CONCUR_READ_ONLY;
            case "getResultSetHoldability" -> ResultSet.CLOSE_CURSORS_AT_COMMIT;
            case "getWarnings" -> null;
            default -> unhandled(self, method, args);
        };
    }

    private static int small(long count) {
        return (int) Math.min(count, Integer.MAX_VALUE);
    }

    private static long notNegative(@Nullable Object[] args) throws SQLException {
        long value = argument(args, 0, Number.class).longValue();
        if (value < 0) {
            throw new SQLException("must not be negative: " + value);
        }
        return value;
    }

    /** Executes the prepared SQL, or that of the first argument. */
    private StatementExecution execute(@Nullable Object[] args, StatementExecution.Kind kind) throws SQLException {
        awaitData();
        closeResults();
        keys = connection.newKeys(args.length > 1 ? GeneratedKeys.wanted(args[1]) : wantedKeys);
        LastRowid last = connection.lastRowid();
        JdbcSql sql = last == null ? textOf(args) : last.fillIn(textOf(args));
        StatementExecution started = new StatementExecution(this, sql);
        started.run(parameters.bind(sql), kind, keys);
        execution = started;
        return started;
    }

    private void awaitData() throws SQLException {
        if (traced) {
            connection.node().awaitData();
        }
    }

    private JdbcSql textOf(@Nullable Object[] args) throws SQLException {
        if (prepared != null && args.length > 0) {
            throw new SQLException("a prepared statement cannot execute other SQL");
        }
        return prepared != null ? prepared : JdbcSql.parse(argument(args, 0, String.class));
    }

    private void addBatch(@Nullable Object[] args) throws SQLException {
        JdbcSql sql = textOf(args);
        if (!sql.writes()) {
            throw new SQLException("a query cannot be part of a batch: " + sql.text());
        }
        if (batch.size() == MAX_BATCH) {
            throw new SQLException("the batch is full with " + MAX_BATCH + " entries: execute it before you add more");
        }
        batch.add(parameters.bind(sql));
    }

    private long[] executeBatch() throws SQLException {
        awaitData();
        closeResults();
        keys = connection.newKeys(wantedKeys);
        List<StatementExecution.BoundStatement> steps = List.copyOf(batch);
        batch.clear();
        if (steps.isEmpty()) {
            return new long[0];
        }
        List<Long> counts = new ArrayList<>();
        try {
            new StatementExecution(this, steps.get(0).sql()).runAll(steps, keys, counts);
        } catch (SQLException e) {
            long[] done = counts.stream().mapToLong(Long::longValue).toArray();
            throw new BatchUpdateException(
                    "batch entry " + counts.size() + ": " + e.getMessage(), e.getSQLState(), e.getErrorCode(), done, e);
        }
        return counts.stream().mapToLong(Long::longValue).toArray();
    }

    /** Returns whether tracing agents record the executions. */
    boolean isTraced() {
        return traced;
    }

    private ResultSet generatedKeys() throws SQLException {
        JdbcStatement query = selecting(connection, keys);
        keyQueries.add(query);
        return Objects.requireNonNull(
                query.execute(new Object[0], StatementExecution.Kind.QUERY).result());
    }

    private @Nullable ResultSetMetaData resultMetaData() throws SQLException {
        return prepared == null ? null : described(prepared).resultMetaData();
    }

    private ParameterMetaData parameterMetaData() throws SQLException {
        if (prepared == null) {
            throw new SQLException("the statement is not prepared");
        }
        return described(prepared).parameterMetaData();
    }

    private StatementExecution described(JdbcSql sql) throws SQLException {
        StatementExecution described = execution;
        if (described == null || !described.isOpen()) {
            described = new StatementExecution(this, sql);
            described.describe();
            execution = described;
        }
        return described;
    }

    /** Calls the driver with the timeout of the statement; {@link Statement#cancel} can interrupt the call. */
    <T> @Nullable T use(BorrowedConnection borrowed, BorrowedConnection.Work<T> work) throws SQLException {
        CancellableCall run = connection.node().newCall(Duration.ofSeconds(queryTimeout));
        running = run;
        try {
            return borrowed.use(run, work);
        } finally {
            running = null;
        }
    }

    /** Called when the result has been closed. */
    void completed() throws SQLException {
        if (closeOnCompletion) {
            close();
        }
    }

    /** Closes what the last execution has left open. */
    private void finish() throws SQLException {
        StatementExecution last = execution;
        execution = null;
        if (last != null) {
            last.finish();
        }
    }

    private void closeResults() throws SQLException {
        try {
            finish();
        } finally {
            while (!keyQueries.isEmpty()) {
                keyQueries.remove(keyQueries.size() - 1).close();
            }
        }
    }

    private void close() throws SQLException {
        if (!closed) {
            closed = true;
            batch.clear();
            closeResults();
        }
    }

    @Override
    public String toString() {
        return prepared == null ? "CorrosionStatement" : "CorrosionStatement[" + prepared.text() + "]";
    }
}
