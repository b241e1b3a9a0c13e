package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.build.BusyWriter;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes of tables that a library has declared with priority get the writer before others. */
class PriorityTest {

    private static final String SCHEMA = TestNode.SCHEMA + """

            -- corrosion:priority services
            CREATE TABLE services (id INTEGER PRIMARY KEY);
            CREATE TABLE checks (id INTEGER PRIMARY KEY);
            """;
    private static final DataSourceOptions ENDLESS = TestNode.PATIENT.withIdleTimeout(Duration.ofDays(1));

    @ParameterizedTest
    @CsvSource({"services, 1", "checks, 2"})
    void passesWaitingTransactionsOnlyWithPriority(String table, String before, @TempDir Path directory)
            throws Exception {
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection holder = node.begin(ENDLESS)) {
            BusyWriter.occupy(holder);
            TestNode.add(holder, "first");
            Thread bulk = waiting(node, "INSERT INTO todo (id) VALUES ('bulk')");
            Thread registration = waiting(node, "INSERT INTO " + table + " SELECT count(*) FROM todo");
            holder.commit();
            bulk.join();
            registration.join();
            assertThat(TestNode.query(holder, "SELECT id FROM " + table)).containsExactly(before);
        }
    }

    @Test
    void tableOfTheApplicationDoesNotEndAnIdleTransaction(@TempDir Path directory) throws SQLException {
        DataSourceOptions options =
                ENDLESS.withIdleTimeout(Duration.ofMillis(500)).withUrgentIdleTimeout(Duration.ofMillis(1));
        try (TestNode node = TestNode.withSchema(directory, SCHEMA);
                Connection holder = node.begin(options)) {
            BusyWriter.occupy(holder);
            TestNode.add(holder, "idle");

            CompletableFuture.runAsync(() -> node.corrosion.write(Statement.of("INSERT INTO checks VALUES (1)")))
                    .join();

            assertThatThrownBy(holder::commit).hasMessageContaining("DataSourceOptions.idleTimeout");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void endsAnIdleTransactionThatGivesWay(boolean local, @TempDir Path directory) throws SQLException {
        try (TestNode node = TestNode.withSchema(directory.resolve("a"), SCHEMA);
                TestNode peer = TestNode.withSchema(directory.resolve("b"), SCHEMA, node.address());
                Connection holder = node.begin(ENDLESS.withUrgentIdleTimeout(Duration.ofMillis(1)))) {
            peer.corrosion.write(Statement.of("INSERT INTO todo (id) VALUES ('joined')"));
            await().until(() -> !node.committed().isEmpty());
            BusyWriter.occupy(holder);
            TestNode.add(holder, "idle");
            waiting(node, "INSERT INTO marker (id) VALUES (1)");
            TestNode.add(holder, "still open");

            await().until(
                            () -> { // repeated, since the peer pushes only to members that it knows
                                (local ? node : peer)
                                        .corrosion.write(
                                                Statement.of("INSERT INTO services SELECT count(*) FROM services"));
                                return !node.corrosion
                                        .query(Statement.of("SELECT id FROM services"))
                                        .isEmpty();
                            });

            assertThatThrownBy(holder::commit).hasMessageContaining("a change with priority");
            assertThat(node.committed()).containsExactly("joined");
        }
    }

    private static Thread waiting(TestNode node, String sql) {
        Thread thread = new Thread(() -> node.corrosion.write(Statement.of(sql)));
        thread.start();
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return thread;
    }
}
