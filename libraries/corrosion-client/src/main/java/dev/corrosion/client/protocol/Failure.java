package dev.corrosion.client.protocol;

import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.CorrosionException;
import dev.corrosion.SubscriptionLagException;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.WriteException;
import dev.corrosion.internal.access.LacksScopeReadException;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.internal.access.Scope;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Error of an operation, from which the client creates the exception that a node would have thrown.
 *
 * @param statement index of the failed statement of a transaction; -1 if there is none
 * @param sqlMessage message of the database; null if the error is not from there
 * @param sqlCode extended result code of SQLite
 */
public record Failure(
        Kind kind, String message, int statement, @Nullable String sqlMessage, int sqlCode, Code code) {

    /** Kind of an error. */
    public enum Kind {
        /** {@link WriteException}. */
        WRITE,
        /** {@link AwaitTimeoutException}. */
        AWAIT_TIMEOUT,
        /** {@link SubscriptionLagException}. */
        LAG,
        /** {@link SubscriptionLostException}. */
        LOST,
        /** Any other {@link CorrosionException}. */
        OTHER
    }

    /** What sets an error apart within its kind. */
    public enum Code {
        NONE,
        LACKS_SCOPE_READ
    }

    /** Describes an exception. */
    public static Failure of(Throwable error) {
        Kind kind = error instanceof WriteException
                ? Kind.WRITE
                : error instanceof AwaitTimeoutException
                        ? Kind.AWAIT_TIMEOUT
                        : error instanceof SubscriptionLagException
                                ? Kind.LAG
                                : error instanceof SubscriptionLostException ? Kind.LOST : Kind.OTHER;
        SQLException sql = error.getCause() instanceof SQLException cause ? cause : null;
        boolean lacksRead = error instanceof RefusedException refusal && refusal.lacks(Scope.READ);
        return new Failure(
                kind,
                String.valueOf(error.getMessage()),
                error instanceof WriteException write ? write.statementIndex() : -1,
                sql == null ? null : String.valueOf(sql.getMessage()),
                sql == null ? 0 : sql.getErrorCode(),
                lacksRead ? Code.LACKS_SCOPE_READ : Code.NONE);
    }

    /** Creates a failure without details. */
    public static Failure of(Kind kind, String message) {
        return new Failure(kind, message, -1, null, 0, Code.NONE);
    }

    /** Returns the exception for the caller. */
    public CorrosionException toException() {
        SQLException cause = sqlMessage == null ? null : new SQLException(sqlMessage, null, sqlCode);
        return switch (kind) {
            case WRITE -> new WriteException(message, statement, cause);
            case AWAIT_TIMEOUT -> new AwaitTimeoutException(message);
            case LAG -> new SubscriptionLagException(message);
            case LOST -> new SubscriptionLostException(message);
            case OTHER ->
                code == Code.LACKS_SCOPE_READ
                        ? new LacksScopeReadException(message)
                        : new CorrosionException(message, cause);
        };
    }
}
