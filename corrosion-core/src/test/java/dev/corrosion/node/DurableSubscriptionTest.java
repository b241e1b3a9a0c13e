package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.add;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.Columns;
import dev.corrosion.SubscriptionEvent.EndOfQuery;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionLimits;
import dev.corrosion.SubscriptionLostException;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.sql.TimeSql;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.Disposable;
import reactor.test.StepVerifier;

/** Durable subscriptions, which can be resumed after a restart of the node. */
@Tag("medium")
class DurableSubscriptionTest {

    private static final Duration SOON = Duration.ofMinutes(2);
    private static final SubscriptionOptions DURABLE = SubscriptionOptions.DEFAULT.durable();
    private static final Statement TITLES = Statement.of("SELECT id, title FROM todo WHERE done = 0");

    private final TestCluster cluster;
    private Corrosion node;

    DurableSubscriptionTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
        node = cluster.start("a");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void restart(Runnable meanwhile) {
        cluster.stop(node);
        meanwhile.run();
        node = cluster.start("a");
    }

    /** Subscriber with the rows that result from its events. */
    private static final class Subscriber {
        final List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
        final Map<Long, Row> rows = new TreeMap<>();
        UUID subscription = new UUID(0, 0);
        long changeId;
        Disposable running = () -> {};

        private synchronized void receive(SubscriptionEvent event) {
            if (event instanceof Columns columns) {
                subscription = columns.subscription();
            } else if (event instanceof RowSnapshot row) {
                rows.put(row.rowId(), row.row());
            } else if (event instanceof EndOfQuery end) {
                changeId = end.changeId();
            } else if (event instanceof RowChange change) {
                assertThat(change.changeId()).isEqualTo(changeId + 1);
                changeId = change.changeId();
                Row before = change.type() == SubscriptionEvent.Type.DELETE
                        ? rows.remove(change.rowId())
                        : rows.put(change.rowId(), change.row());
                assertThat(before)
                        .isEqualTo(change.type() == SubscriptionEvent.Type.DELETE ? change.row() : change.old());
            }
            events.add(event);
        }

        /** Returns the rows as they are between two events. */
        synchronized List<Row> result() {
            return List.copyOf(rows.values());
        }

        void unsubscribe() {
            running.dispose();
        }
    }

    private Subscriber subscribe(Statement query) {
        Subscriber subscriber = new Subscriber();
        subscriber.running = node.subscribe(query, DURABLE).subscribe(subscriber::receive, failure -> {});
        await(() -> assertThat(subscriber.events).anyMatch(EndOfQuery.class::isInstance));
        return subscriber;
    }

    private Subscriber resume(Statement query, Subscriber before) {
        Subscriber subscriber = new Subscriber();
        subscriber.changeId = before.changeId;
        subscriber.rows.putAll(before.rows);
        subscriber.running = node.subscribe(
                        query, SubscriptionOptions.DEFAULT.from(before.subscription, before.changeId))
                .subscribe(subscriber::receive, failure -> {
                    throw new AssertionError(failure);
                });
        awaitResult(subscriber, query);
        return subscriber;
    }

    private void awaitResult(Subscriber subscriber, Statement query) {
        await(() -> assertThat(subscriber.result()).containsExactlyInAnyOrderElementsOf(node.query(query)));
    }

    private static void await(org.awaitility.core.ThrowingRunnable assertion) {
        Awaitility.await().untilAsserted(assertion);
    }

    @Test
    void aTimeFixesAKey() {
        Instant time = Instant.parse("2026-03-01T12:00:00Z");
        for (Object value : List.of(
                time, time.atZone(ZoneOffset.UTC), LocalDateTime.ofInstant(time, ZoneOffset.UTC), LocalDate.EPOCH)) {
            assertThat(node.explain(Statement.of("SELECT title FROM todo WHERE id = ?", value))
                            .key())
                    .isNotNull();
        }
    }

    /** The SQL and the values that an earlier release stored for a query, and that query. */
    static Stream<Arguments> boundEarlier() {
        String select = "SELECT id, title FROM todo WHERE ";
        String noon = "2026-03-01T12:00:00Z";
        Instant time = Instant.parse(noon);
        String sortable = "2026-03-01T12:00:00.000000000Z";
        String range = TimeSql.compare("title", ">", time, form -> "?1");
        String choice = TimeSql.compare("'2026-03-02'", "<", time, form -> "coalesce(title, ?1)");
        String open = TimeSql.compare("?1", "<=", time, form -> "coalesce(title, ?1)");
        return Stream.of(
                Arguments.of(
                        Statement.of(
                                select + "(title >= rtrim(?1, '0.:Z') AND rtrim(title, '0.:Z') > rtrim(?1, '0.:Z'))",
                                noon),
                        Statement.of(select + "title > ?", time)),
                Arguments.of(
                        Statement.of(select + "(title NOT IN (?1, ?2))", noon, "2026-03-01T12:00:00.000Z"),
                        Statement.of(select + "title <> ?", time)),
                Arguments.of(
                        Statement.of(select + "title > ?", "2026-03-01T14:00+02:00"),
                        Statement.of(select + "title > ?", time.atOffset(ZoneOffset.ofHours(2)))),
                Arguments.of(
                        Statement.of(select + "title > ?", "2026-03-01T12:00"),
                        Statement.of(select + "title > ?", LocalDateTime.ofInstant(time, ZoneOffset.UTC))),
                Arguments.of(
                        Statement.of(select + "title > ?", "2026-03-01"),
                        Statement.of(select + "title > ?", LocalDate.of(2026, 3, 1))),
                Arguments.of(
                        Statement.of(select + "title <> ?", LocalDate.MAX.toString()),
                        Statement.of(select + "title <> ?", LocalDate.MAX)),
                Arguments.of(
                        Statement.of(select + "(" + choice + ")", sortable),
                        Statement.of(select + "coalesce(title, ?) > '2026-03-02'", time)),
                Arguments.of(
                        Statement.of(select + "(" + open + ")", sortable),
                        Statement.of(select + "?1 <= coalesce(title, ?1)", time)),
                Arguments.of(
                        Statement.of(select + "(title IN (nullif(title, ?1), nullif(title, ?2)))", sortable, noon),
                        Statement.of(select + "title = nullif(title, ?)", time)),
                Arguments.of(
                        Statement.of(select + "(" + range + ") AND ?2 COLLATE NOCASE > id", sortable, 2.5),
                        Statement.of(select + "title > ? AND ? COLLATE NOCASE > id", time, new BigDecimal("2.5"))),
                Arguments.of(
                        Statement.of(
                                select + "(" + range + ") AND title NOT IN ('x',?2,?3)",
                                sortable,
                                "12:00:01",
                                "12:00:01.000000000"),
                        Statement.of(select + "title > ? AND title NOT IN (?, 'x')", time, LocalTime.of(12, 0, 1))),
                Arguments.of(
                        Statement.of(select + "id * ? > 1", 1.5),
                        Statement.of(select + "id * ? > 1", new BigDecimal("1.50"))));
    }

    @Test
    void doesNotContinueAQueryWithAnotherComparisonOfATime() {
        Subscriber before = subscribe(Statement.of("SELECT id FROM todo WHERE title > ?", Instant.EPOCH));
        restart(() -> {});
        Statement changed = Statement.of("SELECT id FROM todo WHERE title < ?", Instant.EPOCH);

        StepVerifier.create(node.subscribe(changed, DURABLE.from(before.subscription, before.changeId)))
                .expectError(SubscriptionLostException.class)
                .verify(SOON);
    }

    @ParameterizedTest
    @MethodSource("boundEarlier")
    void continuesAQueryThatTheLastReleaseBoundOtherwise(Statement earlier, Statement query) {
        node.write(Statement.of("INSERT INTO todo (id, title) VALUES (1, '2026-04-01T00:00:00Z')"));
        Subscriber before = subscribe(earlier);
        restart(() -> {});
        node.write(Statement.of("INSERT INTO todo (id, title) VALUES (2, '2026-05-01T00:00:00Z')"));
        Statement changed =
                Statement.of(query.sql() + " AND done = 0", query.parameters().toArray());
        StepVerifier.create(node.subscribe(changed, DURABLE.from(before.subscription, before.changeId)))
                .expectError(SubscriptionLostException.class)
                .verify(SOON);

        Subscriber after = resume(query, before);

        assertThat(after.result()).hasSize(2);
        assertThat(after.events).noneMatch(RowSnapshot.class::isInstance);
        assertThat(after.events).filteredOn(RowChange.class::isInstance).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT id, title FROM todo WHERE done = 0",
                "SELECT t.id, t.title, l.name FROM todo t LEFT JOIN label l ON l.todo_id = t.id",
                "SELECT title, count(*) FROM todo GROUP BY title",
                "SELECT id, title FROM todo ORDER BY title LIMIT 3"
            })
    void deliversMissedChangesAfterRestart(String sql) {
        Statement query = Statement.of(sql);
        for (int i = 0; i < 5; i++) {
            add(node, "before" + i);
        }
        Subscriber subscriber = subscribe(query);
        node.write(Statement.of("DELETE FROM todo WHERE id = 'before0'"));
        awaitResult(subscriber, query);
        subscriber.unsubscribe();
        node.write(Statement.of("UPDATE todo SET title = 'another' WHERE id = 'before1'"));

        restart(() -> {});
        node.write(Statement.of("UPDATE todo SET title = 'a third' WHERE id = 'before2'"));
        Subscriber resumed = resume(query, subscriber);

        assertThat(resumed.subscription).isEqualTo(subscriber.subscription);
        assertThat(resumed.changeId).isGreaterThan(subscriber.changeId);
        add(node, "after");
        awaitResult(resumed, query);
    }

    @Test
    void reportsUpdateWithSameRowIdAfterRestart() {
        add(node, "1");
        add(node, "2");
        Subscriber subscriber = subscribe(TITLES);
        Map<Long, Row> before = Map.copyOf(subscriber.rows);
        subscriber.unsubscribe();
        cluster.stop(node);
        node = cluster.start("a");
        node.write(Statement.of("UPDATE todo SET title = 'changed' WHERE id = '2'"));
        Subscriber resumed = resume(TITLES, subscriber);
        RowChange change = (RowChange) resumed.events.get(1);

        assertThat(resumed.events).hasSize(2);
        assertThat(change.type()).isEqualTo(SubscriptionEvent.Type.UPDATE);
        assertThat(before.get(change.rowId())).isEqualTo(change.old());
        assertThat(resumed.rows.keySet()).isEqualTo(before.keySet());
    }

    @Test
    void replaysIdenticalEventsAfterRestart() {
        Subscriber subscriber = subscribe(TITLES);
        assertThat(node.subscription(subscriber.subscription)).contains(TITLES);
        Subscriber earlier = subscribe(TITLES);
        earlier.unsubscribe();
        for (int i = 0; i < 3; i++) {
            add(node, "t" + i);
            int changes = i + 1;
            await(() -> assertThat(subscriber.changeId)
                    .isEqualTo((long) changes)); // queued writes would be reported as one step
        }
        node.write(Statement.of("DELETE FROM todo WHERE id = 't1'"));
        await(() -> assertThat(subscriber.changeId).isEqualTo(4));

        restart(() -> {});
        assertThat(node.subscription(subscriber.subscription)).contains(TITLES);
        assertThat(node.subscription(new UUID(1, 2))).isEmpty();
        Subscriber resumed = resume(TITLES, earlier);

        List<SubscriptionEvent> received =
                subscriber.events.stream().filter(RowChange.class::isInstance).toList();
        assertThat(resumed.events.stream().skip(1).toList()).isEqualTo(received);
    }

    @Test
    void sharesResumedSubscriptionWithEqualQuery() {
        add(node, "1");
        Subscriber subscriber = subscribe(TITLES);
        subscriber.unsubscribe();
        restart(() -> {});
        add(node, "2");
        Subscriber fresh = subscribe(Statement.of("select ID,  title -- of those to do\n FROM todo WHERE done=0;"));
        Subscriber resumed = resume(TITLES, subscriber);

        assertThat(fresh.subscription).isEqualTo(subscriber.subscription);
        assertThat(fresh.rows).isEqualTo(resumed.rows);
        assertThat(node.status().subscriptions()).hasSize(1);
    }

    @Test
    void losesNonDurableSubscriptionOnRestart() {
        Subscriber subscriber = new Subscriber();
        subscriber.running = node.subscribe(TITLES).subscribe(subscriber::receive, failure -> {});
        await(() -> assertThat(subscriber.events).hasSize(2));
        restart(() -> {});
        expectLost(subscriber);
        subscribe(Statement.of("SELECT id FROM todo")); // creates a journal, which lacks the first query
        expectLost(subscriber);
    }

    private void expectLost(Subscriber subscriber) {
        StepVerifier.create(node.subscribe(
                        TITLES, SubscriptionOptions.DEFAULT.from(subscriber.subscription, subscriber.changeId)))
                .expectError(SubscriptionLostException.class)
                .verify(SOON);
    }

    @Test
    void discardsDamagedJournal() {
        Subscriber subscriber = subscribe(TITLES);
        Path journal = cluster.database("a").resolveSibling("corrosion.db-subscriptions");
        restart(() -> {
            try {
                Files.writeString(journal, "this is not a database, and was never one".repeat(100));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        expectLost(subscriber);
        assertThat(subscribe(TITLES).subscription).isNotEqualTo(subscriber.subscription);
    }

    @Test
    void discardsJournalOfAnotherActorId() throws IOException {
        Subscriber subscriber = subscribe(TITLES);
        subscriber.unsubscribe();
        restart(() -> {
            try { // a node with a copied file gets another actor ID
                Path file = cluster.database("a");
                Path copy = file.resolveSibling("copy");
                Files.copy(file, copy);
                Files.delete(file);
                Files.move(copy, file);
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        });
        expectLost(subscriber);
    }

    @Test
    void rejectsQueryWhenJournalIsFull() {
        SubscriptionLimits small = SubscriptionLimits.builder().journalBytes(1).build();
        cluster.stop(node);
        node = cluster.start(cluster.options("a", TestCluster.NO_SECRET).subscriptions(small));
        StepVerifier.create(node.subscribe(TITLES, DURABLE))
                .expectErrorSatisfies(failure -> assertThat(failure).hasMessageContaining("raise the limit"))
                .verify(SOON);
    }
}
