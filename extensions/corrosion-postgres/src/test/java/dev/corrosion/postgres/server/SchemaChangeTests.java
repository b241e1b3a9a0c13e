package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.CorrosionOptions.SchemaSource;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests sessions during which the schema of the node changes. */
@NullUnmarked
class SchemaChangeTests {

    private static final String ADDED = "CREATE TABLE added (id INTEGER NOT NULL PRIMARY KEY, note DATE);";

    @TempDir
    Path directory;

    private static int columns(Connection connection) throws SQLException {
        try (Statement statement = connection.createStatement();
                ResultSet rows = statement.executeQuery("SELECT * FROM secret")) {
            return rows.getMetaData().getColumnCount();
        }
    }

    @Test
    void openSessionSeesNewTablesAndColumns() throws SQLException {
        try (TestNode node = TestNode.start(directory);
                Connection connection = node.connect("prepareThreshold", "1");
                PreparedStatement prepared = connection.prepareStatement("SELECT * FROM secret")) {
            prepared.executeQuery().close();
            assertThat(columns(connection)).isEqualTo(2);

            String schema = TestNode.SCHEMA.replace(
                    "word TEXT NOT NULL DEFAULT ''", "word TEXT NOT NULL DEFAULT '', hint TEXT");
            node.corrosion.migrate(List.of(new SchemaSource("schema", schema + ADDED)), false);

            await().until(() -> columns(connection) == 3);
            try (Statement statement = connection.createStatement();
                    ResultSet rows = statement.executeQuery("SELECT note FROM added")) {
                assertThat(rows.getMetaData().getColumnTypeName(1)).isEqualTo("date");
            }
            try (ResultSet rows = prepared.executeQuery()) { // prepared again by the driver

                assertThat(rows.getMetaData().getColumnCount()).isEqualTo(3);
            }
        }
    }
}
