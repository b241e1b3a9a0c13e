package dev.corrosion.postgres.server;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.access.RefusedException;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.postgres.protocol.FatalException;
import dev.corrosion.postgres.protocol.MessageWriter;
import dev.corrosion.postgres.type.PgBuffer;
import dev.corrosion.postgres.type.PgException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a client is told about an error.
 *
 * @param severity ERROR, or FATAL if the connection ends
 * @param position place in the statement, counted from 1; 0 if it is unknown
 */
record ErrorResponse(String severity, String sqlState, String message, int position) {

    private static final Logger log = LoggerFactory.getLogger(ErrorResponse.class);

    /** Name or word that a message is about, such as in {@code column "x" does not exist}. */
    private static final Pattern SUBJECT = Pattern.compile("\"([^\"]+)\"");

    /** Message for a prepared statement whose columns have changed. Drivers then prepare it again, if PostgreSQL's routine is named. */
    static final String CHANGED_COLUMNS = "the columns of the prepared statement have changed: prepare it again";

    /** @param statement text of the client, in which the position is looked up */
    static ErrorResponse of(Throwable e, String statement) {
        if (e instanceof PgException known) {
            return new ErrorResponse("ERROR", known.sqlState(), text(e), position(text(e), statement));
        }
        if (e instanceof SQLException sql) {
            return SqlFailures.of(sql);
        }
        if (e instanceof FatalException fatal) {
            return fatal(fatal.sqlState(), text(e));
        }
        if (e instanceof RefusedException refused) {
            return error(refused.reason() == RefusedException.Reason.FORBIDDEN ? "42501" : "42601", text(e));
        }
        if (e instanceof HeapFullException) {
            return error("53200", text(e));
        }
        if (e instanceof CorrosionException) {
            return error("0A000", text(e));
        }
        if (e instanceof StackOverflowError) {
            return error("54001", "the statement is nested too deeply");
        }
        if (e instanceof OutOfMemoryError) {
            return fatal("53200", "out of memory");
        }
        log.error("Failed to handle a message of a PostgreSQL client", e);
        return error("XX000", "internal error; see the log of the server");
    }

    /** Returns the place of what a message is about, if the statement has it only once. */
    private static int position(String message, String statement) {
        Matcher subject = SUBJECT.matcher(message);
        if (!subject.find()) {
            return 0;
        }
        Matcher found = Pattern.compile("(?i)(?<!\\w)" + Pattern.quote(subject.group(1)) + "(?!\\w)")
                .matcher(statement);
        int start = found.find() ? found.start() : -1;
        return start < 0 || found.find() ? 0 : statement.codePointCount(0, start) + 1;
    }

    static ErrorResponse error(String sqlState, String message) {
        return new ErrorResponse("ERROR", sqlState, message, 0);
    }

    static ErrorResponse fatal(String sqlState, String message) {
        return new ErrorResponse("FATAL", sqlState, message, 0);
    }

    boolean isFatal() {
        return severity.equals("FATAL");
    }

    private static String text(Throwable e) {
        return String.valueOf(e.getMessage());
    }

    /** Writes the message ErrorResponse. */
    void write(MessageWriter out) throws IOException {
        PgBuffer body = out.begin('E');
        field(body, 'S', severity);
        field(body, 'V', severity);
        field(body, 'C', sqlState);
        field(body, 'M', message);
        if (position > 0) {
            field(body, 'P', Integer.toString(position));
        }
        if (message.equals(CHANGED_COLUMNS)) {
            field(body, 'R', "RevalidateCachedQuery");
        }
        body.writeByte(0);
        out.end();
    }

    private static void field(PgBuffer body, char type, String value) {
        MessageWriter.string(body.writeByte(type), value);
    }
}
