package dev.corrosion.postgres.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.Statement;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;
import org.postgresql.PGNotification;

/** Tests LISTEN on a query with PostgreSQL's JDBC driver. */
@NullUnmarked
class ListenTests {

    private static final String QUERY = "SELECT id, title FROM todo WHERE id < 100";

    @TempDir
    static Path directory;

    private static TestNode node;

    @BeforeAll
    static void start() {
        node = TestNode.start(directory);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void clear() {
        node.corrosion.write(Statement.of("DELETE FROM todo"));
    }

    private static void execute(Connection connection, String sql) throws SQLException {
        try (java.sql.Statement statement = connection.createStatement()) {
            statement.execute(sql);
        }
    }

    /** Waits for notifications on an idle connection. */
    private static List<String> receive(Connection connection, int count) throws SQLException {
        List<String> payloads = new ArrayList<>();
        while (payloads.size() < count) {
            PGNotification[] received = connection.unwrap(PGConnection.class).getNotifications(10_000);
            assertThat(received)
                    .as("%s of %s notifications", payloads.size(), count)
                    .isNotEmpty();
            for (PGNotification notification : received) {
                assertThat(notification.getName()).startsWith("SELECT ");
                payloads.add(notification.getParameter());
            }
        }
        return payloads;
    }

    @Test
    void sendsChangesOfQuery() throws SQLException {
        node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (1, 'before')"));
        try (Connection connection = node.connect()) {
            execute(connection, "LISTEN \"" + QUERY + '"');
            node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (2, 'bread')"));
            node.corrosion.write(Statement.of("INSERT INTO todo (id, title) VALUES (200, 'other')"));
            assertThat(receive(connection, 1)).containsExactly("{\"change\":[\"insert\",2,[2,\"bread\"],1]}");

            node.corrosion.write(Statement.of("DELETE FROM todo WHERE id = 2"));
            assertThat(receive(connection, 1)).containsExactly("{\"change\":[\"delete\",2,[2,\"bread\"],2]}");

            execute(connection, "UNLISTEN *");
            node.corrosion.write(Statement.of("DELETE FROM todo WHERE id = 1"));
            assertThat(connection.unwrap(PGConnection.class).getNotifications(200))
                    .isNullOrEmpty();
        }
    }

    @Test
    void sendsManyChangesWhileStatementsRun() throws SQLException {
        try (Connection connection = node.connect()) {
            String query = "SELECT title FROM todo WHERE id = 50";
            execute(connection, "LISTEN \"" + query + '"');
            for (int i = 0; i < 300; i++) {
                node.corrosion.write(Statement.of("INSERT OR REPLACE INTO todo (id, title) VALUES (50, ?)", "v" + i));
                if (i % 100 == 0) {
                    execute(connection, "SELECT count(*) FROM todo");
                }
            }

            String last; // the node may combine changes that follow each other
            do {
                List<String> received = receive(connection, 1);
                last = received.get(received.size() - 1);
            } while (!last.contains("\"v299\""));
            assertThat(last).startsWith("{\"change\":[\"update\",1,[\"v299\"],");
        }
    }

    @Test
    void refusesMereNameAndInvalidQuery() throws SQLException {
        try (Connection connection = node.connect()) {
            assertThatThrownBy(() -> execute(connection, "LISTEN jobs"))
                    .hasMessageContaining("LISTEN needs a query as channel");
            assertThatThrownBy(() -> execute(connection, "LISTEN \"SELECT * FROM nowhere\""))
                    .hasMessageContaining("nowhere");
            assertThat(connection.isValid(5)).isTrue();
        }
    }
}
