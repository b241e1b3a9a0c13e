package dev.corrosion.sql.binding;

import dev.corrosion.internal.BoundedMap;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Completes the INSERT statements of one connection for one version of the schema, and keeps the recent ones. Not thread-safe. */
public final class GeneratedIds {

    private static final int CAPACITY = 256;

    private final Connection connection;
    private final Map<String, String> completed = BoundedMap.lru(CAPACITY);
    private final Map<String, List<InsertStatement.Column>> tables = BoundedMap.lru(CAPACITY);

    public GeneratedIds(Connection connection) {
        this.connection = connection;
    }

    /**
     * Reads an INSERT or REPLACE statement.
     *
     * @return null if it is another statement, its syntax is wrong, or the table does not exist
     * @throws SQLException also if the statement is nested too deeply to be given the ids that its table may need
     */
    public @Nullable InsertStatement insert(String sql) throws SQLException {
        return InsertStatement.of(this, sql);
    }

    /** Returns any statement, completed so that each new row without an id gets one if it is an INSERT. */
    public String complete(String sql) throws SQLException {
        String start = sql.stripLeading();
        if (start.regionMatches(true, 0, "UPDATE", 0, 6) || start.regionMatches(true, 0, "DELETE", 0, 6)) {
            return sql; // frequent, and never completed: a long one would be parsed at each call
        }
        String known = completed.get(sql);
        InsertStatement rows = known == null ? insert(sql) : null;
        if (rows != null) {
            known = rows.withGeneratedIds();
            completed.put(sql, known);
        }
        return known == null ? sql : known;
    }

    List<InsertStatement.Column> columns(String table) throws SQLException {
        List<InsertStatement.Column> columns = tables.get(table);
        if (columns == null) {
            columns = InsertStatement.columns(connection, table);
            tables.put(table, columns);
        }
        return columns;
    }
}
