package dev.corrosion.jdbc;

import dev.corrosion.DataSourceOptions;
import java.io.PrintWriter;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.util.logging.Logger;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * {@link DataSource} of the node's database. A connection uses no resources until its first statement, so no connection
 * pool is needed.
 */
final class CorrosionDataSource implements DataSource {

    private final DataSources node;
    private final ReaderShare share = new ReaderShare();
    private final DataSourceOptions options;

    CorrosionDataSource(DataSources node, DataSourceOptions options) {
        this.node = node;
        this.options = options;
    }

    boolean belongsTo(DataSources sources) {
        return node == sources;
    }

    @Override
    public Connection getConnection() throws SQLException {
        return JdbcConnection.open(node, share, options);
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        throw new SQLFeatureNotSupportedException(
                "the database is local to this process and has no users: call getConnection() without a user name",
                "0A000");
    }

    @Override
    public @Nullable PrintWriter getLogWriter() {
        return null;
    }

    @Override
    public void setLogWriter(@Nullable PrintWriter out) throws SQLException {
        throw unsupported("setLogWriter");
    }

    /** Returns the timeout in seconds, as JDBC defines it. */
    @Override
    public int getLoginTimeout() {
        return Math.toIntExact(Math.min(options.waitTimeout().toSeconds(), Integer.MAX_VALUE));
    }

    @Override
    public void setLoginTimeout(int seconds) throws SQLException {
        throw unsupported("setLoginTimeout; set DataSourceOptions.waitTimeout");
    }

    @Override
    public Logger getParentLogger() throws SQLFeatureNotSupportedException {
        throw unsupported("getParentLogger");
    }

    @Override
    public <T> T unwrap(Class<T> type) throws SQLException {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new SQLException("cannot unwrap the DataSource to " + type.getName());
    }

    @Override
    public boolean isWrapperFor(Class<?> type) {
        return type.isInstance(this);
    }

    private static SQLFeatureNotSupportedException unsupported(String what) {
        return new SQLFeatureNotSupportedException("not supported: " + what, "0A000");
    }

    @Override
    public String toString() {
        return "CorrosionDataSource[" + options + "]";
    }
}
