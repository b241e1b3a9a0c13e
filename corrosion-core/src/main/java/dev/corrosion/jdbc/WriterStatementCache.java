package dev.corrosion.jdbc;

import dev.corrosion.jdbc.BorrowedConnection.DriverSql;
import dev.corrosion.sql.GeneratedIds;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Idle prepared statements of the writer connection, kept because preparing one for a replicated table, with its
 * triggers, takes longer than running it. For the borrower of the writer.
 */
final class WriterStatementCache {

    /** Maximum number of statements; the least recently used one is closed first. */
    private static final int CAPACITY = 128;

    private final GeneratedIds ids = new GeneratedIds();
    private final Map<DriverSql, PreparedStatement> idle = new LinkedHashMap<>();
    private @Nullable Connection connection;

    /** Returns a statement for this SQL, for exclusive use. */
    PreparedStatement take(Connection writer, DriverSql sql) throws SQLException {
        if (!writer.equals(connection)) {
            idle.clear();
            connection = writer;
        }
        PreparedStatement known = idle.remove(sql);
        return known != null ? known : PlainSql.prepare(writer, complete(writer, sql.text()), sql.traced());
    }

    /** Returns the text that {@link #take} prepares. */
    String complete(Connection writer, String sql) throws SQLException {
        return ids.complete(writer, sql);
    }

    /** Returns a statement that has succeeded and has no open result to the cache. */
    void put(DriverSql sql, PreparedStatement statement) throws SQLException {
        statement.clearParameters();
        statement.setLargeMaxRows(0);
        PreparedStatement twin = idle.put(sql, statement);
        if (twin != null) {
            twin.close();
        }
        if (idle.size() > CAPACITY) {
            Iterator<PreparedStatement> eldest = idle.values().iterator();
            eldest.next().close();
            eldest.remove();
        }
    }
}
