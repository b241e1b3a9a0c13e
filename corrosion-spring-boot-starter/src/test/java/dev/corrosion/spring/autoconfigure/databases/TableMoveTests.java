package dev.corrosion.spring.autoconfigure.databases;

import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.ORDERS;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.global;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.items;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.own;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.refusal;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.values;
import static dev.corrosion.spring.autoconfigure.databases.DatabaseApplications.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.spring.Change;
import dev.corrosion.spring.listener.CorrosionListener;
import dev.corrosion.spring.listener.CorrosionListeners;
import dev.corrosion.spring.listener.Delivery;
import dev.corrosion.sql.UncheckedWrites;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;

/** An application moves its tables from the global database to a named one. */
@Tag("long")
@NullUnmarked
class TableMoveTests {

    private static final String SHOP = "corrosion.database.name=shop";
    private static final String MOVE = "corrosion.database.existing-tables=move";
    private static final String LINES =
            "CREATE TABLE lines (\"order\" INTEGER NOT NULL, item TEXT NOT NULL, price REAL, PRIMARY KEY (\"order\", item));";
    private static final String MANY =
            "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 1500) ";

    private final DatabaseApplications cluster;

    TableMoveTests(@TempDir Path directory) {
        this.cluster = new DatabaseApplications(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    static class Mailer {

        final List<String> mailed = new CopyOnWriteArrayList<>();

        record Order(long id, String item) {}

        @CorrosionListener(value = "SELECT id, item FROM orders", name = "mail", delivery = Delivery.ONE_INSTANCE)
        void mail(Change<Order> change) {
            mailed.add(change.value().item());
        }
    }

    private static void mailer(GenericApplicationContext context) {
        context.registerBean(Mailer.class);
    }

    private void formerRelease() {
        ConfigurableApplicationContext former = cluster.start("shop-1", ORDERS);
        write(former, "INSERT INTO orders VALUES (1, 'tea', x'00ff')");
        cluster.stop(former);
    }

    /** Otherwise the copy of a slower instance would beat what the application has written after the move. */
    @Test
    void movedRowsDoNotCountAsTheLatestWrite() {
        String flags =
                "CREATE TABLE flags (name TEXT PRIMARY KEY, v TEXT NOT NULL /* @corrosion latest-write-wins */);";
        String versions = "SELECT col_version > 1 FROM corrosion_changes WHERE \"table\" = 'flags' AND cid = 'v'";
        ConfigurableApplicationContext former = cluster.start("shop-1", flags);
        write(former, "INSERT INTO flags VALUES ('x', 'old')");
        cluster.stop(former);

        ConfigurableApplicationContext moved = cluster.start("shop-2", flags, SHOP, MOVE);

        assertThat(values(own(moved), versions)).containsExactly(0L);
        write(moved, "UPDATE flags SET v = 'new'");
        assertThat(values(own(moved), versions)).containsExactly(1L);
    }

    @Test
    void movesRowsAndWhatListenersHaveHandled() {
        ConfigurableApplicationContext former = cluster.start("shop-1", ORDERS + LINES, TableMoveTests::mailer);
        write(former, "INSERT INTO orders VALUES (1, 'mailed', x'00ff')");
        write(former, MANY + "INSERT INTO lines SELECT i / 7, 'item ' || i, i / 3.0 FROM n");
        await().until(() -> former.getBean(Mailer.class).mailed.contains("mailed"));
        former.getBean(CorrosionListeners.class).stop();
        write(former, "INSERT INTO orders VALUES (2, 'open', NULL)");
        write(
                former,
                "INSERT INTO corrosion_listener_queries VALUES ('foreign', 1, 'SELECT * FROM named_database_holders', '', '', '')");
        List<Object> lines = values(own(former), "SELECT * FROM lines ORDER BY 1, 2");
        cluster.stop(former);

        ConfigurableApplicationContext moved =
                cluster.start("shop-2", ORDERS + LINES, TableMoveTests::mailer, SHOP, MOVE);
        assertThat(values(own(moved), "SELECT * FROM lines ORDER BY 1, 2"))
                .hasSize(4500)
                .isEqualTo(lines);
        assertThat(values(own(moved), "SELECT hex(photo) FROM orders WHERE id = 1"))
                .containsExactly("00FF");
        assertThat(values(own(moved), "SELECT listener FROM corrosion_listener_queries"))
                .doesNotContain("foreign");
        write(moved, "INSERT INTO orders VALUES (3, 'new', NULL)");
        List<String> mailed = moved.getBean(Mailer.class).mailed;
        await().until(() -> mailed.containsAll(List.of("open", "new")));
        assertThat(mailed).doesNotContain("mailed");

        write(moved, "DELETE FROM lines");
        ConfigurableApplicationContext second =
                cluster.start("shop-1", ORDERS + LINES, TableMoveTests::mailer, SHOP, MOVE);
        assertThat(values(own(second), "SELECT * FROM lines"))
                .as("rows are copied once")
                .isEmpty();
    }

    @Test
    void movesChildrenBeforeTheirParentsAndOrphans() {
        String schema = "CREATE TABLE bills (id TEXT PRIMARY KEY, orders INTEGER REFERENCES orders);" + ORDERS;
        ConfigurableApplicationContext former = cluster.start("shop-1", schema);
        write(former, "INSERT INTO orders VALUES (1, 'tea', NULL)");
        write(former, UncheckedWrites.mark("INSERT INTO bills VALUES ('b', 1), ('orphan', 2)"));
        cluster.stop(former);

        ConfigurableApplicationContext moved = cluster.start("shop-2", schema, SHOP, MOVE);

        assertThat(values(own(moved), "SELECT id FROM bills ORDER BY id")).containsExactly("b", "orphan");
        assertThatThrownBy(() -> write(moved, "DELETE FROM orders")).hasMessageContaining("FOREIGN KEY");
    }

    @Test
    void needsADecisionAboutExistingRows() {
        formerRelease();

        assertThat(refusal(() -> cluster.start("shop-1", ORDERS, SHOP)))
                .contains("[orders]", "corrosion.database.existing-tables=move");
        assertThat(refusal(() -> cluster.start(
                        "shop-1", "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT);", SHOP, MOVE)))
                .contains("values in the columns [photo]");

        assertThat(items(cluster.start("shop-1", ORDERS, SHOP, MOVE))).containsExactly("tea");
        assertThat(items(cluster.start(
                        "billing-1",
                        ORDERS,
                        "corrosion.database.name=billing",
                        "corrosion.database.existing-tables=ignore")))
                .isEmpty();
    }

    @Test
    void movesWithoutTriggersAfterIgnore() {
        String schema = ORDERS + """
                CREATE TABLE outbox (id INTEGER PRIMARY KEY);
                CREATE TRIGGER ordered AFTER INSERT ON orders BEGIN INSERT INTO outbox VALUES (new.id); END;
                """;
        ConfigurableApplicationContext former = cluster.start("shop-1", schema);
        write(former, MANY + "INSERT INTO orders (id, item) SELECT i, 'tea' FROM n");
        write(former, "DELETE FROM outbox");
        cluster.stop(former);
        cluster.stop(cluster.start("shop-1", schema, SHOP, "corrosion.database.existing-tables=ignore"));

        ConfigurableApplicationContext moved = cluster.start("shop-1", schema, SHOP, MOVE);

        assertThat(values(own(moved), "SELECT (SELECT count(*) FROM orders), count(*) FROM outbox"))
                .containsExactly(1500L, 0L);
    }

    @Test
    void waitsForTheFormerReleaseAndReportsLaterWrites() {
        ConfigurableApplicationContext former = cluster.start("shop-1", ORDERS);
        ConfigurableApplicationContext other =
                cluster.start("import-1", ORDERS.replaceFirst("\\(", "(/* @corrosion shared */ "));
        CompletableFuture<ConfigurableApplicationContext> moving = CompletableFuture.supplyAsync(
                () -> cluster.start("shop-2", ORDERS, SHOP, MOVE), task -> new Thread(task).start());
        await().ignoreExceptions().until(() -> !values(own(former), "SELECT id FROM named_database_holders")
                .isEmpty());
        write(former, "INSERT INTO orders (item) VALUES ('last')");
        assertThat(moving).isNotDone();
        cluster.stop(former);

        ConfigurableApplicationContext moved = moving.join();
        assertThat(items(moved)).containsExactly("last");

        write(other, "INSERT INTO orders (item) VALUES ('late')");
        await().until(() ->
                own(moved).status().warnings().stream().anyMatch(text -> text.contains("written after its move")));
    }

    @Test
    void doesNotMoveFromCopyThatMayLackTheLastWrites() {
        ConfigurableApplicationContext first = cluster.start("shop-1", ORDERS);
        ConfigurableApplicationContext last = cluster.start("shop-2", ORDERS);
        write(last, "INSERT INTO orders VALUES (1, 'deleted', NULL)");
        await().until(() -> !items(first).isEmpty());
        first.close();
        write(last, "DELETE FROM orders");
        write(last, "INSERT INTO orders VALUES (2, 'late', NULL)");
        last.close();
        cluster.bystander.close();

        assertThat(refusal(() -> cluster.start("shop-1", ORDERS, SHOP, MOVE, "corrosion.readiness.timeout=7s")))
                .contains("reaches no other member", "Start the other instances");

        String seed = "corrosion.cluster.bootstrap=127.0.0.1:"
                + own(cluster.start("other-1", "", "corrosion.cluster.bootstrap="))
                        .status()
                        .address()
                        .getPort();
        cluster.start("shop-2", ORDERS, seed, SHOP, MOVE);
        assertThat(items(cluster.start("shop-1", ORDERS, seed, SHOP, MOVE))).containsExactly("late");
    }

    @Test
    void destructiveSchemaDoesNotDeleteTheSource() {
        String alone = "corrosion.cluster.bootstrap=";
        String destructive = "corrosion.schema.allow-destructive=true";
        try (ConfigurableApplicationContext former = cluster.start("shop-1", ORDERS, alone)) {
            write(former, "INSERT INTO orders (item) VALUES ('tea')");
        }

        ConfigurableApplicationContext moved = cluster.start("shop-1", ORDERS, alone, destructive, SHOP, MOVE);

        assertThat(items(moved)).containsExactly("tea");
        assertThat(values(global(moved), "SELECT item FROM orders")).containsExactly("tea");
    }
}
