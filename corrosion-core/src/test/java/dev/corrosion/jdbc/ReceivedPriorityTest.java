package dev.corrosion.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Acknowledgement;
import dev.corrosion.DataSourceOptions;
import dev.corrosion.Statement;
import dev.corrosion.Timing;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes with priority pass an idle transaction, unless that would alter it. */
class ReceivedPriorityTest {

    private static final String SCHEMA = TestNode.SCHEMA + """

            -- corrosion:priority services
            CREATE TABLE services (id TEXT PRIMARY KEY, status TEXT);
            CREATE TABLE switches (
              -- @corrosion latest-write-wins
              id TEXT PRIMARY KEY, state TEXT);
            """;
    private static final DataSourceOptions ENDLESS = TestNode.PATIENT.withIdleTimeout(Duration.ofDays(1));
    private static final String STOP = "UPDATE services SET status = 'down' WHERE id = 'a'";
    private static final String STATUS = "SELECT status FROM services WHERE id = 'a'";

    private static TestNode node;
    private static TestNode peer;

    private Connection transaction;
    private int registrations;

    @BeforeAll
    static void start(@TempDir Path directory) {
        node = TestNode.withSchema(directory.resolve("a"), SCHEMA);
        peer = TestNode.withSchema(directory.resolve("b"), SCHEMA, node.address());
        await().until(() -> {
            catchUp();
            return node.corrosion.status().activity().latencies().stream()
                    .anyMatch(latency -> latency.what() == Timing.REPLICATION_PUSHED && latency.count() > 0);
        });
    }

    @AfterAll
    static void stop() {
        peer.close();
        node.close();
    }

    @BeforeEach
    void begin() throws SQLException {
        catchUp();
        write(peer, "DELETE FROM todo", "DELETE FROM services", "INSERT INTO services VALUES ('a', 'up')");
        catchUp();
        transaction = node.begin(ENDLESS);
        TestNode.add(transaction, "own");
    }

    @AfterEach
    void end() throws SQLException {
        transaction.close();
    }

    @Test
    void passesWithoutCommittingTheTransaction() throws SQLException {
        write(peer, STOP);

        await().until(() -> read(node, STATUS).contains("down"));
        assertThat(node.committed()).isEmpty();
        transaction.commit();
        assertThat(node.committed()).containsExactly("own");
    }

    @Test
    void leavesEarlierChangesOfOtherTablesWaiting() throws SQLException {
        write(peer, "INSERT INTO todo (id) VALUES ('own'), ('plain')");
        write(peer, "INSERT INTO todo (id) VALUES ('mixed')", "INSERT INTO services VALUES ('b', 'up')");
        write(peer, STOP);

        await().until(() -> read(node, STATUS).contains("down"));
        assertThat(TestNode.ids(transaction)).containsExactly("own");
        transaction.commit();
        catchUp();
        assertThat(node.committed()).containsExactly("mixed", "own", "plain");
    }

    @Test
    void localWritePassesConflictingOnesAndReachesThePeer() throws SQLException {
        write(peer, "INSERT INTO todo (id) VALUES ('own')");
        Thread conflicting = new Thread(() -> write(node, "DELETE FROM todo"));
        conflicting.start();
        await().until(() -> conflicting.getState() == Thread.State.WAITING);

        CompletableFuture.runAsync(() -> write(node, STOP)).join();

        await().until(() -> read(peer, STATUS).contains("down"));
        assertThat(TestNode.ids(transaction)).containsExactly("own");
        transaction.commit();
        await().until(() -> !conflicting.isAlive());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                STATUS,
                "UPDATE todo SET title = (" + STATUS + ") RETURNING id",
                "UPDATE services SET status = 'busy' WHERE id = 'a' RETURNING id"
            })
    void waitsIfTheTransactionDependsOnItsRow(String sql) throws SQLException {
        TestNode.query(transaction, sql);
        write(peer, STOP);

        awaitAnotherPassing();

        assertThat(read(node, STATUS)).containsExactly("up");
        transaction.commit();
        catchUp();
        assertThat(read(node, STATUS)).containsExactly("down");
    }

    @Test
    void waitsIfAnOuterTransactionHasReadItsRow() throws SQLException {
        TestNode.query(transaction, STATUS);
        try (Connection inner = node.begin(ENDLESS)) {
            TestNode.add(inner, "inner");
            write(peer, STOP);
            awaitAnotherPassing();
            inner.commit();
        }
        transaction.commit();
        assertThat(node.committed()).containsExactly("inner", "own");
    }

    @Test
    void waitsIfAReplayWouldGiveAnotherResult() throws SQLException {
        TestNode.query(transaction, "SELECT total_changes()");

        peer.corrosion.write(new Acknowledgement(1, 1, Duration.ofMillis(300)), Statement.of(STOP));

        transaction.commit();
        assertThat(node.committed()).containsExactly("own");
    }

    @Test
    void doesNotMakeTheTransactionTheLatestWrite() throws SQLException {
        TestNode.execute(transaction, "INSERT INTO switches VALUES ('s', 'earlier')");
        write(peer, "INSERT INTO switches VALUES ('s', 'later')");

        awaitAnotherPassing();

        transaction.commit();
        catchUp();
        assertThat(read(node, "SELECT state FROM switches")).containsExactly("later");
    }

    /** Registers instances until one has passed, since the first may be tried together with a harmful change. */
    private void awaitAnotherPassing() {
        await().until(() -> {
            write(peer, "INSERT INTO services VALUES ('" + registrations++ + "', 'new')");
            return read(node, "SELECT status FROM services").contains("new");
        });
    }

    private static void catchUp() {
        node.corrosion.await(peer.corrosion.actorId(), peer.versions(), Duration.ofMinutes(2));
        peer.corrosion.await(node.corrosion.actorId(), node.versions(), Duration.ofMinutes(2));
    }

    private static void write(TestNode on, String... sql) {
        on.corrosion.write(Stream.of(sql).map(Statement::of).toArray(Statement[]::new));
    }

    private static List<String> read(TestNode on, String sql) {
        return on.corrosion.query(Statement.of(sql)).stream()
                .map(row -> String.valueOf(row.get(0)))
                .toList();
    }
}
