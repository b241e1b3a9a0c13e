package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.doThrow;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.spy;

import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.WriteResult;
import dev.corrosion.build.BusyWriter;
import dev.corrosion.client.ClientOptions;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.http.HttpApi;
import dev.corrosion.http.HttpApiOptions;
import java.io.IOException;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the contract with a client whose connections are cut, so that it returns to its agent or fails over. */
@Tag("medium")
@NullUnmarked
class ClientContractTests extends CorrosionContract {
    private Relay toFirst;
    private Relay toSecond;

    @Override
    Corrosion open() throws IOException {
        toFirst = new Relay(first.port());
        toSecond = new Relay(second.port());
        return CorrosionClient.connect(
                ClientOptions.of(List.of("127.0.0.1:" + toFirst.port(), "127.0.0.1:" + toSecond.port()))
                        .withTimeouts(LONG, LONG));
    }

    @AfterEach
    void disconnect() throws IOException {
        subject.close();
        toFirst.close();
        toSecond.close();
    }

    @Override
    void disturb(Random random) {
        Relay relay = random.nextInt(10) < 5 ? toFirst : toSecond;
        if (random.nextInt(4) == 0) {
            relay.cutRequestsAfter.set(random.nextInt(600));
        } else {
            relay.cutAfter.set(random.nextInt(1 << (7 + random.nextInt(9))));
        }
        toSecond.refusing = random.nextInt(3) == 0;
    }

    @Test
    void subscribesThroughAStall() {
        toFirst.silently.set(true);
        subscribes(4);
        assertThat(toFirst.silently).isFalse();
    }

    /** Keeps the second node from applying anything, until the connection is closed. */
    private Connection lag() throws Exception {
        Connection writer = second.corrosion.dataSource().getConnection();
        BusyWriter.occupy(writer);
        try (var statement = writer.createStatement()) {
            statement.executeUpdate("DELETE FROM secret");
        }
        return writer;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void neverGoesBackInTime(boolean live) throws Exception {
        Supplier<List<Integer>> sizes =
                record((live ? subject.live(ALL) : results(subject.subscribe(ALL))).map(List::size));
        until(() -> sizes.get().contains(300));
        try (Connection lag = lag()) {
            first.corrosion.write(insert(301, 301));
            until(() -> sizes.get().contains(301));
            toFirst.close();
            until(() -> toSecond.awaited || sizes.get().size() > 2);
            lag.rollback();
        }
        first.corrosion.write(insert(302, 302));
        until(() -> sizes.get().contains(302));
        assertThat(sizes.get()).isSorted();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void waitsForOwnWrites(boolean query) throws Exception {
        try (Connection lag = lag()) {
            subject.write(insert(301, 301));
            toFirst.close();
            until(() -> subject.actorId().equals(second.corrosion.actorId()));
            CompletableFuture<Long> rows = CompletableFuture.supplyAsync(() -> query
                    ? subject.query(ALL).size()
                    : subject.write(Statement.of("DELETE FROM todo")).rowsAffected());
            until(() -> toSecond.awaited || rows.isDone());
            assertThat(rows).isNotDone();
            lag.rollback();
            assertThat(rows.get()).isEqualTo(301);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT * FROM todo",
                "SELECT title AS id, t.id AS number FROM todo t",
                "SELECT title FROM todo WHERE id = 7",
                "SELECT id % 3, max(title) FROM todo GROUP BY 1",
                "SELECT id, title FROM todo ORDER BY id LIMIT 9",
                "SELECT a.id, b.id, a.title FROM todo a JOIN todo b ON b.id = a.id + 1"
            })
    void reportsAnUpdateAsAnUpdate(String sql) throws IOException {
        assertThat(changesAfterFailOver(sql, "UPDATE todo SET title = 'new' WHERE id = 7"))
                .containsExactly(SubscriptionEvent.Type.UPDATE);
    }

    @Test
    void waitsForAnEarlierWriteThatALaterOneHasOvertaken() throws IOException {
        WriteResult earlier = subject.write(insert(301, 301));
        WriteResult later = subject.write(insert(302, 302));
        converge();
        Corrosion gapped = mock(Corrosion.class, delegatesTo(second.corrosion));
        NodeStatus status = spy(second.corrosion.status());
        doReturn(Map.of(
                        later.actorId(),
                        new NodeStatus.Versions(
                                later.version(),
                                List.of(new NodeStatus.Range(earlier.version(), earlier.version())),
                                List.of())))
                .when(status)
                .versions();
        doReturn(status).when(gapped).status();
        doThrow(new AwaitTimeoutException("still a gap"))
                .when(gapped)
                .await(eq(earlier.actorId()), eq(earlier.version()), any());
        try (HttpApi api = new HttpApi(gapped, HttpApiOptions.DEFAULT);
                HttpServer server = HttpServer.start(api, HttpServerOptions.of("127.0.0.1", 0))) {
            toSecond.target = server.address().getPort();
            toFirst.close();
            assertThatThrownBy(() -> subject.query(ALL)).hasMessageContaining("still a gap");
        }
    }

    @Test
    void takesNoOtherRowForAnUpdate() throws IOException {
        assertThat(changesAfterFailOver(
                        "SELECT title FROM todo WHERE id IN (7, 777)",
                        "DELETE FROM todo WHERE id = 7",
                        "INSERT INTO todo (id) VALUES (777)"))
                .containsExactly(SubscriptionEvent.Type.DELETE, SubscriptionEvent.Type.INSERT);
    }

    private List<SubscriptionEvent.Type> changesAfterFailOver(String query, String... writes) throws IOException {
        Supplier<List<SubscriptionEvent>> events = record(subject.subscribe(Statement.of(query)));
        until(() -> events.get().stream().anyMatch(EndOfQuery.class::isInstance));
        toSecond.refusing = true;
        toFirst.close();
        second.corrosion.write(Stream.of(writes).map(Statement::of).toArray(Statement[]::new));
        toSecond.refusing = false;
        until(() -> events.get().stream().anyMatch(event -> event instanceof RowChange change && change.last()));
        return events.get().stream()
                .filter(RowChange.class::isInstance)
                .map(event -> ((RowChange) event).type())
                .toList();
    }
}
