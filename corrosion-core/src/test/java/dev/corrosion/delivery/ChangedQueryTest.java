package dev.corrosion.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/** Releases of an application, one after the other, whose listener of the same name has different queries. */
@Tag("medium")
class ChangedQueryTest {

    private static final String ORDERS = "CREATE TABLE orders (id TEXT PRIMARY KEY, total INTEGER, country TEXT);";
    private static final Statement TOTALS = Statement.of("SELECT id, total FROM orders");
    private static final Statement COUNTRIES = Statement.of("SELECT id, country FROM orders");
    private static final Statement GERMAN = Statement.of("SELECT id, total FROM orders WHERE country = 'DE'");
    private static final Statement ALL = Statement.of("SELECT * FROM orders");

    private final Path directory;

    ChangedQueryTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private static Corrosion open(Path directory, String orders) {
        return Corrosion.open(CorrosionOptions.builder()
                .database(directory.resolve("corrosion.db"))
                .host("127.0.0.1")
                .port(0)
                .schema("orders", orders + DeliveryTables.SCHEMA)
                .build());
    }

    private void writeBetweenReleases(String sql) {
        try (Corrosion node = open(directory, ORDERS)) {
            node.write(Statement.of(sql));
        }
    }

    /** Application with one node, from its start to its end. */
    private static final class Release implements AutoCloseable {

        final Corrosion node;
        private final Scheduler workers = Schedulers.newBoundedElastic(4, 1000, "workers");
        private final Scheduler thread = Schedulers.newSingle("delivery");
        private final List<String> calls = new CopyOnWriteArrayList<>();
        private final SharedDelivery delivery;

        Release(Path directory, String orders, Statement query, String... key) {
            node = open(directory, orders);
            delivery = SharedDelivery.start(
                    new CorrosionDeliveryNode(node, workers, thread),
                    new DeliveryOptions(
                            "mailer",
                            query,
                            List.of(key),
                            1,
                            3,
                            Duration.ofSeconds(1),
                            Duration.ofSeconds(1),
                            Duration.ZERO,
                            "",
                            DeliveryOptions.Kind.ALL_ROWS),
                    node.explain(query).columns(),
                    change -> {
                        calls.add(change.type() + " " + change.row().get("id"));
                        return CompletableFuture.completedFuture(true);
                    });
        }

        void write(String sql) {
            node.write(Statement.of(sql));
        }

        /** Waits until everything is handled, with a row that is written last, and returns the other calls. */
        List<String> calls() {
            String last = "last" + System.nanoTime();
            write("INSERT INTO orders (id, total, country) VALUES ('" + last + "', 0, 'DE')");
            // On the thread of the delivery, which counts the waiting rows only after it has begun their calls.
            await().until(() -> CompletableFuture.supplyAsync(
                            () -> calls.contains("INSERT " + last) && delivery.waiting() == 0, thread::schedule)
                    .join());
            return calls.stream().filter(call -> !call.contains("last")).toList();
        }

        List<Row> marksOf(int query) {
            return node.query(
                    Statement.of("SELECT row_key FROM corrosion_deliveries WHERE state & 0xffffff = ?", query));
        }

        @Override
        public void close() {
            delivery.stop().toCompletableFuture().join();
            node.close();
            workers.dispose();
            thread.dispose();
        }
    }

    private Release release(Statement query) {
        return new Release(directory, ORDERS, query, "id");
    }

    private void firstRelease(Statement query) {
        try (Release first = release(query)) {
            first.write("INSERT INTO orders VALUES ('a', 1, 'DE'), ('b', 2, 'DE'), ('c', 3, 'FR')");
            assertThat(first.calls()).containsExactlyInAnyOrder("INSERT a", "INSERT b", "INSERT c");
        }
    }

    @Test
    void deliversOnlyWhatHasChangedSinceTheOtherRelease() {
        firstRelease(TOTALS);
        writeBetweenReleases("UPDATE orders SET total = 10 WHERE id = 'a'");
        try (Release second = release(COUNTRIES)) {
            assertThat(second.calls()).containsExactly("UPDATE a");
        }
        try (Release second = release(COUNTRIES)) {
            assertThat(second.calls()).isEmpty();
        }
    }

    @Test
    void losesNoChangeThatOnlyTheLaterQueryShows() {
        firstRelease(TOTALS);
        try (Release second = release(COUNTRIES)) {
            int query = RowState.query(COUNTRIES, List.of("id"), List.of("id", "country"));
            await().until(() -> second.marksOf(query).size() == 4);
        }
        writeBetweenReleases("UPDATE orders SET country = 'IT' WHERE id = 'a'");
        try (Release second = release(COUNTRIES)) {
            assertThat(second.calls()).containsExactly("UPDATE a");
        }
    }

    @Test
    void aRollbackRepeatsNothing() {
        firstRelease(TOTALS);
        try (Release second = release(GERMAN)) {
            assertThat(second.calls()).isEmpty();
        }
        try (Release first = release(TOTALS)) {
            assertThat(first.calls()).isEmpty();
        }
    }

    @Test
    void anotherKeyRepeatsNothing() {
        firstRelease(ALL);
        writeBetweenReleases("UPDATE orders SET total = 10 WHERE id = 'a'");
        writeBetweenReleases("DELETE FROM orders WHERE id = 'b'");
        try (Release second = new Release(directory, ORDERS, ALL, "country", "id")) {
            assertThat(second.calls()).containsExactly("UPDATE a");
        }
    }

    @Test
    void aNewColumnRepeatsNothingIfTheQuerySelectsAll() {
        try (Release first = release(ALL)) {
            first.write("INSERT INTO orders VALUES ('a', 1, 'DE')");
            assertThat(first.calls()).containsExactly("INSERT a");
            String wider = ORDERS.replace("country TEXT", "country TEXT, city TEXT");
            first.node.migrate(
                    List.of(new CorrosionOptions.SchemaSource("orders", wider + DeliveryTables.SCHEMA)), false);
            assertThat(first.calls()).containsExactly("INSERT a");
        }
        String wider = ORDERS.replace("country TEXT", "country TEXT, city TEXT");
        try (Release second = new Release(directory, wider, ALL, "id")) {
            assertThat(second.calls()).isEmpty();
            second.write("UPDATE orders SET city = 'Berlin' WHERE id = 'a'");
            assertThat(second.calls()).containsExactly("UPDATE a");
        }
    }
}
