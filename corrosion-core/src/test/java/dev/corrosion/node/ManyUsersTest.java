package dev.corrosion.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.NodeActivity;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.Timing;
import dev.corrosion.internal.DeliveryScheduler;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.sql.ModuleQuery;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.Context;

/** Each user has their own live query, which costs and delays the others nothing. */
class ManyUsersTest {

    private static final int USERS = 12;
    private static final String SCHEMA = """
            CREATE TABLE rooms (id INTEGER PRIMARY KEY NOT NULL, name TEXT);
            CREATE TABLE members (user INTEGER NOT NULL, room INTEGER NOT NULL, PRIMARY KEY (user, room));
            CREATE TABLE messages (id INTEGER PRIMARY KEY NOT NULL, room INTEGER, author INTEGER, seen INTEGER, text TEXT);
            CREATE TABLE marks (id INTEGER PRIMARY KEY NOT NULL);
            CREATE VIEW unseen AS SELECT id, room, text FROM messages WHERE seen = 0;""";
    private static final String INBOX =
            "SELECT m.text FROM members b JOIN messages m ON m.room = b.room WHERE b.user = ?1";

    private final Corrosion node;
    private final Map<Statement, List<Row>> results = new ConcurrentHashMap<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();

    ManyUsersTest(@TempDir Path directory) {
        node = Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("chat.db"))
                .schema(SCHEMA)
                .host("127.0.0.1")
                .port(0)
                .build());
        node.write(
                Statement.of(
                        "WITH RECURSIVE n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n LIMIT ?) INSERT INTO rooms SELECT i, '' FROM n",
                        USERS),
                Statement.of("INSERT INTO members SELECT id, id FROM rooms"));
    }

    @AfterEach
    void close() {
        released.complete(true);
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT text FROM messages WHERE room = ?1 ORDER BY id DESC LIMIT 20",
                "SELECT count(*), max(text) FROM messages WHERE room = ?1 AND seen = 0",
                INBOX,
                "SELECT text FROM messages WHERE room = ?1 OR author IN ()",
                "SELECT text FROM messages WHERE (room, seen) IN ((?1, 0), (?1, 1))",
                "SELECT text FROM messages WHERE (room, seen) IN (VALUES (?1, 0))",
                "SELECT text FROM messages WHERE ?1 = -1 OR room = ?1",
                "SELECT text FROM messages WHERE room = ?1 OR author = ?1",
                "SELECT text FROM messages WHERE ?1 IS NULL OR ?1 IN (room, author)",
                "SELECT text FROM messages WHERE room IN (SELECT room FROM members WHERE user = ?1)",
                "SELECT text FROM messages WHERE room IN (SELECT ?1 UNION SELECT room FROM members WHERE user = ?1)",
                "SELECT text FROM messages m WHERE EXISTS (SELECT 1 FROM members WHERE room = m.room AND user = ?1)",
                "SELECT (SELECT max(text) FROM messages WHERE room = r.id) FROM rooms r JOIN members b ON b.room = r.id WHERE b.user = ?1",
                "SELECT text FROM unseen WHERE room = ?1",
                "SELECT text FROM members LEFT JOIN unseen USING (room) WHERE user = ?1",
                "SELECT text FROM messages WHERE id = (SELECT max(id) FROM messages WHERE room = ?1)",
                "WITH last AS (SELECT room, max(text) AS text FROM messages GROUP BY room) SELECT text FROM last WHERE room = ?1",
                "SELECT text FROM (SELECT *, rank() OVER (PARTITION BY room ORDER BY id) AS n FROM messages) WHERE room = ?1 AND n < 3",
                "SELECT text FROM messages WHERE room = ?1 UNION SELECT text FROM messages, json_each('[1]') WHERE author = ?1"
            })
    void evaluatesAWriteOnlyForTheUsersWhomItConcerns(String sql) {
        followAll(user -> Statement.of(sql, user));

        assertThat(evaluationsOf("INSERT INTO messages VALUES (1, 3, 3, 0, 'new')"))
                .isEqualTo(1);
        assertThat(evaluationsOf("UPDATE messages SET text = 'edited'")).isEqualTo(1);
        assertThat(evaluationsOf("UPDATE messages SET room = 4, author = 4")).isEqualTo(2);
        assertThat(evaluationsOf("REPLACE INTO messages VALUES (1, 5, 5, 0, 'replaced')"))
                .isEqualTo(2);
        assertThat(evaluationsOf(
                        "UPDATE messages SET id = 2, room = 6, author = 6",
                        "INSERT INTO messages VALUES (1, 6, 6, 0, 'same key')"))
                .isEqualTo(2);
        assertThat(evaluationsOf("DELETE FROM messages")).isEqualTo(1);
        assertThat(node.explain(Statement.of(sql, 0)).reason())
                .contains("writes to messages are routed")
                .doesNotContain("every such query");
    }

    @ParameterizedTest
    @CsvSource({
        "seen = TRUE, 0, 1",
        "seen IS TRUE, 0, 2",
        "seen, NULL, 0.5",
        "NOT seen, 1, 0",
        "seen = false, 1, 0",
        "seen ISNULL, 0, NULL"
    })
    void routesByTruthValues(String condition, String other, String meeting) {
        followAll(user -> Statement.of("SELECT text FROM messages WHERE room = ? OR " + condition, user));

        assertThat(evaluationsOf("INSERT INTO messages VALUES (1, 3, 3, " + other + ", 'new')"))
                .isEqualTo(1);
        assertThat(evaluationsOf("UPDATE messages SET seen = " + meeting)).isEqualTo(USERS);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 3, 600})
    void routesByListsOfPairs(int length) {
        followAll(user -> Statement.of(
                "SELECT text FROM messages WHERE author = ? OR (room, id) IN (?)",
                user,
                IntStream.range(0, length).mapToObj(id -> List.of(user, id)).toList()));

        assertThat(evaluationsOf("INSERT INTO messages VALUES (" + length / 2 + ", 3, 4, 0, 'new')"))
                .isEqualTo(length == 0 ? 1 : 2);
    }

    @Test
    void cancelledQueriesCostAWriteNothing() {
        String search = "SELECT text FROM messages WHERE text LIKE ? ORDER BY text LIMIT 20";
        for (int typed = 0; typed < 50; typed++) {
            node.live(Statement.of(search, typed + "%")).blockFirst();
        }
        followAll(user -> Statement.of(search, "user" + user));
        long before = timed(Timing.SUBSCRIPTION_EVALUATION);

        evaluationsOf("INSERT INTO messages VALUES (1, 1, 1, 0, '1')");

        assertThat(timed(Timing.SUBSCRIPTION_EVALUATION) - before).isEqualTo(USERS);
        assertThat(node.status().subscriptions()).hasSize(USERS);
        assertThat(node.live(Statement.of(search, "1%")).blockFirst()).hasSize(1);
    }

    @Test
    void cancelledQueryServesANewSubscriberUntilItsTableIsWritten() {
        Statement query = Statement.of(INBOX, 1);
        node.live(query).blockFirst();
        node.write(Statement.of("INSERT INTO marks VALUES (1)"));
        follow(query);
        await().until(() -> results.containsKey(query));
        assertThat(timed(Timing.SUBSCRIPTION_EVALUATION)).isEqualTo(1);

        node.write(Statement.of("INSERT INTO messages VALUES (1, 1, 1, 0, 'new')"));

        await().untilAsserted(() -> assertThat(results.get(query)).hasSize(1));
    }

    @Test
    void metersShowAQueryOfTier4ThatFallsBehind() {
        holdUp(Statement.of(INBOX + " LIMIT 20", 1));
        follow(Statement.of("SELECT id FROM marks"));
        await().until(() -> results.size() == 1);
        evaluationsOf("UPDATE messages SET text = 'second'");
        evaluationsOf("UPDATE messages SET text = 'third'");

        assertThat(gauge("corrosion.queue.length")).isEqualTo(3);
        assertThat(gauge("corrosion.subscription.backlog.age")).isPositive();
        released.complete(true);
        await().until(() -> gauge("corrosion.queue.length") == 0 && gauge("corrosion.subscription.backlog.age") == 0);
        await().until(() -> timed(Timing.SUBSCRIPTION_LAG) > 0);
    }

    @Test
    void explainsWhichWritesReachEveryQuery() {
        assertThat(node.explain(Statement.of(INBOX, 0)).reason()).contains("for lack of an index, of members(room)");
        assertThat(node.explain(Statement.of("SELECT id FROM messages WHERE id > ?", 0))
                        .reason())
                .contains("writes to messages are not routed");
        assertThat(node.explain(Statement.of("SELECT id FROM unseen WHERE id > ?", 0))
                        .reason())
                .contains("reaches every such query");
    }

    @Test
    void queryThatIsHeldUpFallsBehindAlone() {
        List<SubscriptionEvent> events = holdUp(Statement.of(INBOX, 1));
        follow(Statement.of(INBOX, 2));
        follow(Statement.of("SELECT id FROM marks"));
        await().until(() -> results.size() == 2);

        evaluationsOf("INSERT INTO marks VALUES (1)");
        evaluationsOf("INSERT INTO messages VALUES (2, 2, 2, 0, 'for another user'), (3, 1, 1, 0, 'late')");

        assertThat(events).filteredOn(RowChange.class::isInstance).hasSize(1);
        released.complete(true);
        await().untilAsserted(() ->
                assertThat(events).filteredOn(RowChange.class::isInstance).hasSize(2));
    }

    @Test
    void reportsTheLagOfAQueryWithItsText() {
        follow(Statement.of(INBOX, 2));
        holdUp(Statement.of(INBOX, 1));

        await().untilAsserted(() -> assertThat(NodeInternals.of(node).subscribedQueries())
                .singleElement()
                .satisfies(report -> {
                    assertThat(report.sql()).isEqualTo(INBOX);
                    assertThat(report.queries()).isEqualTo(2);
                    assertThat(report.writes()).containsOnlyKeys("members", "messages");
                    assertThat(report.lagMillis()).isPositive();
                }));
        released.complete(true);
        await().until(() -> Objects.requireNonNull(NodeInternals.of(node).subscribedQueries())
                        .get(0)
                        .lagMillis()
                == 0);
    }

    @Test
    void aSchedulerAndATaskInTheContextOfTheApplicationAreNotUsed() {
        List<String> used = new CopyOnWriteArrayList<>();
        Scheduler scheduler = Schedulers.fromExecutor(task -> {
            used.add("scheduler");
            task.run();
        });
        List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
        node.subscribe(ModuleQuery.of("SELECT id FROM marks"))
                .contextWrite(Context.of(Scheduler.class, scheduler, Runnable.class, (Runnable) () -> used.add("task")))
                .subscribe(events::add);
        await().until(() -> events.size() == 2);

        for (int id = 1; id <= 2; id++) { // the second step begins after the end of the first
            int expected = 2 + id;
            node.write(Statement.of("INSERT INTO marks VALUES (?)", id));
            await().until(() -> events.size() == expected);
        }

        assertThat(used).isEmpty();
    }

    /** Blocks the thread that updates the query, as a costly statement would. */
    private List<SubscriptionEvent> holdUp(Statement query) {
        List<SubscriptionEvent> events = new CopyOnWriteArrayList<>();
        node.subscribe(query)
                .contextWrite(DeliveryScheduler.context(Schedulers.immediate()))
                .subscribe(event -> {
                    events.add(event);
                    if (event instanceof RowChange) {
                        released.join();
                    }
                });
        await().until(() -> events.size() == 2);
        node.write(Statement.of("INSERT INTO messages VALUES (1, 1, 1, 0, 'first')"));
        await().until(() -> events.size() == 3);
        return events;
    }

    private double gauge(String name) {
        return node.operations().metrics().stream()
                .filter(metric -> metric.name().equals(name)
                        && metric.tags().getOrDefault("queue", "subscriptions").equals("subscriptions"))
                .findFirst()
                .orElseThrow()
                .value();
    }

    private long timed(Timing what) {
        return node.status().activity().latencies().stream()
                .filter(latency -> latency.what() == what)
                .mapToLong(NodeActivity.Latency::count)
                .sum();
    }

    private void followAll(IntFunction<Statement> queryOfUser) {
        IntStream.range(0, USERS).mapToObj(queryOfUser).forEach(this::follow);
        await().until(() -> results.size() == USERS);
    }

    private void follow(Statement query) {
        node.live(query).subscribe(rows -> results.put(query, rows));
    }

    /** Writes, and waits until all results are right. */
    private long evaluationsOf(String... writes) {
        long before = evaluations();
        node.write(Stream.of(writes).map(Statement::of).toArray(Statement[]::new));
        // A further subscriber gets its first result when its query has no update left to do.
        results.keySet().forEach(query -> assertThat(node.live(query).blockFirst())
                .containsExactlyInAnyOrderElementsOf(node.query(query)));
        return evaluations() - before;
    }

    private long evaluations() {
        return node.status().subscriptions().stream()
                .mapToLong(NodeStatus.Subscription::evaluations)
                .sum();
    }
}
