package dev.corrosion.postgres.server;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.internal.access.AccessToken;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Properties;

/** Node with a server for clients of PostgreSQL. */
final class TestNode implements AutoCloseable {

    static final String SCHEMA = """
            CREATE TABLE todo (id INTEGER NOT NULL PRIMARY KEY, title TEXT NOT NULL DEFAULT '', weight REAL, data BLOB, done BOOLEAN);
            CREATE TABLE secret (id INTEGER NOT NULL PRIMARY KEY, word TEXT NOT NULL DEFAULT '');
            """;

    final Corrosion corrosion;
    final PostgresServer server;

    private TestNode(Path directory, PostgresOptions options) {
        this(directory, options, SCHEMA);
    }

    TestNode(Path directory, PostgresOptions options, String schema) {
        corrosion = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("node.db"))
                .schema(schema)
                .port(0)
                .build());
        server = PostgresServer.start(corrosion, options);
    }

    static TestNode start(Path directory) {
        return new TestNode(directory, PostgresOptions.local(0));
    }

    static TestNode start(Path directory, List<AccessToken> tokens) {
        return new TestNode(
                directory, new PostgresOptions("127.0.0.1", 0, null, false, PostgresLimits.DEFAULT, tokens));
    }

    static TestNode start(Path directory, PostgresLimits limits) {
        return new TestNode(directory, new PostgresOptions("127.0.0.1", 0, null, false, limits, List.of()));
    }

    static PostgresLimits limits(int connections, Duration startupTimeout) {
        PostgresLimits usual = PostgresLimits.DEFAULT;
        return new PostgresLimits(
                connections, 64 << 10, 5, startupTimeout, usual.statementTimeout(), Duration.ofMillis(500));
    }

    int port() {
        return server.address().getPort();
    }

    String url() {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/node";
    }

    /** Connects with the PostgreSQL JDBC driver. */
    Connection connect(String... settings) throws SQLException {
        Properties properties = new Properties();
        properties.setProperty("user", "test");
        properties.setProperty("socketTimeout", "120");
        for (int i = 0; i < settings.length; i += 2) {
            properties.setProperty(settings[i], settings[i + 1]);
        }
        return DriverManager.getConnection(url(), properties);
    }

    /** Runs statements, and returns the first value of the last result, or the SQLSTATE of the error. */
    static String answer(Connection connection, String sql) {
        try (Statement statement = connection.createStatement()) {
            String value = "";
            for (boolean rows = statement.execute(sql);
                    rows || statement.getUpdateCount() >= 0;
                    rows = statement.getMoreResults()) {
                if (rows && statement.getResultSet().next()) {
                    value = statement.getResultSet().getString(1);
                }
            }
            return value;
        } catch (SQLException e) {
            return e.getSQLState();
        }
    }

    @Override
    public void close() {
        server.close();
        corrosion.close();
    }
}
