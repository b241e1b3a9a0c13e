package dev.corrosion.store.sqlite;

import dev.corrosion.sql.PlainSql;
import dev.corrosion.sql.Untraced;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;
import org.sqlite.SQLiteConnection;
import org.sqlite.jdbc4.JDBC4Connection;
import org.sqlite.jdbc4.JDBC4PreparedStatement;
import org.sqlite.jdbc4.JDBC4Statement;

/**
 * The driver's connection, with statements that tracing agents do not record. An agent learns the SQL of a prepared statement from
 * {@code Connection.prepareStatement}, and ignores a statement that was made in another way.
 */
final class DriverConnection extends JDBC4Connection implements Untraced.Preparer {

    private static final String PREFIX = "jdbc:sqlite:";

    /** False while the constructor of the driver applies the settings. */
    private final boolean configured;

    DriverConnection(String database, Properties settings) throws SQLException {
        super(PREFIX + database, database, settings);
        configured = true;
    }

    @Override
    public PreparedStatement untracedStatement(String sql) throws SQLException {
        checkOpen();
        return new JDBC4PreparedStatement(this, sql);
    }

    @Override
    public Statement createStatement(int type, int concurrency, int holdability) throws SQLException {
        return configured ? super.createStatement(type, concurrency, holdability) : new Settings(this);
    }

    /** Runs the PRAGMAs with which the driver opens a connection. Agents record a plain statement unless it wraps another. */
    private static final class Settings extends JDBC4Statement {

        Settings(SQLiteConnection connection) {
            super(connection);
        }

        @Override
        public boolean execute(String sql) throws SQLException {
            PlainSql.execute(conn, sql);
            return false;
        }

        @Override
        public <T> T unwrap(Class<T> type) {
            return type.cast(new JDBC4Statement(conn));
        }
    }
}
