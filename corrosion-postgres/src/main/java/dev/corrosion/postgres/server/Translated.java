package dev.corrosion.postgres.server;

import dev.corrosion.postgres.sql.PgStatement;
import dev.corrosion.postgres.sql.SqlTranslator;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Text of a client with its translation, its JDBC statement and the columns of its last result. Not thread-safe. */
final class Translated implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Translated.class);

    private final String text;
    private final boolean locks;
    private final PgStatement statement;

    /** Translator, which is replaced with the schema. */
    private final SqlTranslator origin;

    private @Nullable ResultColumns columns;

    /** JDBC statement that nobody uses, and its connection. */
    private @Nullable PreparedStatement idle;

    private @Nullable Connection owner;

    Translated(String text, SqlTranslator origin) {
        this.text = text;
        this.locks = text.matches("(?is).*\\bfor\\s+(update|share|key|no)\\b.*");
        this.statement = origin.translate(text);
        this.origin = origin;
    }

    /** Returns the text of the client. */
    String text() {
        return text;
    }

    PgStatement statement() {
        return statement;
    }

    /** Returns the columns of the last result; null if there was none. They are valid as long as the schema is {@link #isOf} this one. */
    @Nullable
    ResultColumns columns() {
        return columns;
    }

    boolean isOf(SqlTranslator translator) {
        return origin.equals(translator);
    }

    /** Returns the columns of a result. Types that only values tell are missing. */
    ResultColumns columns(ResultSetMetaData found) throws SQLException {
        ResultColumns known = columns;
        if (known == null || !known.match(found)) {
            known = ResultColumns.of(found, statement.columns());
            columns = known;
        }
        return known;
    }

    void forgetColumns() {
        columns = null;
    }

    /** Returns a JDBC statement, which is to be given back. */
    PreparedStatement take(Connection connection) throws SQLException {
        PreparedStatement kept = idle;
        idle = null;
        if (kept != null && connection.equals(owner)) {
            return kept;
        }
        if (kept != null) {
            closeQuietly(kept);
        }
        return connection.prepareStatement(statement.sql());
    }

    /** Keeps a JDBC statement for the next execution. */
    void giveBack(Connection connection, PreparedStatement used) {
        if (idle == null) {
            idle = used;
            owner = connection;
        } else {
            closeQuietly(used);
        }
    }

    static void closeQuietly(AutoCloseable resource) {
        try {
            resource.close();
        } catch (Exception e) {
            log.debug("Failed to close a statement or result: {}", e.toString());
        }
    }

    @Override
    public void close() {
        PreparedStatement kept = idle;
        idle = null;
        if (kept != null) {
            closeQuietly(kept);
        }
    }

    boolean locks() {
        return locks;
    }

    boolean nowait() {
        return locks && text.matches("(?is).*\\bnowait\\b.*");
    }
}
