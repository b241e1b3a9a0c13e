package dev.corrosion.jdbc;

import dev.corrosion.jdbc.BorrowedConnection.DriverSql;
import dev.corrosion.sql.GeneratedIds;
import dev.corrosion.sql.PlainSql;
import dev.corrosion.store.sqlite.IdleStatements;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/**
 * Idle prepared statements of the writer connection, kept because preparing one for a replicated table, with its
 * triggers, takes longer than running it. For the borrower of the writer.
 */
final class WriterStatementCache {

    private static final int CAPACITY = 128;

    private final GeneratedIds ids = new GeneratedIds();
    private IdleStatements idle = new IdleStatements(CAPACITY);
    private @Nullable Connection connection;

    /** Returns a statement for this SQL, for exclusive use. */
    PreparedStatement take(Connection writer, DriverSql sql) throws SQLException {
        if (!writer.equals(connection)) {
            idle = new IdleStatements(CAPACITY);
            connection = writer;
        }
        PreparedStatement known = idle.take(sql.text(), sql.traced());
        return known != null ? known : PlainSql.prepare(writer, complete(writer, sql.text()), sql.traced());
    }

    /** Returns the text that {@link #take} prepares. */
    String complete(Connection writer, String sql) throws SQLException {
        return ids.complete(writer, sql);
    }

    /** Returns a statement that has succeeded to the cache. */
    void put(DriverSql sql, PreparedStatement statement) throws SQLException {
        idle.put(sql.text(), sql.traced(), statement);
    }
}
