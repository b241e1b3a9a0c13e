package dev.corrosion.postgres.server;

import dev.corrosion.internal.TransactionTimeoutException;
import dev.corrosion.postgres.sql.RaisedErrors;
import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqliteMessages;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates errors of SQLite and of the node to those of PostgreSQL, by whose codes drivers and frameworks decide. */
final class SqlFailures {

    private static final Pattern CONSTRAINT =
            Pattern.compile("(?:UNIQUE|NOT NULL|CHECK|FOREIGN KEY) constraint failed:? ?(.*)");

    private static final int BUSY = 5;
    private static final int LOCKED = 6;
    private static final int OUT_OF_MEMORY = 7;
    private static final int INTERRUPTED = 9;
    private static final int IO = 10;
    private static final int CORRUPT = 11;
    private static final int FULL = 13;
    private static final int PRIMARY_CODE = 0xff;

    private SqlFailures() {}

    static ErrorResponse of(SQLException failure) {
        SQLException e = failure instanceof BatchUpdateException && failure.getCause() instanceof SQLException cause
                ? cause
                : failure;
        PgException raised = RaisedErrors.find(e.getMessage());
        if (raised != null) {
            return ErrorResponse.error(raised.sqlState(), String.valueOf(raised.getMessage()));
        }
        String state = e.getSQLState() == null ? "" : e.getSQLState();
        String reason = SqliteMessages.forClient(e);
        if (e instanceof TransactionTimeoutException timeout) {
            return ErrorResponse.error(timeout.wasIdle() ? "25P03" : "25P04", reason);
        }
        return switch (state) {
            case "23505" -> constraint(state, "duplicate key value violates unique constraint on ", reason);
            case "23502" -> constraint(state, "null value violates not-null constraint on ", reason);
            case "23000" -> ErrorResponse.error(SqliteMessages.isNullKey(reason) ? "23502" : state, reason);
            case "23514" -> constraint(state, "row violates check constraint ", reason);
            case "23503" -> constraint(state, "row violates foreign key constraint ", reason);
            case "08003" -> ErrorResponse.fatal("57P01", reason);
            case "08004" ->
                ErrorResponse.error("40001", reason); // not class 08, for which clients close the connection
            case "42000", "HY000", "" ->
                ErrorResponse.error(reason.startsWith("no such function") ? "42883" : code(e), reason);
            default -> ErrorResponse.error(state, reason);
        };
    }

    private static ErrorResponse constraint(String state, String what, String reason) {
        Matcher constraint = CONSTRAINT.matcher(reason);
        return ErrorResponse.error(state, constraint.matches() ? (what + constraint.group(1)).strip() : reason);
    }

    private static String code(SQLException e) {
        return switch (e.getErrorCode() & PRIMARY_CODE) {
            case BUSY, LOCKED -> "40001";
            case OUT_OF_MEMORY -> "53200";
            case INTERRUPTED -> "57014";
            case IO -> "58030";
            case CORRUPT -> "XX001";
            case FULL -> "53100";
            default -> "42000".equals(e.getSQLState()) ? "42601" : "22000";
        };
    }
}
