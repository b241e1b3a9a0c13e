package dev.corrosion.internal.access;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Statement;
import dev.corrosion.internal.access.RefusedException.Reason;
import dev.corrosion.sql.SqliteMessages;
import java.sql.SQLDataException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLNonTransientException;
import java.sql.SQLSyntaxErrorException;
import java.sql.SQLTransientConnectionException;

/** Converts SQL exceptions of queries to refusals. */
public final class QueryFailures {

    /** SQL state of statements that are refused because they write. */
    private static final String READ_ONLY = "25006";

    /** Primary result code of SQLite for errors in the statement itself. */
    private static final int SQLITE_ERROR = 1;

    private QueryFailures() {}

    /** Converts an exception that was thrown before the first row. Errors in the SQL include their position. */
    public static RefusedException of(SQLException e, Corrosion corrosion, Statement query) {
        if (READ_ONLY.equals(e.getSQLState())) {
            return RefusedException.invalid("not a query: send statements that change data to /v1/transactions");
        }
        if (e instanceof SQLSyntaxErrorException) {
            return RefusedException.invalid(withPlace(e, corrosion, query));
        }
        if (e instanceof SQLTransientConnectionException || e instanceof SQLNonTransientConnectionException) {
            return new RefusedException(Reason.UNAVAILABLE, SqliteMessages.forClient(e), null);
        }
        boolean refused = e instanceof SQLNonTransientException || e instanceof SQLDataException;
        boolean bad = refused || (e.getErrorCode() & 0xff) == SQLITE_ERROR;
        return new RefusedException(bad ? Reason.INVALID : Reason.FAILED, SqliteMessages.forClient(e), e);
    }

    /** Returns the error message with its position, which the node determines when it analyses the query for a subscription. */
    private static String withPlace(SQLException e, Corrosion corrosion, Statement query) {
        try {
            corrosion.explain(query);
        } catch (CorrosionException known) {
            return String.valueOf(known.getMessage());
        }
        return SqliteMessages.forClient(e);
    }
}
