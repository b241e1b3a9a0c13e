package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.sql.binding.ParameterBinder;
import dev.corrosion.store.DatabaseOptions;
import dev.corrosion.store.DeadlineException;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs statements of the template in one transaction of a JDBC connection, under the lock of that connection. */
final class JoinedTransaction implements OpenTransaction {

    /** An interrupted write ends its transaction, whereas one that finishes after its cancellation is undone alone. */
    private static final Duration CANCELLED_WRITE_GRACE = Duration.ofSeconds(1);

    private final JdbcConnection connection;
    private final DataSources node;
    private final boolean readOnly;
    private final boolean ofCallback;

    private volatile boolean open = true;
    private volatile boolean outdated;

    JoinedTransaction(JdbcConnection connection, boolean readOnly, boolean ofCallback) {
        this.ofCallback = ofCallback;
        this.connection = connection;
        this.node = connection.node();
        this.readOnly = readOnly;
    }

    void end() {
        open = false;
    }

    @Override
    public boolean isReadOnly() {
        return readOnly;
    }

    @Override
    public boolean belongsToCallback() {
        return ofCallback;
    }

    @Override
    public void markOutdated() {
        outdated = readOnly;
    }

    @Override
    public boolean isOutdated() {
        return outdated;
    }

    @Override
    public boolean hasTimedOutSince(long nanos) {
        return connection.hasTimedOutSince(nanos);
    }

    @Override
    public WriteResult write(List<Statement> statements, Limits limits) {
        List<Statement> kept = statements.stream().map(JoinedTransaction::copy).toList();
        Duration timeout = Wait.shorter(node.timeouts().writeTimeout(), limits.timeout());
        connection.lock().lock();
        try {
            BorrowedConnection borrowed = borrow(node.timeouts().writeTimeout(), limits);
            WriteResult result = Objects.requireNonNull(call(
                    borrowed, timeout, limits, CANCELLED_WRITE_GRACE, driver -> write(borrowed, driver, kept, limits)));
            borrowed.usedByTemplate(result.version());
            return result;
        } catch (SQLTimeoutException e) {
            throw new DeadlineException("the write did not finish within " + DatabaseOptions.seconds(timeout)
                    + " and was cancelled with its transaction. Make it smaller, or raise the write timeout");
        } catch (SQLException e) {
            throw new WriteException(SqlErrors.explain(e), -1, e);
        } finally {
            connection.lock().unlock();
        }
    }

    private @Nullable WriteResult write(
            BorrowedConnection borrowed, Connection driver, List<Statement> statements, Limits limits)
            throws SQLException {
        RunningTransaction running = node.running();
        StatementLog.Entry entry = borrowed.log()
                .add(StatementLog.Kind.WRITE, statements.get(0).sql(), sizeOf(statements), (again, result) -> {
                    try {
                        result.written(running.write(again, statements, false));
                    } catch (WriteException e) {
                        throw e.getCause() instanceof SQLException cause ? cause : new SQLException(e.getMessage(), e);
                    }
                });
        try {
            return Savepoints.atomically(driver, unused -> {
                WriteResult result = running.write(driver, statements, true);
                requireWanted(limits);
                entry.written(result);
                return result;
            });
        } catch (SQLException | RuntimeException | Error e) {
            if (violatesConstraint(e)) { // the method has learnt something about the rows
                entry.undone((again, result) -> result.count(failingStatement(running, again, statements)));
                entry.count(((WriteException) e).statementIndex());
            } else {
                entry.forget();
            }
            throw e;
        }
    }

    private static boolean violatesConstraint(Throwable failure) {
        return failure instanceof WriteException
                && failure.getCause() instanceof SQLException cause
                && SqlErrors.code(cause) == SqlErrors.CONSTRAINT;
    }

    /** Returns the index of the statement that fails, or -1. Changes nothing. */
    private static int failingStatement(RunningTransaction running, Connection driver, List<Statement> statements)
            throws SQLException {
        try {
            Savepoints.withoutEffect(driver, unused -> running.write(driver, statements, false));
            return -1;
        } catch (WriteException e) {
            return e.statementIndex();
        } catch (SQLException e) {
            // OR ROLLBACK has ended the replay, so no later statement may run.
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }

    @Override
    public void query(Statement statement, Consumer<Row> rows, Limits limits) {
        Statement kept = copy(statement);
        Duration timeout = Wait.shorter(node.timeouts().readTimeout(), limits.timeout());
        connection.lock().lock();
        try {
            if (JdbcSql.parse(kept.sql()).writes()) { // unlike a reader, the writer would run WITH ... DELETE
                throw new CorrosionException(
                        "the statement is not a query: use execute or returning for " + statement.sql());
            }
            BorrowedConnection borrowed = borrow(null, limits);
            call(borrowed, timeout, limits, Duration.ZERO, driver -> read(borrowed, driver, kept, rows));
        } catch (SQLTimeoutException e) {
            throw new DeadlineException("the read did not finish within " + DatabaseOptions.seconds(timeout)
                    + " and was cancelled. Make the query cheaper, by an index or a LIMIT, or raise the query timeout");
        } catch (SQLException e) {
            throw new CorrosionException(SqlErrors.explain(e), e);
        } finally {
            connection.lock().unlock();
        }
    }

    private static boolean read(BorrowedConnection borrowed, Connection driver, Statement query, Consumer<Row> rows)
            throws SQLException {
        borrowed.beginStatement(driver, query, false);
        StatementLog.Entry entry = borrowed.log()
                .add(
                        StatementLog.Kind.READ,
                        query.sql(),
                        sizeOf(List.of(query)),
                        (again, result) -> Statements.forEachRow(again, query, false, result::row));
        try {
            Statements.forEachRow(driver, query, true, rows.andThen(entry::row));
            return true;
        } catch (SQLException | RuntimeException | Error e) {
            entry.forget();
            throw e;
        }
    }

    private BorrowedConnection borrow(@Nullable Duration timeout, Limits limits) throws SQLException {
        if (!open) {
            throw SqlExceptions.closed("transaction");
        }
        node.awaitData();
        requireWanted(limits);
        return connection.borrowForTemplate(timeout, limits);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // cancelling does not fail
    private <T> @Nullable T call(
            BorrowedConnection borrowed,
            Duration timeout,
            Limits limits,
            Duration grace,
            BorrowedConnection.Work<T> work)
            throws SQLException {
        CancellableCall call = node.newCall(timeout);
        limits.cancelled().thenRun(() -> call.cancelAfter(grace));
        return borrowed.use(call, driver -> {
            requireWanted(limits); // the call ignores a cancellation that comes before its start
            return work.run(driver);
        });
    }

    private static void requireWanted(Limits limits) {
        if (limits.cancelled().isDone()) {
            throw new CorrosionException("the call was cancelled by its subscriber");
        }
    }

    private static Statement copy(Statement statement) {
        return ParameterBinder.map(statement, StatementLog::copy);
    }

    private static long sizeOf(List<Statement> statements) {
        long bytes = 0;
        for (Statement statement : statements) {
            bytes += StatementLog.sizeOf(statement.sql(), statement.parameters())
                    + StatementLog.sizeOf("", statement.named().values());
        }
        return bytes;
    }
}
