package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.ActorId;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SyncState;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteException;
import dev.corrosion.build.FailingDisk;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.UnknownOutcomeException;
import dev.corrosion.http.HttpApiLimits;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.access.AccessToken;
import dev.corrosion.internal.access.Scope;
import dev.corrosion.sql.SkipTriggers;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.Disposable;

/** Tests applications that use a node as their agent, over real connections. */
@Tag("medium")
@NullUnmarked
class ClientSessionTests {

    private static final String TITLES = "SELECT id, title FROM todo";
    private static final Duration SHORT = Duration.ofMillis(300);

    @TempDir
    Path directory;

    private TestServer agent;
    private CorrosionClient client;

    /** Server that has taken the place of the first one. */
    private HttpServer restarted;

    @BeforeEach
    void start() {
        agent = TestServer.start(directory);
        client = CorrosionClient.connect(options(agent.port()));
    }

    @AfterEach
    void stop() {
        client.close();
        if (restarted != null) {
            restarted.close();
        }
        agent.close();
    }

    private void startServer(int port) {
        restarted = HttpServer.start(agent.api, HttpServerOptions.of("127.0.0.1", port));
    }

    private static ClientOptions options(int... ports) {
        return ClientOptions.of(
                IntStream.of(ports).mapToObj(port -> "http://127.0.0.1:" + port).toList());
    }

    private static Statement insert(long id, String title) {
        return Statement.of("INSERT INTO todo (id, title) VALUES (?, ?)", id, title);
    }

    @Test
    void hasTheValuesOfTheNode() {
        client.write(
                Statement.of(
                        "INSERT INTO todo VALUES (?, ?, ?, ?)",
                        Long.MIN_VALUE,
                        "\"ä\n\u0000😀\"",
                        Double.POSITIVE_INFINITY,
                        new byte[] {0, -1}),
                Statement.of(
                        "INSERT INTO todo VALUES (:id, :day, 1.0, NULL)", Map.of("id", 2, "day", LocalDate.EPOCH)));

        List<Row> rows = client.query(Statement.of("SELECT * FROM todo ORDER BY id"));

        assertThat(rows).isEqualTo(agent.corrosion.query(Statement.of("SELECT * FROM todo ORDER BY id")));
        assertThat(rows.get(0).getString("title")).isEqualTo("\"ä\n\u0000😀\"");
        assertThat(rows.get(1).values()).containsExactly(2L, "1970-01-01", 1.0, null);
    }

    @Test
    void readsResultsOfAnySize() {
        Statement numbers = Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 3000) SELECT i FROM n");

        assertThat(client.query(numbers)).hasSize(3000).isEqualTo(agent.corrosion.query(numbers));
        assertThat(client.query(Statement.of(TITLES))).isEmpty();
    }

    @Test
    void hasTheStatusAndMembersOfTheNode() {
        assertThat(client.actorId()).isEqualTo(agent.corrosion.actorId());
        assertThat(client.status())
                .usingRecursiveComparison()
                .ignoringFields("activity", "counters", "databaseBytes", "subscriptions", "versions", "warnings")
                .isEqualTo(agent.corrosion.status());
        assertThat(client.members().blockFirst()).isEmpty();
        assertThat(client.explain(Statement.of(TITLES))).isEqualTo(agent.corrosion.explain(Statement.of(TITLES)));
    }

    @Test
    void throwsTheExceptionsOfTheNode() {
        client.write(insert(1, "a"));

        assertThatThrownBy(() -> client.write(insert(2, "b"), insert(1, "c")))
                .isInstanceOfSatisfying(WriteException.class, e -> {
                    assertThat(e.statementIndex()).isEqualTo(1);
                    assertThat(e.getCause())
                            .isInstanceOfSatisfying(SQLException.class, cause -> assertThat(cause.getErrorCode() & 0xff)
                                    .isEqualTo(19));
                });
        assertThatThrownBy(() -> client.query(Statement.of("SELECT missing FROM todo")))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(client::dataSource).hasMessageContaining("remove corrosion.agent");
    }

    @Test
    void continuesSubscriptionOnNewConnection() {
        client.write(insert(1, "a"));
        ConcurrentLinkedQueue<SubscriptionEvent> events = new ConcurrentLinkedQueue<>();
        Disposable subscription = client.subscribe(Statement.of(TITLES)).subscribe(events::add);
        await().until(() -> events.size() == 3);
        client.write(insert(2, "b"));
        await().until(() -> events.stream().anyMatch(RowChange.class::isInstance));

        int port = agent.port();
        agent.server.close();
        agent.corrosion.write(insert(3, "c"));
        startServer(port);
        client.write(insert(4, "d"));
        await().untilAsserted(() -> assertThat(events).hasSize(6));
        subscription.dispose();

        assertThat(events.stream().filter(RowChange.class::isInstance))
                .extracting(event -> ((RowChange) event).row().getLong("id"))
                .containsExactly(2L, 3L, 4L);
    }

    @Test
    void comparesTheResultOfAnotherAgent(@TempDir Path other) {
        try (TestServer second = TestServer.start(other);
                CorrosionClient both = CorrosionClient.connect(options(agent.port(), second.port())
                        .withTimeouts(Duration.ofMinutes(2), Duration.ofSeconds(2)))) {
            agent.corrosion.write(insert(1, "same"), insert(2, "removed"));
            second.corrosion.write(insert(3, "added"), insert(1, "same"));
            ConcurrentLinkedQueue<SubscriptionEvent> events = new ConcurrentLinkedQueue<>();
            both.subscribe(Statement.of(TITLES)).subscribe(events::add);
            await().until(() -> events.size() == 4);
            long removed = events.stream()
                    .filter(event ->
                            event instanceof RowSnapshot row && row.row().getLong("id") == 2)
                    .mapToLong(event -> ((RowSnapshot) event).rowId())
                    .sum();
            events.clear();

            agent.server.close();

            await().until(() -> events.size() == 3);
            assertThat(events.poll()).isInstanceOf(Columns.class);
            assertThat(events.poll()).isInstanceOfSatisfying(RowChange.class, change -> {
                assertThat(change.type()).isEqualTo(SubscriptionEvent.Type.DELETE);
                assertThat(change.rowId()).isEqualTo(removed);
                assertThat(change.last()).isFalse();
            });
            assertThat(events.poll()).isInstanceOfSatisfying(RowChange.class, change -> {
                assertThat(change.type()).isEqualTo(SubscriptionEvent.Type.INSERT);
                assertThat(change.row().getString("title")).isEqualTo("added");
                assertThat(change.last()).isTrue();
            });
            assertThat(both.actorId()).isEqualTo(second.corrosion.actorId());
        }
    }

    @Test
    void reportsThatUpdatesMayHaveBeenMissed() {
        ConcurrentLinkedQueue<TableUpdate.Type> updates = new ConcurrentLinkedQueue<>();
        client.updates("todo").map(TableUpdate::type).subscribe(updates::add);
        await().until(() -> {
            client.write(Statement.of("INSERT OR REPLACE INTO todo (id, title) VALUES (1, hex(randomblob(8)))"));
            return !updates.isEmpty();
        });
        updates.clear();

        int port = agent.port();
        agent.server.close();
        startServer(port);
        await().until(() -> updates.contains(TableUpdate.Type.ANY));
    }

    @Test
    void cleansUpAfterClientThatIsGone() {
        client.write(insert(1, "a"));
        client.onDisconnect("rows", Statement.of("DELETE FROM todo"));
        client.status(); // the agent has received what was sent before

        client.close();

        await().until(() -> agent.corrosion.query(Statement.of(TITLES)).isEmpty());
    }

    @Test
    void cleansUpWhenTheAgentCanWriteAgain() {
        client.write(insert(1, "a"));
        client.onDisconnect("rows", Statement.of("DELETE FROM todo"));
        client.status();

        FailingDisk.fail(agent.corrosion);
        client.close();
        await().until(() -> !agent.corrosion.syncState().isReady());
        FailingDisk.repair(agent.corrosion);

        await().until(() -> agent.corrosion.query(Statement.of(TITLES)).isEmpty());
    }

    @Test
    void keepsWhatConnectedClientHasWrittenWhileAgentRestarts() {
        client.write(insert(1, "a"));
        client.onDisconnect("rows", Statement.of("DELETE FROM todo"));
        client.status();

        int port = agent.port();
        agent.server.close();
        startServer(port);
        assertThat(client.query(Statement.of(TITLES))).hasSize(1);
        client.close();
        await().until(() -> agent.corrosion.query(Statement.of(TITLES)).isEmpty());
    }

    @Test
    void refusesClientWithoutValidToken(@TempDir Path other) {
        String secret = "bXkgdG9rZW4gZm9yIHRoZSBzZXNzaW9uIHRlc3Rz";
        AccessToken token = new AccessToken("reader", secret, Set.of(Scope.READ), Set.of("todo"));
        HttpApiOptions tokens = new HttpApiOptions(List.of(token), true, HttpApiLimits.DEFAULT);
        try (TestServer guarded = TestServer.start(other, tokens)) {
            ClientOptions options = options(guarded.port());
            assertThatThrownBy(() -> CorrosionClient.connect(options))
                    .hasMessageContaining("access token required")
                    .hasMessageContaining("set corrosion.agent-token");
            try (CorrosionClient reader = CorrosionClient.connect(options.withToken(secret))) {
                assertThat(reader.query(Statement.of(TITLES))).isEmpty();
                assertThatThrownBy(() -> reader.write(insert(1, "a"))).hasMessageContaining("lacks the scope write");
                assertThatThrownBy(() -> reader.query(Statement.of("SELECT * FROM secret")))
                        .hasMessageContaining("no access to table secret");
                assertThatThrownBy(reader::status).hasMessageContaining("restricted to some tables");
            }
        }
    }

    @Test
    void letsOnlyTokensWithAllRightsSkipTriggers(@TempDir Path other) {
        Set<Scope> both = Set.of(Scope.READ, Scope.WRITE);
        String secret = "bXkgdG9rZW4gZm9yIHRoZSBzZXNzaW9uIHRlc3Rz";
        List<AccessToken> tokens = List.of(
                new AccessToken("all", secret + "all", both, Set.of()),
                new AccessToken("table", secret + "table", both, Set.of("todo")),
                new AccessToken("writer", secret + "writer", Set.of(Scope.WRITE), Set.of()));
        try (TestServer guarded = TestServer.start(other, new HttpApiOptions(tokens, true, HttpApiLimits.DEFAULT))) {
            ClientOptions options = options(guarded.port());
            for (String token : List.of("table", "writer")) {
                try (CorrosionClient client = CorrosionClient.connect(options.withToken(secret + token))) {
                    assertThatThrownBy(() -> client.write(SkipTriggers.STATEMENT, insert(1, "a")))
                            .hasMessageContaining("read and write for all tables");
                }
            }
            try (CorrosionClient client = CorrosionClient.connect(options.withToken(secret + "all"))) {
                assertThat(client.write(SkipTriggers.STATEMENT, insert(1, "a")).rowsAffectedBy())
                        .containsExactly(0L, 1L);
            }
        }
    }

    @Test
    void saysWhatToDoIfNoAgentAnswers() {
        int port = agent.port();
        agent.server.close();
        ClientOptions options = options(port).withTimeouts(SHORT, SHORT);

        assertThatThrownBy(() -> CorrosionClient.connect(options))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("no agent answers at [http://127.0.0.1:" + port + "]")
                .hasMessageContaining("corrosion agent");
    }

    @Test
    void reportsAnUnknownOutcomeIfTheAgentCannotFlush() {
        client.write(insert(1, "a"));
        CompletableFuture<Object> outcome = new CompletableFuture<>();

        FailingDisk.whileFlushesBlock(agent.corrosion, () -> {
            outcome.completeAsync(() -> client.write(insert(2, "b")), task -> new Thread(task).start());
            await().until(() -> client.query(Statement.of(TITLES)).size() == 2);
            FailingDisk.failFlushes(agent.corrosion);
        });

        assertThatThrownBy(outcome::join)
                .hasCauseInstanceOf(UnknownOutcomeException.class)
                .hasMessageContaining("it was committed");
    }

    private static void failDisk(TestServer server) {
        FailingDisk.fail(server.corrosion);
        assertThatThrownBy(() -> server.corrosion.write(insert(99, "refused"))).isInstanceOf(CorrosionException.class);
        await().until(() -> !server.corrosion.syncState().may(SyncState.Permission.WRITE));
    }

    @Test
    void movesFromAgentThatCannotWrite(@TempDir Path second) {
        try (TestServer peer = agent.startPeer(second);
                CorrosionClient running = CorrosionClient.connect(options(agent.port(), peer.port()))) {
            await().until(() -> peer.corrosion.syncState().isReady());
            CompletableFuture<List<Row>> seen = running.live(Statement.of(TITLES))
                    .filter(rows -> !rows.isEmpty())
                    .next()
                    .toFuture();
            failDisk(agent);

            try (CorrosionClient starting = CorrosionClient.connect(options(agent.port(), peer.port()))) {
                assertThat(starting.write(insert(1, "a")).actorId()).isEqualTo(peer.corrosion.actorId());
            }
            await().until(seen::isDone);
            assertThat(seen.join()).hasSize(1);
            assertThat(running.actorId()).isEqualTo(peer.corrosion.actorId());
        }
    }

    @Test
    @Tag("long")
    void moveIsNoDisconnection(@TempDir Path second) {
        try (TestServer peer = agent.startPeer(second);
                CorrosionClient running = CorrosionClient.connect(options(agent.port(), peer.port()))) {
            running.onDisconnect("process", insert(1, "gone"));
            running.internals().agent().orElseThrow().onDisconnectOrMove("agent", insert(2, "moved"));
            failDisk(agent);
            await().until(() -> running.actorId().equals(peer.corrosion.actorId()));
            FailingDisk.repair(agent.corrosion);

            await().until(() ->
                    agent.corrosion.query(Statement.of(TITLES)).toString().contains("moved"));
            assertThat(agent.corrosion.query(Statement.of(TITLES))).hasSize(1);
        }
    }

    @Test
    @Tag("long")
    void staysUntilAnotherAgentCanWrite(@TempDir Path second) {
        try (TestServer peer = agent.startPeer(second)) {
            await().until(() -> peer.corrosion.syncState().isReady());
            failDisk(agent);
            failDisk(peer);
            try (CorrosionClient waiting = CorrosionClient.connect(options(agent.port(), peer.port()))) {
                assertThat(waiting.actorId()).isEqualTo(agent.corrosion.actorId());
                CompletableFuture<ActorId> next =
                        waiting.connections().skip(1).next().toFuture();
                assertThat(waiting.query(Statement.of(TITLES))).isEmpty();

                FailingDisk.repair(peer.corrosion);
                await().until(next::isDone);
                assertThat(next.join()).isEqualTo(peer.corrosion.actorId());
                assertThat(peer.corrosion.syncState().isReady()).isTrue();
            }
        }
    }
}
