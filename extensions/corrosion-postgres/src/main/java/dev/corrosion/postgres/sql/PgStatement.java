package dev.corrosion.postgres.sql;

import dev.corrosion.postgres.type.PgType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One statement of a client, translated for SQLite.
 *
 * @param kind what to do with it
 * @param sql text for SQLite, with the parameters ?1, ?2 and so on; for kinds without SQL, their argument: name of a savepoint,
 *     channel, setting
 * @param value second argument, as of SET; otherwise null
 * @param parameters types of the parameters as far as casts or columns tell, otherwise null
 * @param columns types of the result columns as far as the text tells, otherwise null; empty if it tells nothing at all
 * @param tag begin of the command tag that the client receives, such as SELECT, INSERT 0 or BEGIN
 * @param copy format of the rows of COPY; null for other kinds
 * @param local whether SET lasts until the end of the transaction only
 */
public record PgStatement(
        Kind kind,
        String sql,
        @Nullable String value,
        List<@Nullable PgType> parameters,
        List<@Nullable PgType> columns,
        String tag,
        @Nullable CopyOptions copy,
        boolean local) {

    public PgStatement(
            Kind kind,
            String sql,
            @Nullable String value,
            List<@Nullable PgType> parameters,
            List<@Nullable PgType> columns,
            String tag) {
        this(kind, sql, value, parameters, columns, tag, null, false);
    }

    /** What a statement does. */
    public enum Kind {
        /** Reads tables of the node. */
        QUERY,
        /** Reads {@code pg_catalog}, {@code information_schema} or functions about the session: runs on the catalogue's connection. */
        CATALOG_QUERY,
        /** Changes rows; may return rows, with RETURNING. */
        WRITE,
        /** The value is the isolation level in lower case, if there is one; the argument is {@code read write} if that was said. */
        BEGIN,
        /** As BEGIN, for a transaction that only reads. */
        BEGIN_READ_ONLY,
        COMMIT,
        ROLLBACK,
        SAVEPOINT,
        RELEASE,
        ROLLBACK_TO,
        /** Setting and its value; the value is null for DEFAULT. Two modes of a transaction have a comma in both. */
        SET,
        /** Setting, or {@code all}. */
        SHOW,
        /** Setting, or {@code all}. */
        RESET,
        /** Channel: a query whose changes are wanted. The value is that query for SQLite; null if the channel is a name. */
        LISTEN,
        /** Channel, or a star for all. */
        UNLISTEN,
        /** {@code COPY ... TO STDOUT}: the SQL is a query. */
        COPY_OUT,
        /** {@code COPY ... FROM STDIN}: the SQL is an INSERT with one parameter for each column. */
        COPY_IN,
        DISCARD,
        /** Name of a prepared statement; empty for all. */
        DEALLOCATE,
        /** Only whitespace and comments. */
        EMPTY
    }
}
