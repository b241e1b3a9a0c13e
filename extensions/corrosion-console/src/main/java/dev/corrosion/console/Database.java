package dev.corrosion.console;

import dev.corrosion.Corrosion;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.http.ApiException;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.sql.PlainSql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs the queries of the console, each with a time limit. */
final class Database {

    /** Maximum duration of a query in seconds. */
    static final int SECONDS = 5;

    private final DataSource source;

    Database(Corrosion corrosion) {
        source = NodeInternals.of(corrosion)
                .serverDataSource(DataSourceOptions.defaults().withWaitTimeout(Duration.ofSeconds(SECONDS)));
    }

    Connection connect() throws SQLException {
        return source.getConnection();
    }

    /**
     * Runs a query.
     *
     * @throws ApiException if it fails or takes too long
     */
    <T> List<T> query(String sql, PlainSql.Mapping<T> mapping, @Nullable Object... parameters) {
        try (Connection connection = connect()) {
            connection.setReadOnly(true);
            try (PreparedStatement statement = PlainSql.prepare(connection, sql)) {
                statement.setQueryTimeout(SECONDS);
                List<T> result = new ArrayList<>();
                try (ResultSet rows = PlainSql.bind(statement, parameters).executeQuery()) {
                    while (rows.next()) {
                        result.add(mapping.map(rows));
                    }
                }
                return result;
            }
        } catch (SQLTimeoutException e) {
            throw ApiException.badRequest("no result within " + SECONDS + " s: filter by the primary key or an indexed"
                    + " column, or run the query in the SQL view, which waits longer");
        } catch (SQLException e) {
            throw ApiException.badRequest(String.valueOf(e.getMessage()));
        }
    }
}
