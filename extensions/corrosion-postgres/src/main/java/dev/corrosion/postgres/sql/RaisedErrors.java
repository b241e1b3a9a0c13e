package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgException;
import dev.corrosion.sql.SqlNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Errors that a translated statement raises while it runs. SQLite has no function for that outside of triggers, but it reports an invalid
 * JSON path with its text, which has the SQLSTATE and the message here.
 */
public final class RaisedErrors {

    private static final String PREFIX = "pg:";
    private static final Pattern RAISED =
            Pattern.compile("(?:JSON path|raised)[^']*'" + PREFIX + "([0-9A-Z]{5}):(.*)'", Pattern.DOTALL);

    private RaisedErrors() {}

    /** Returns an expression that fails. */
    static String raise(String sqlState, String message) {
        return "json_extract('null'," + SqlNames.literal(PREFIX + sqlState + ':' + message) + ')';
    }

    /** Returns the message with which a function in Java fails. */
    static String message(String sqlState, RuntimeException cause) {
        return "raised " + SqlNames.literal(PREFIX + sqlState + ':' + cause.getMessage());
    }

    /**
     * Returns the error that a message of SQLite contains.
     *
     * @return null if the statement did not raise it
     */
    public static @Nullable PgException find(@Nullable String message) {
        if (message == null || !message.contains(PREFIX)) {
            return null;
        }
        Matcher found = RAISED.matcher(message);
        return found.find() ? new PgException(found.group(1), found.group(2).replace("''", "'")) : null;
    }
}
