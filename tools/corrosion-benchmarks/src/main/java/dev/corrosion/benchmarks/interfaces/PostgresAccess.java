package dev.corrosion.benchmarks.interfaces;

import dev.corrosion.benchmarks.support.BenchmarkException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.postgresql.PGConnection;

/** PostgreSQL's JDBC driver. LISTEN reports only changes, so the first result of a live query takes a SELECT too. */
final class PostgresAccess extends JdbcAccess {

    private static final int PATIENCE_MILLIS = 120_000;

    PostgresAccess(Connection connection) {
        super(connection);
    }

    @Override
    public int firstResult(long shelf, long unused) throws SQLException {
        execute("LISTEN \"" + Access.shelf(shelf, unused) + "\"");
        int rows = query(SHELF, shelf, unused);
        execute("UNLISTEN *");
        return rows;
    }

    @Override
    public Watch watch(long shelf) throws SQLException {
        execute("LISTEN \"" + Access.shelf(shelf, -1) + "\"");
        PGConnection listening = connection.unwrap(PGConnection.class);
        return new Watch() {
            @Override
            public void awaitChange() throws SQLException {
                if (listening.getNotifications(PATIENCE_MILLIS).length != 1) {
                    throw new BenchmarkException("LISTEN has not sent one notification for one write");
                }
            }

            @Override
            public void stop() throws SQLException {
                execute("UNLISTEN *");
            }
        };
    }

    private void execute(String sql) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }
}
