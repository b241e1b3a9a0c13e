package dev.corrosion.jdbc;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.broadcast.BroadcastEvent.Received;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Node without peers, unless it is given seed nodes. */
final class TestNode implements AutoCloseable {

    static final String SCHEMA =
            "CREATE TABLE todo (id TEXT PRIMARY KEY, title TEXT NOT NULL DEFAULT '', rank INTEGER);"
                    + "CREATE TABLE numbered (id INTEGER PRIMARY KEY, title TEXT CHECK (title <> 'bad'));"
                    + "CREATE TABLE marker (id INTEGER PRIMARY KEY, n INTEGER);";

    static final DataSourceOptions PATIENT = DataSourceOptions.defaults();

    /** For data sources without a node. */
    static final RunningTransaction NEVER_RUNNING = new RunningTransaction() {
        @Override
        public WriteResult write(Connection connection, List<Statement> statements, boolean traced) {
            throw new AssertionError("no statement of the template is expected");
        }

        @Override
        public RepeatableFunctions functions() {
            return new RepeatableFunctions();
        }

        @Override
        public Draft draft(Connection connection, long maxBytes) {
            throw new AssertionError("no suspension is expected");
        }
    };

    static final PriorityChanges NO_PRIORITY = new PriorityChanges() {
        @Override
        public boolean isWaiting() {
            return false;
        }

        @Override
        public @Nullable Received received(Set<Object> tried) {
            return null;
        }
    };

    final Corrosion corrosion;

    private TestNode(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    static TestNode open(Path directory, String... bootstrap) {
        return withSchema(directory, SCHEMA, bootstrap);
    }

    static TestNode withSchema(Path directory, String schema, String... bootstrap) {
        return new TestNode(Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .host("127.0.0.1")
                .port(0)
                .syncInterval(Duration.ofMillis(500))
                .bootstrap(List.of(bootstrap))
                .schema(schema)
                .build()));
    }

    String address() {
        return "127.0.0.1:" + corrosion.status().address().getPort();
    }

    Connection connect() throws SQLException {
        return corrosion.dataSource().getConnection();
    }

    Connection connect(DataSourceOptions options) throws SQLException {
        return corrosion.dataSource(options).getConnection();
    }

    /** Opens a connection with a transaction. */
    Connection begin(DataSourceOptions options) throws SQLException {
        Connection connection = connect(options);
        connection.setAutoCommit(false);
        return connection;
    }

    Connection begin() throws SQLException {
        return begin(PATIENT);
    }

    static int execute(Connection connection, String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            return statement.executeUpdate(sql);
        }
    }

    static void add(Connection connection, String id) throws SQLException {
        execute(connection, "INSERT INTO todo (id, title) VALUES ('" + id + "', 'title of " + id + "')");
    }

    /** Returns the first column. */
    static List<String> query(Connection connection, String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery(sql)) {
            List<String> values = new ArrayList<>();
            while (rows.next()) {
                values.add(rows.getString(1));
            }
            return values;
        }
    }

    static List<String> ids(Connection connection) throws SQLException {
        return query(connection, "SELECT id FROM todo ORDER BY id");
    }

    /** Returns the committed rows, read without JDBC. */
    List<String> committed() {
        return corrosion.query(Statement.of("SELECT id FROM todo ORDER BY id")).stream()
                .map((Row row) -> String.valueOf(row.get(0)))
                .toList();
    }

    /** Returns the number of versions of this node, including the one that this call writes. */
    long versions() {
        return corrosion
                .write(Statement.of(
                        "INSERT INTO marker (id, n) VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET n = n + 1"))
                .version();
    }

    @Override
    public void close() {
        corrosion.close();
    }
}
