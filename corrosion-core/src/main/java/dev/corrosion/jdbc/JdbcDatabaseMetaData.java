package dev.corrosion.jdbc;

import dev.corrosion.jdbc.BorrowedConnection.DriverSql;
import dev.corrosion.sql.PlainSql;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.jspecify.annotations.Nullable;

/**
 * Database metadata, always read by a reader: tables do not change within a transaction, and a query for their names
 * must not wait for the writer.
 */
final class JdbcDatabaseMetaData extends ProxyHandler {

    private final JdbcConnection connection;

    private JdbcDatabaseMetaData(JdbcConnection connection) {
        super(connection.lock());
        this.connection = connection;
    }

    static DatabaseMetaData of(JdbcConnection connection) {
        return Proxies.of(DatabaseMetaData.class, new JdbcDatabaseMetaData(connection));
    }

    @Override
    @Nullable Object call(Object self, Method method, @Nullable Object[] args) throws Throwable {
        return switch (method.getName()) {
            case "getConnection" -> connection.proxy();
            case "getDriverName" -> DataSources.DRIVER_NAME;
            case "getDefaultTransactionIsolation" -> Connection.TRANSACTION_SERIALIZABLE;
            case "supportsTransactionIsolationLevel" -> JdbcConnection.supportsIsolation(args[0]);
            case "supportsGetGeneratedKeys", "supportsSavepoints", "supportsBatchUpdates" -> true;
            case "supportsDataDefinitionAndDataManipulationTransactions", "supportsDataManipulationTransactionsOnly" ->
                method.getName().endsWith("Only");
            default -> method.isDefault() ? unhandled(self, method, args) : query(method, args);
        };
    }

    private @Nullable Object query(Method method, @Nullable Object[] args) throws SQLException {
        BorrowedConnection borrowed = connection.borrowReader();
        boolean keep = false;
        try {
            MetadataQuery query = MetadataQuery.of(method.getName(), args);
            Object answer = borrowed.use(driver -> {
                if (query != null) {
                    PreparedStatement statement = borrowed.prepare(driver, new DriverSql(query.sql(), false));
                    return PlainSql.bind(statement, query.parameters().toArray())
                            .executeQuery();
                }
                Object result = Proxies.invoke(driver.getMetaData(), method, args);
                if (result instanceof ResultSet rows && rows.getStatement() != null) {
                    borrowed.track(rows.getStatement());
                }
                return result;
            });
            if (answer instanceof ResultSet rows) {
                keep = true;
                return new JdbcResultSet(connection.lock(), borrowed, rows, new Owner(borrowed)).proxy();
            }
            return answer;
        } finally {
            if (!keep) {
                connection.failed(borrowed);
            }
        }
    }

    private final class Owner implements JdbcResultSet.Owner {

        private final BorrowedConnection borrowed;

        Owner(BorrowedConnection borrowed) {
            this.borrowed = borrowed;
        }

        @Override
        public boolean next(ResultSet rows) throws SQLException {
            return Boolean.TRUE.equals(borrowed.use(driver -> rows.next()));
        }

        @Override
        public void done(boolean closed) throws SQLException {
            if (closed) {
                connection.done(borrowed);
            }
        }

        @Override
        public @Nullable Statement statement() {
            return null;
        }
    }
}
