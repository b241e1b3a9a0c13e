package dev.corrosion.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.postgres.catalog.Catalog.SessionInfo;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CatalogConnectionTest {

    private static final String COUNT = "SELECT count(*) FROM pg_tables WHERE schemaname = ?1";

    private NodeDatabase node;

    @BeforeEach
    void create(@TempDir Path directory) throws SQLException {
        node = new NodeDatabase(directory, "CREATE TABLE first (id INTEGER PRIMARY KEY)");
    }

    @AfterEach
    void close() {
        node.close();
    }

    @Test
    void statementsSeeTheSchemaOfTheirExecution() throws SQLException {
        try (Connection session = node.catalog.connect(NodeDatabase.SESSION, new HashMap<>());
                PreparedStatement statement = session.prepareStatement(COUNT)) {
            statement.setObject(1, "public");
            assertThat(number(statement)).isEqualTo(1);
            node.execute("CREATE TABLE second (id INTEGER PRIMARY KEY)");
            assertThat(number(statement)).isEqualTo(2);
        }
    }

    private static int number(PreparedStatement statement) throws SQLException {
        try (ResultSet row = statement.executeQuery()) {
            assertThat(row.next()).isTrue();
            return row.getInt(1);
        }
    }

    @Test
    void anOpenResultOutlivesTheSchema() throws SQLException {
        try (Connection session = node.catalog.connect(NodeDatabase.SESSION, new HashMap<>());
                PreparedStatement names = session.prepareStatement("SELECT typname FROM pg_type ORDER BY oid");
                ResultSet rows = names.executeQuery()) {
            assertThat(rows.next()).isTrue();
            node.execute("CREATE TABLE second (id INTEGER PRIMARY KEY)");
            assertThat(node.rows("SELECT count(*) FROM pg_tables WHERE schemaname = 'public'"))
                    .containsExactly("2");
            assertThat(rows.getString(1)).isEqualTo("bool");
            assertThat(rows.next()).isTrue();
            assertThat(rows.getString(1)).isEqualTo("bytea");
        }
    }

    @Test
    void closingAnOldResultKeepsTheNextOneOpen() throws SQLException {
        try (Connection session = node.catalog.connect(NodeDatabase.SESSION, new HashMap<>());
                PreparedStatement statement = session.prepareStatement("SELECT typname FROM pg_type ORDER BY oid")) {
            ResultSet first = statement.executeQuery();
            ResultSet second = statement.executeQuery();
            first.close();
            assertThat(second.next()).isTrue();
            assertThat(second.getString(1)).isEqualTo("bool");
        }
    }

    @Test
    void cancelsAQuery() throws Exception {
        try (Connection session = node.catalog.connect(NodeDatabase.SESSION, new HashMap<>());
                PreparedStatement statement = session.prepareStatement(
                        "SELECT count(*) FROM pg_attribute a, pg_attribute b, pg_attribute c, pg_attribute d")) {
            CompletableFuture<Void> running = CompletableFuture.runAsync(() -> {
                try {
                    statement.executeQuery().close();
                } catch (SQLException e) {
                    throw new CompletionException(e);
                }
            });
            while (!running.isDone()) {
                statement.cancel(); // again if it had not begun
                Thread.onSpinWait();
            }
            assertThatThrownBy(running::join).hasMessageContaining("interrupt");
        }
    }

    @Test
    void showsNamesOfFunctions() throws SQLException {
        assertThat(node.rows("SELECT typinput, typreceive, typmodin FROM pg_type WHERE typname = '_int4'"))
                .containsExactly("array_in|array_recv|-");
    }

    @Test
    void sessionsHaveTheirOwnSettings() throws SQLException {
        Map<String, String> settings = new HashMap<>(Map.of("application_name", "test"));
        try (Connection session = node.catalog.connect(new SessionInfo("bob", "node", 1), settings);
                PreparedStatement statement =
                        session.prepareStatement("SELECT current_user() || current_setting('application_name')");
                ResultSet row = statement.executeQuery()) {
            assertThat(row.getString(1)).isEqualTo("bobtest");
            assertThat(node.rows("SELECT current_user() || current_setting('application_name')"))
                    .containsExactly("alice");
        }
        try (Connection session = node.catalog.connect(NodeDatabase.SESSION, settings);
                PreparedStatement statement = session.prepareStatement("SELECT set_config('search_path', 'x', 0)")) {
            statement.executeQuery().close();
            assertThat(settings).containsEntry("search_path", "x");
        }
    }

    @Test
    void aClosedConnectionRefusesStatements() throws SQLException {
        Connection session = node.catalog.connect(NodeDatabase.SESSION, new HashMap<>());
        PreparedStatement statement = session.prepareStatement(COUNT);
        session.close();
        assertThatThrownBy(statement::executeQuery).hasMessageContaining("closed");
    }
}
