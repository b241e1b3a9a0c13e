package dev.corrosion.sql;

import java.sql.SQLException;
import java.util.Objects;
import java.util.regex.Pattern;

/** Reads the error messages of SQLite. */
public final class SqliteMessages {

    private static final int SQLITE_TOOBIG = 18;
    private static final String TOO_BIG = "string or blob too big";
    private static final String KEY_COLUMN = "the key column ";
    private static final String NOT_NULL = " must not be NULL";

    /** Either wording of SQLite, at the end of its message or of the driver's. */
    private static final Pattern RECURSION =
            Pattern.compile("(triggers nested too deep|too many levels of trigger recursion)(?=\\)?$)");

    private SqliteMessages() {}

    /** Returns the message of SQLite, which the driver puts in parentheses after its name of the error code. */
    public static String reason(SQLException e) {
        String message = Objects.requireNonNullElse(e.getMessage(), e.toString());
        int open = message.indexOf('(');
        return message.startsWith("[") && open > 0 && message.endsWith(")")
                ? message.substring(open + 1, message.length() - 1)
                : message;
    }

    /** Adds the remedy where a plain SQLite or another database would not fail. */
    public static String withRemedy(String message) {
        return RECURSION
                .matcher(MissingSql.withRemedy(message))
                .replaceFirst(
                        "$1: a trigger that writes its own table fires itself, since recursive_triggers is on."
                                + " Declare it AFTER UPDATE OF the columns that it does not set, or give it a WHEN that ends the recursion");
    }

    /** Like {@link #reason}, and names the limits if a value is too large. */
    public static String forClient(SQLException e) {
        String reason = reason(e);
        return reason.equals(TOO_BIG) || String.valueOf(e.getMessage()).endsWith("(" + TOO_BIG + ")")
                ? TOO_BIG
                        + ": a stored row may have 8 MiB, and the limit for a computed value grows with the heap (-Xmx)"
                : reason;
    }

    /** Returns whether a failure is caused by a value or a row that is too large. */
    public static boolean isTooBig(Throwable failure) {
        return failure.getCause() instanceof SQLException sql && (sql.getErrorCode() & 0xff) == SQLITE_TOOBIG;
    }

    /** Returns the message with which the triggers of a replicated table refuse NULL in its key. */
    public static String nullKey(String column, String table) {
        return KEY_COLUMN + column + " of the replicated table " + table + NOT_NULL;
    }

    /** Returns what the error of a transaction has before SQLite's message, to name the statement that failed. */
    public static String statementPrefix(int index, int statements) {
        return statements == 1 ? "" : "statement " + (index + 1) + " of " + statements + ": ";
    }

    /** Recognizes {@link #nullKey} by its text, since SQLite has one code for all errors of triggers. */
    public static boolean isNullKey(String reason) {
        return reason.startsWith(KEY_COLUMN) && reason.endsWith(NOT_NULL);
    }
}
