package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Acknowledgement;
import dev.corrosion.ActorId;
import dev.corrosion.AwaitTimeoutException;
import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Member;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.TableUpdate;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.build.Seeds;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.UnknownOutcomeException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import reactor.core.Disposable;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Schedulers;

/** What every {@link Corrosion} does, in a cluster of two nodes. {@code -Dcontract.seeds=1..500} runs more seeds. */
@NullUnmarked
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CorrosionContract {
    static final Duration LONG = Duration.ofMinutes(2);
    static final Statement ALL = Statement.of("SELECT id, title FROM todo ORDER BY id");

    TestServer first;
    TestServer second;
    Corrosion subject;
    final List<Disposable> subscriptions = new ArrayList<>();

    abstract Corrosion open() throws IOException;

    /** Arranges a fault, which must not change any result. */
    abstract void disturb(Random random);

    static IntStream seeds() {
        return Seeds.range("contract", 1, 2).mapToInt(Math::toIntExact);
    }

    @BeforeAll
    void startCluster(@TempDir Path one, @TempDir Path two) {
        first = TestServer.start(one);
        second = first.startPeer(two);
        await().until(() -> second.corrosion.unavailable().isEmpty()
                && !first.corrosion.status().members().isEmpty());
    }

    @AfterAll
    void stopCluster() {
        second.close();
        first.close();
    }

    @BeforeEach
    void reset() throws IOException {
        converge();
        first.corrosion.write(Statement.of("DELETE FROM todo"), insert(1, 300));
        converge();
        subject = open();
    }

    @AfterEach
    void unsubscribe() {
        subscriptions.forEach(Disposable::dispose);
        subscriptions.clear();
    }

    void converge() {
        until(() -> first.corrosion
                .operations()
                .appliedVersions()
                .equals(second.corrosion.operations().appliedVersions()));
    }

    static void until(Callable<Boolean> condition) {
        await().pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(2)).until(condition);
    }

    static Statement insert(int from, int to) {
        return Statement.of(
                "WITH RECURSIVE n(i) AS (SELECT ? UNION ALL SELECT i + 1 FROM n WHERE i < ?) INSERT INTO todo (id, title) SELECT i, '0' FROM n",
                from,
                to);
    }

    /** Subscribes, and returns access to what has arrived, which throws the error of the flux. */
    <T> Supplier<List<T>> record(Flux<T> flux) {
        ConcurrentLinkedQueue<T> received = new ConcurrentLinkedQueue<>();
        AtomicReference<Throwable> error = new AtomicReference<>();
        subscriptions.add(flux.subscribe(received::add, error::set));
        return () -> {
            assertThat(error.get()).isNull();
            return List.copyOf(received);
        };
    }

    /** Commits transactions among faults, and returns the result before the first and after each. */
    List<List<Row>> change(Random random, Supplier<List<List<Row>>> received) {
        List<List<Row>> history = new ArrayList<>(List.of(first.corrosion.query(ALL)));
        for (int step = 1; step <= 12; step++) {
            disturb(random);
            first.corrosion.write(
                    Statement.of("UPDATE todo SET title = ? WHERE id % ? = 0", "" + step, 1 + random.nextInt(20)),
                    Statement.of("DELETE FROM todo WHERE id = ?", random.nextInt(300)),
                    insert(1000 + step, 1000 + step));
            List<Row> now = first.corrosion.query(ALL);
            history.add(now);
            converge(); // versions that overtake each other would give results outside the history
            if (step % 3 == 0) {
                until(() -> received.get().contains(now));
            }
        }
        return history;
    }

    /** Checks each event against the ones before, and emits the result whenever it is said to be consistent. */
    static Flux<List<Row>> results(Flux<SubscriptionEvent> events) {
        Map<Long, Row> rows = new HashMap<>();
        Set<Object> keys = new HashSet<>();
        return events.filter(event -> {
                    if (event instanceof RowSnapshot row) {
                        assertThat(rows.put(row.rowId(), row.row())).isNull();
                        assertThat(keys.add(row.row().get(0)))
                                .as("only one %s", row)
                                .isTrue();
                    } else if (event instanceof RowChange change) {
                        if (change.type() == SubscriptionEvent.Type.DELETE) {
                            assertThat(rows.remove(change.rowId())).isEqualTo(change.row());
                        } else {
                            assertThat(rows.put(change.rowId(), change.row())).isEqualTo(change.old());
                            assertThat(change.type())
                                    .isEqualTo(
                                            keys.add(change.row().get(0))
                                                    ? SubscriptionEvent.Type.INSERT
                                                    : SubscriptionEvent.Type.UPDATE);
                        }
                        return change.last();
                    }
                    return event instanceof EndOfQuery;
                })
                .map(event -> rows.values().stream()
                        .sorted(Comparator.comparing(row -> row.getLong("id")))
                        .toList());
    }

    void assertFollowsHistory(int seed, Flux<List<Row>> results) {
        Random random = new Random(seed);
        disturb(random);
        Supplier<List<List<Row>>> received = record(results);
        List<List<Row>> history = change(random, received);
        assertThat(received.get().stream().map(history::indexOf).toList())
                .doesNotContain(-1)
                .isSorted();
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void subscribes(int seed) {
        SubscriptionOptions plain = SubscriptionOptions.DEFAULT;
        assertFollowsHistory(
                seed,
                results(subject.subscribe(
                        ALL, List.of(plain.durable(), plain, plain.coalescing()).get(seed % 3))));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void emitsLiveResults(int seed) {
        assertFollowsHistory(seed, subject.live(ALL));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void reportsUpdatesThatKeepACacheRight(int seed) {
        Map<Object, Row> cache = new TreeMap<>();
        subject.query(ALL).forEach(row -> cache.put(row.get(0), row));
        Flux<List<Row>> cached = subject.updates("todo")
                .publishOn(Schedulers.boundedElastic())
                .map(update -> {
                    Statement read = ALL;
                    if (update.type() == TableUpdate.Type.ANY) {
                        cache.clear();
                    } else {
                        cache.remove(update.key().get(0));
                        read = Statement.of(
                                "SELECT id, title FROM todo WHERE id = ?",
                                update.key().get(0));
                    }
                    subject.query(read).forEach(row -> cache.put(row.get(0), row));
                    return List.copyOf(cache.values());
                });
        change(new Random(seed), record(cached));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void readsItsWrites(int seed) {
        Random random = new Random(seed);
        List<Long> committed = new ArrayList<>();
        for (int id = 1000; id < 1020; id++) {
            disturb(random);
            try {
                assertThat(subject.write(insert(id, id)).rowsAffected()).isEqualTo(1);
                committed.add((long) id);
            } catch (UnknownOutcomeException e) {
                assertThat(subject).isInstanceOf(CorrosionClient.class);
            }
            List<Long> ids = new ArrayList<>();
            subject.forEachRow(ALL, row -> ids.add(row.getLong("id")));
            assertThat(ids).doesNotHaveDuplicates().containsAll(committed).hasSizeBetween(300 + committed.size(), 320);
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void describesTheNode(int seed) {
        Random random = new Random(seed);
        List<ActorId> nodes = List.of(first.corrosion.actorId(), second.corrosion.actorId());
        disturb(random);
        assertThat(subject.actorId()).isIn(nodes);
        assertThat(subject.unavailable()).isEmpty();
        assertThat(subject.status().tables()).containsExactlyInAnyOrder("todo", "secret");
        disturb(random);
        assertThat(subject.members().blockFirst(LONG))
                .extracting(Member::id)
                .hasSize(1)
                .isSubsetOf(nodes);
        disturb(random);
        assertThat(subject.explain(ALL)).isEqualTo(first.corrosion.explain(ALL));
        disturb(random);
        assertThatThrownBy(() -> subject.query(Statement.of("SELECT missing FROM todo")))
                .isInstanceOf(CorrosionException.class)
                .hasMessageContaining("missing");
        assertThatThrownBy(() -> subject.updates("missing").blockLast(LONG))
                .hasMessageContaining("no replicated table");
    }

    @Test
    void reportsTheUpdateThatFollowsSubscribing() {
        for (int id = 1000; id < 1030; id++) {
            List<Long> key = List.of((long) id);
            Supplier<List<TableUpdate>> updates = record(subject.updates("todo"));
            first.corrosion.write(insert(id, id));
            until(() -> updates.get().stream()
                    .anyMatch(update -> update.key().equals(key) || update.type() == TableUpdate.Type.ANY));
        }
    }

    @Test
    void resumesAfterAPosition() {
        Supplier<List<SubscriptionEvent>> events = record(subject.subscribe(ALL));
        until(() -> events.get().size() == 302);
        UUID id = ((Columns) events.get().get(0)).subscription();
        long position = ((EndOfQuery) events.get().get(301)).changeId();
        subject.write(insert(301, 303));
        until(() -> events.get().size() == 305);
        assertThat(subject.subscription(id)).contains(ALL);
        assertThat(subject.subscribe(ALL, SubscriptionOptions.DEFAULT.from(id, position))
                        .skip(1)
                        .take(3)
                        .collectList()
                        .block(LONG))
                .isEqualTo(events.get().subList(302, 305));
        assertThatThrownBy(() -> subject.subscribe(ALL, SubscriptionOptions.DEFAULT.from(new UUID(1, 1), 1))
                        .blockLast(LONG))
                .isInstanceOf(SubscriptionLostException.class);
    }

    @Test
    void awaitsAndAcknowledges() {
        WriteResult elsewhere = second.corrosion.write(insert(301, 301));
        subject.await(elsewhere.actorId(), elsewhere.version(), LONG);
        assertThat(subject.query(ALL)).hasSize(301);
        assertThatThrownBy(() -> subject.await(elsewhere.actorId(), Integer.MAX_VALUE, Duration.ofMillis(1)))
                .isInstanceOf(AwaitTimeoutException.class);
        assertThat(subject.write(Acknowledgement.byNodes(1).within(Duration.ofMinutes(1)), insert(302, 302))
                        .sufficient())
                .isTrue();
        assertThat(second.corrosion.query(ALL)).hasSize(302);
    }

    @Test
    void rollsBack() {
        assertThatThrownBy(() -> subject.write(insert(301, 301), insert(1, 1)))
                .isInstanceOfSatisfying(WriteException.class, e -> assertThat(e.statementIndex())
                        .isEqualTo(1));
        assertThat(subject.query(ALL)).hasSize(300);
    }

    @Test
    void servesOperators(@TempDir Path directory) {
        assertThat(subject.operations().tables())
                .isEqualTo(first.corrosion.operations().tables());
        assertThat(subject.operations().table("todo"))
                .isEqualTo(first.corrosion.operations().table("todo"));
        assertThat(subject.operations().rejoin().started()).isFalse();
        Path file = directory.resolve("backup.db");
        subject.backup(file);
        assertThat(file).isNotEmptyFile();
        assertThatThrownBy(() -> subject.backup(file)).isInstanceOf(CorrosionException.class);
    }
}
