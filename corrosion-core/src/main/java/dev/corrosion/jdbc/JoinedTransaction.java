package dev.corrosion.jdbc;

import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.SqlErrors;
import dev.corrosion.store.sqlite.Statements;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Runs statements of the template in one transaction of a JDBC connection, under the lock of that connection. */
final class JoinedTransaction implements OpenTransaction {

    private static final String SAVEPOINT = "corrosion_call";

    private final JdbcConnection connection;
    private final TransactionRunner.Part part;
    private final boolean readOnly;
    private final Thread owner = Thread.currentThread();

    private volatile boolean open = true;
    private volatile boolean outdated;

    JoinedTransaction(JdbcConnection connection, TransactionRunner.Part part, boolean readOnly) {
        this.connection = connection;
        this.part = part;
        this.readOnly = readOnly;
    }

    void end() {
        open = false;
    }

    @Override
    public boolean holdsWriter() {
        return open && !readOnly && connection.hasBegun();
    }

    @Override
    public void commitEarly() {
        if (open) {
            connection.commitEarly();
        }
    }

    @Override
    public void markOutdated() {
        outdated = readOnly;
    }

    @Override
    public @Nullable WriteResult write(List<Statement> statements) {
        try {
            return readOnly ? null : use(driver -> writeAll(driver, statements));
        } catch (SQLException e) {
            throw new WriteException(SqlErrors.explain(e), -1, e);
        }
    }

    private WriteResult writeAll(Connection driver, List<Statement> statements) throws SQLException {
        PlainSql.execute(driver, "SAVEPOINT " + SAVEPOINT);
        try {
            WriteResult result = part.run(driver, statements);
            PlainSql.execute(driver, "RELEASE " + SAVEPOINT);
            return result;
        } catch (RuntimeException | Error e) {
            try {
                PlainSql.execute(driver, "ROLLBACK TO " + SAVEPOINT);
                PlainSql.execute(driver, "RELEASE " + SAVEPOINT);
            } catch (SQLException gone) {
                // SQLite has rolled back the whole transaction. The borrowed writer notices that by a SQLException.
                throw e.getCause() instanceof SQLException cause ? cause : gone;
            }
            throw e;
        }
    }

    @Override
    public boolean query(Statement statement, Consumer<Row> rows) {
        try {
            return !outdated && use(driver -> read(driver, statement, rows)) != null;
        } catch (SQLException e) {
            throw new CorrosionException(SqlErrors.explain(e), e);
        }
    }

    private static boolean read(Connection driver, Statement statement, Consumer<Row> rows) throws SQLException {
        if (JdbcSql.parse(statement.sql()).writes()) { // unlike a reader, the writer would run WITH ... DELETE
            throw new CorrosionException(
                    "the statement is not a query: use execute or returning for " + statement.sql());
        }
        Statements.forEachRow(driver, statement, rows);
        return true;
    }

    /** Returns null if the transaction has ended. */
    private <T> @Nullable T use(BorrowedConnection.Work<T> work) throws SQLException {
        connection.lock().lock();
        try {
            if (!open) {
                return null;
            }
            BorrowedConnection borrowed = connection.borrowForTemplate();
            try {
                return borrowed.use(work);
            } finally {
                borrowed.returnTo(owner);
            }
        } finally {
            connection.lock().unlock();
        }
    }
}
