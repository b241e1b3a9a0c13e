package dev.corrosion.postgres.catalog;

import dev.corrosion.postgres.catalog.Catalog.SessionInfo;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.sqlite.SQLiteDataSource;

/** A SQLite database as that of a node, with its catalogue. */
final class NodeDatabase implements AutoCloseable {

    static final SessionInfo SESSION = new SessionInfo("alice", "node", 42);

    private final SQLiteDataSource node = new SQLiteDataSource();
    final Catalog catalog = new Catalog(node);

    NodeDatabase(Path directory, String... schema) throws SQLException {
        node.setUrl("jdbc:sqlite:" + directory.resolve("node.db"));
        execute(schema);
    }

    void execute(String... statements) throws SQLException {
        try (Connection connection = node.getConnection();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the rows of a query on the catalogue with their values separated by a vertical bar; null is "-". */
    List<String> rows(String sql) throws SQLException {
        try (Connection connection = catalog.connect(SESSION, new HashMap<>());
                PreparedStatement statement = connection.prepareStatement(sql);
                ResultSet rows = statement.executeQuery()) {
            List<String> result = new ArrayList<>();
            while (rows.next()) {
                List<String> values = new ArrayList<>();
                for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
                    Object value = rows.getObject(i);
                    values.add(value == null ? "-" : value.toString());
                }
                result.add(String.join("|", values));
            }
            return result;
        }
    }

    @Override
    public void close() {
        catalog.close();
    }
}
