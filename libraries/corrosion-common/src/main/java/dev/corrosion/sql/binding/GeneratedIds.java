package dev.corrosion.sql.binding;

import dev.corrosion.internal.BoundedMap;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Map;

/**
 * Cache of INSERT statements that {@link InsertStatement#withGeneratedIds} has completed. For the owner of the writer
 * connection.
 */
public final class GeneratedIds {

    private static final int CAPACITY = 256;

    private final Map<String, String> completed = BoundedMap.lru(CAPACITY);

    /**
     * Returns the statement, completed so that each new row without an id gets one if it is an INSERT.
     *
     * @param connection the writer connection
     * @param sql any statement
     */
    public String complete(Connection connection, String sql) throws SQLException {
        String start = sql.stripLeading();
        if (start.regionMatches(true, 0, "UPDATE", 0, 6) || start.regionMatches(true, 0, "DELETE", 0, 6)) {
            return sql; // frequent, and never completed: a long one would be parsed at each call
        }
        String known = completed.get(sql);
        if (known != null) {
            return known;
        }
        InsertStatement rows = InsertStatement.of(connection, sql);
        if (rows == null) {
            return sql;
        }
        String complete = rows.withGeneratedIds();
        completed.put(sql, complete);
        return complete;
    }
}
