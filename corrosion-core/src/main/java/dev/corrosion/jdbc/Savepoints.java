package dev.corrosion.jdbc;

import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Runs several statements within a transaction as one. */
final class Savepoints {

    private static final String NAME = "corrosion_call";

    private Savepoints() {}

    /** Runs work, and undoes it if it fails. */
    static <T> @Nullable T atomically(Connection connection, BorrowedConnection.Work<T> work) throws SQLException {
        PlainSql.execute(connection, "SAVEPOINT " + NAME);
        try {
            T result = work.run(connection);
            PlainSql.execute(connection, "RELEASE " + NAME);
            return result;
        } catch (SQLException | RuntimeException | Error e) {
            try {
                PlainSql.execute(connection, "ROLLBACK TO " + NAME);
                PlainSql.execute(connection, "RELEASE " + NAME);
            } catch (SQLException gone) {
                // SQLite has rolled back the whole transaction. The borrowed writer notices that by a SQLException.
                throw e.getCause() instanceof SQLException cause ? cause : gone;
            }
            throw e;
        }
    }

    /** Runs work, and undoes it in any case. */
    static <T> @Nullable T withoutEffect(Connection connection, BorrowedConnection.Work<T> work) throws SQLException {
        return atomically(connection, driver -> {
            T result = work.run(driver);
            PlainSql.execute(driver, "ROLLBACK TO " + NAME);
            return result;
        });
    }
}
