package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SyncState;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.UnknownOutcomeException;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import dev.corrosion.internal.ModuleSql;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Sinks;

/** Tests clients whose connection is cut or stalls. */
@Tag("long")
@NullUnmarked
class BrokenSessionTests {
    private static final Statement ALL = Statement.of("SELECT id, title FROM todo");

    @TempDir
    Path directory;

    private TestServer agent;
    private Relay relay;
    private CorrosionClient client;

    @BeforeEach
    void start() throws IOException {
        agent = TestServer.start(directory);
        relay = new Relay(agent.port());
        client = connect(120, relay.port());
    }

    @AfterEach
    void stop() throws IOException {
        client.close();
        relay.close();
        agent.close();
    }

    private static CorrosionClient connect(int seconds, int... ports) {
        return CorrosionClient.connect(ClientOptions.of(IntStream.of(ports)
                        .mapToObj(port -> "127.0.0.1:" + port)
                        .toList())
                .withTimeouts(Duration.ofMinutes(2), Duration.ofSeconds(seconds)));
    }

    private static Statement insert(int from, int to) {
        return Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i < ?)"
                        + " INSERT INTO todo (id, title) SELECT i, 'title ' || i FROM n",
                from,
                to);
    }

    @Test
    void returnsEachRowOnce() {
        client.write(insert(1, 5000));
        List<Row> expected = client.query(ALL);
        Random random = new Random(1);
        for (int i = 0; i < 10; i++) {
            relay.cutAfter.set(random.nextInt(80_000));
            List<Row> rows = client.query(ALL);
            assertThat(rows.size()).isEqualTo(5000);
            assertThat(rows).isEqualTo(expected);
        }
        assertThat(relay.cuts).hasValue(10);
    }

    @Test
    void connectsAgainAfterAnErrorOnItsThread() {
        AtomicBoolean thrown = new AtomicBoolean();
        ClientOptions options = ClientOptions.of(
                        List.of("https://127.0.0.1:" + agent.port(), "127.0.0.1:" + agent.port()))
                .withTimeouts(Duration.ofMinutes(2), Duration.ofMinutes(2))
                .withTls(() -> {
                    if (!thrown.getAndSet(true)) {
                        throw new InternalError("simulated");
                    }
                    throw new IllegalStateException("the next agent needs no TLS");
                });

        try (CorrosionClient second = CorrosionClient.connect(options)) {
            assertThat(thrown).isTrue();
            assertThat(second.query(ALL)).isEmpty();
        }
    }

    @Test
    void boundsRetries() {
        client.write(insert(1, 5000));
        relay.thenCutAfter = 20_000;
        relay.cutAfter.set(20_000);
        assertThatThrownBy(() -> client.query(ALL)).hasMessageContaining("not sent again");
        assertThat(relay.cuts).hasValue(10);
        assertThatThrownBy(() -> client.subscribe(ALL).blockLast()).hasMessageContaining("lost the connection");
        assertThat(relay.cuts).hasValue(20);
        assertThatThrownBy(() -> client.live(ALL).blockLast(Duration.ofMinutes(1)))
                .hasMessageContaining("not sent again");
        assertThat(relay.cuts).hasValue(30);
    }

    @Test
    void sparesTheThirdAgent(@TempDir Path second, @TempDir Path third) throws IOException {
        try (TestServer b = TestServer.start(second);
                TestServer c = TestServer.start(third);
                Relay toB = new Relay(b.port());
                CorrosionClient all = connect(120, relay.port(), toB.port(), c.port())) {
            relay.cutAfter.set(10_000);
            toB.cutAfter.set(10_000);
            assertThatThrownBy(() -> all.live(Statement.of("SELECT zeroblob(50000), count(*) FROM todo"))
                            .blockFirst())
                    .hasMessageContaining("not sent again");
        }
    }

    @Test
    void keepsEventsForSlowSubscriber() throws IOException {
        List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
        Sinks.Empty<Void> resume = Sinks.empty();
        client.subscribe(ALL)
                .doOnNext(events::add)
                .ofType(SubscriptionEvent.RowChange.class)
                .concatMap(change -> resume.asMono())
                .subscribe();
        await().until(() -> events.size() == 2);
        client.write(insert(1, 2000));
        await().until(() -> events.size() > 2);
        relay.disconnect();
        client.query(ALL);
        client.write(insert(2001, 2001));
        resume.tryEmitEmpty().orThrow();
        await().until(() -> events.get(events.size() - 1) instanceof SubscriptionEvent.RowChange change
                && change.row().getLong("id") == 2001);
        assertThat(events.stream()
                        .filter(SubscriptionEvent.RowChange.class::isInstance)
                        .count())
                .isEqualTo(2001);
    }

    @Test
    void neverRunsWhatFailedUnsent() throws IOException {
        relay.refusing = true;
        relay.disconnect();
        await().until(() -> client.connection().agent().isEmpty());
        for (int i = 0; i < 20; i++) {
            Statement write = insert(i, i);
            assertThatThrownBy(() -> client.withoutWaiting().write(write))
                    .isExactlyInstanceOf(CorrosionException.class);
        }
        relay.refusing = false;
        client.write(insert(99, 99));
        assertThat(client.query(ALL)).hasSize(1);
    }

    @Test
    void reportsUnknownOutcome() {
        relay.cutAfter.set(1);
        assertThatThrownBy(() -> client.write(insert(1, 1))).isInstanceOf(UnknownOutcomeException.class);
    }

    @Test
    void failsOverWhileSending() {
        try (CorrosionClient both = connect(120, relay.port(), agent.port())) {
            relay.stalled = true;
            assertThatThrownBy(() -> both.write(Statement.of("UPDATE todo SET title = ?", "x".repeat(12_000_000))))
                    .hasMessageContaining("lost the connection");
            assertThat(both.query(ALL)).isEmpty();
        }
    }

    @Test
    void hidesNoOwnWrite(@TempDir Path other) throws IOException {
        try (TestServer lagging = TestServer.start(other);
                CorrosionClient both = connect(8, relay.port(), lagging.port())) {
            both.write(insert(1, 1));
            relay.close();
            assertThat(both.live(ALL).blockFirst()).isEmpty(); // the write is given up while no call waits
            assertThatThrownBy(() -> both.write(insert(2, 2)))
                    .isInstanceOf(AwaitTimeoutException.class)
                    .hasMessageContaining("what this client wrote");
            assertThat(both.query(ALL)).isEmpty();
        }
    }

    @Test
    void keepsNoModuleWaitingForALostWrite(@TempDir Path other) throws IOException {
        try (TestServer lagging = TestServer.start(other);
                CorrosionClient both = connect(3600, relay.port(), lagging.port())) {
            both.write(insert(1, 1));
            assertThat(both.live(ALL).blockFirst()).hasSize(1);
            relay.close();
            CompletableFuture<?> ofApplication = both.live(ALL).next().toFuture();

            List<CompletableFuture<?>> ofModules = Stream.<Flux<?>>of(
                            ModuleSql.live(both, ALL),
                            ModuleSql.subscribe(both, ALL, SubscriptionOptions.DEFAULT),
                            both.internals().agent().orElseThrow().updates("todo"))
                    .<CompletableFuture<?>>map(stream -> stream.next().toFuture())
                    .toList();
            await().until(() -> ofModules.get(0).isDone());
            ModuleSql.write(both, insert(2, 2));

            assertThat(ModuleSql.query(both, ALL)).hasSize(1);
            ofModules.forEach(CompletableFuture::join);
            assertThat(ofApplication).isNotDone();
        }
    }

    @Test
    void failsNoLaterCallForALossThatAModuleHasMet(@TempDir Path other) throws IOException {
        try (TestServer lagging = TestServer.start(other);
                CorrosionClient both = connect(8, relay.port(), lagging.port())) {
            ModuleSql.write(both, insert(1, 1));
            relay.close();
            assertThat(ModuleSql.query(both, ALL)).isEmpty();
            assertThat(both.live(ALL).blockFirst()).isEmpty(); // waits until the write is given up
            assertThat(both.query(ALL)).isEmpty();
        }
    }

    @Test
    void keepsModulesFromAnAgentThatHasNotCaughtUp(@TempDir Path other) throws IOException {
        try (TestServer lagging = TestServer.start(other)) {
            Corrosion stale = mock(Corrosion.class, delegatesTo(lagging.corrosion));
            doReturn(Flux.just(new SyncState(SyncState.Phase.STALE, false, false, "restarted", false, false, false))
                            .concatWith(Flux.never()))
                    .when(stale)
                    .syncStates();
            try (HttpApi api = new HttpApi(stale, HttpApiOptions.DEFAULT);
                    HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0));
                    CorrosionClient both =
                            connect(8, relay.port(), server.address().getPort())) {
                both.write(insert(1, 1));
                long start = System.nanoTime();
                relay.close();
                ModuleSql.live(both, ALL).blockFirst();
                assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(7));
            }
        }
    }

    @Test
    void keepsValuesOfLargeResults() {
        client.write(insert(1, 5000));
        String values = "SELECT 1, 1.5, 'ä😀', x'00ff', NULL, '' FROM todo";
        Row expected = client.query(Statement.of(values + " LIMIT 1")).get(0);
        assertThat(client.rows(Statement.of(values))
                        .filter(expected::equals)
                        .count()
                        .block())
                .isEqualTo(5000);
    }
}
