package dev.corrosion.jdbc;

import dev.corrosion.OverloadedException;
import dev.corrosion.internal.OpenTransaction;
import dev.corrosion.internal.Texts;
import dev.corrosion.internal.UnflushedWriteException;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.sql.Decimals;
import dev.corrosion.sql.SqliteMessages;
import dev.corrosion.store.sqlite.DatabaseClosedException;
import dev.corrosion.store.sqlite.SqlErrors;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLIntegrityConstraintViolationException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTransactionRollbackException;
import java.sql.SQLTransientConnectionException;
import java.time.Duration;
import java.util.Objects;
import org.sqlite.SQLiteErrorCode;
import org.sqlite.SQLiteException;

/**
 * Maps errors of SQLite and the node to the exception classes and SQL states of JDBC, on which frameworks rely. Keeps
 * the message and error code of the driver.
 */
final class SqlExceptions {

    private static final int SQLITE_ERROR = 1;
    private static final int SQLITE_READONLY = 8;
    private static final int MAX_SHOWN_SQL = 1000;

    private SqlExceptions() {}

    static SQLException translate(SQLException e) {
        if (!(e instanceof SQLiteException sqlite)) {
            return e;
        }
        String message = SqliteMessages.withRemedy(Objects.requireNonNullElse(e.getMessage(), e.toString()));
        int code = e.getErrorCode();
        if (Decimals.isRefusal(SqlErrors.reason(e))) {
            return new SQLDataException(message, "22003", code, e);
        }
        return switch (SqlErrors.code(e)) {
            case SqlErrors.CONSTRAINT ->
                new SQLIntegrityConstraintViolationException(message, constraintState(sqlite.getResultCode()), code, e);
            case SqlErrors.MISMATCH, SqlErrors.TOO_BIG -> new SQLDataException(message, "22000", code, e);
            case SQLITE_READONLY -> new SQLException(message, "25006", code, e);
            case SQLITE_ERROR ->
                isSyntaxError(SqlErrors.reason(e))
                        ? new SQLSyntaxErrorException(message, "42000", code, e)
                        : new SQLException(message, "HY000", code, e);
            default -> new SQLException(message, "HY000", code, e);
        };
    }

    private static String constraintState(SQLiteErrorCode code) {
        return switch (code) {
            case SQLITE_CONSTRAINT_UNIQUE, SQLITE_CONSTRAINT_PRIMARYKEY, SQLITE_CONSTRAINT_ROWID -> "23505";
            case SQLITE_CONSTRAINT_NOTNULL -> "23502";
            case SQLITE_CONSTRAINT_FOREIGNKEY -> "23503";
            case SQLITE_CONSTRAINT_CHECK -> "23514";
            default -> "23000";
        };
    }

    /**
     * SQLite has one code for all errors in the text of a statement and many others; only the message distinguishes
     * them.
     */
    private static boolean isSyntaxError(String reason) {
        return reason.startsWith("near ")
                || reason.startsWith("no such ")
                || reason.startsWith("incomplete input")
                || reason.startsWith("unrecognized token")
                || reason.startsWith("ambiguous column")
                || reason.startsWith("wrong number of arguments")
                || reason.contains(" has no column named ")
                || reason.contains(" values for ");
    }

    /** Maps the failure of the node to start or commit a transaction. */
    static SQLException fromNode(Throwable failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), failure.toString());
        if (failure instanceof DatabaseClosedException) {
            return new SQLNonTransientConnectionException(message, "08003", failure);
        }
        if (failure instanceof UnflushedWriteException) {
            // "Transaction resolution unknown". Frameworks would repeat a transaction of the class 40.
            return new SQLNonTransientConnectionException(message, "08007", failure);
        }
        if (failure instanceof OverloadedException) {
            return new SQLTransientConnectionException(message, "08004", failure);
        }
        if (failure.getCause() instanceof RefusedException) {
            return new SQLNonTransientException(message, "42501", failure);
        }
        if (failure.getCause() instanceof SQLException cause) {
            return translate(cause);
        }
        return new SQLNonTransientException(message, "25000", failure);
    }

    static SQLException nodeClosed() {
        return new SQLNonTransientConnectionException("the node is closed", "08003");
    }

    static SQLException connectionClosed() {
        return new SQLNonTransientConnectionException("the connection is closed", "08003");
    }

    static SQLException closed(String what) {
        return new SQLNonTransientException("the " + what + " is closed", "24000");
    }

    /** A resource did not become available in time. */
    static SQLException unavailable(String message) {
        return new SQLTransientConnectionException(message, "08004");
    }

    /** The transaction was rolled back without a request of its owner. */
    static SQLException rolledBack(String message) {
        return new SQLTransactionRollbackException(message, "40000");
    }

    static SQLException writerUnavailable(Duration waited) {
        return unavailable("the writer was not available for " + waited
                + " (DataSourceOptions.waitTimeout, or the timeout of the call or its transaction): another"
                + " transaction is open for too long, or too many are waiting. If that transaction waits for this call, as"
                + " with @Async, let it wait after its commit");
    }

    /** @param obstacle what keeps the caller's transaction from being suspended, and a remedy */
    static SQLException waitsForItself(String obstacle) {
        return unavailable(
                "this call would wait for itself: it needs the writer, but the open transaction of this thread "
                        + obstacle + ", or make the call after the transaction");
    }

    /** @param changed what the other write has changed */
    static SQLException conflict(String changed) {
        return new SQLTransactionRollbackException(
                "a write outside the transaction has changed " + changed
                        + ". The transaction was rolled back, and none of"
                        + " its writes is stored. If the method makes that write itself, as with REQUIRES_NEW or another"
                        + " thread, let the write join the transaction. Otherwise repeat the method, and keep waits out of it",
                OpenTransaction.SERIALIZATION_FAILURE);
    }

    static SQLException needsUncommittedRows(Thread owner) {
        return new SQLTransactionRollbackException(
                "the write needs uncommitted rows of the idle transaction of thread " + owner.getName()
                        + "; nothing was written. Let the write join that transaction, or make it after the commit",
                OpenTransaction.SERIALIZATION_FAILURE);
    }

    static boolean isConflict(SQLException failure) {
        return OpenTransaction.SERIALIZATION_FAILURE.equals(failure.getSQLState());
    }

    /** Returns a statement for a message. */
    static String shown(String sql) {
        return Texts.oneLine(Texts.shortened(sql, MAX_SHOWN_SQL));
    }

    /** Returns a failure of the replay of a transaction, with the stack of the thread that learns of it. */
    static SQLException again(SQLException failure) {
        return new SQLTransactionRollbackException(
                failure.getMessage(), isConflict(failure) ? failure.getSQLState() : "40000", failure);
    }

    static SQLException readOnly() {
        return new SQLNonTransientException(
                "the transaction or connection is read-only: move the write out of the method with"
                        + " @Transactional(readOnly = true), or call setReadOnly(false) before the transaction starts",
                "25006");
    }
}
