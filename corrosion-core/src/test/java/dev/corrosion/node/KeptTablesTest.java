package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.awaitCluster;
import static dev.corrosion.node.TestCluster.awaitMembers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.Statement;
import dev.corrosion.WriteException;
import dev.corrosion.WriteResult;
import dev.corrosion.node.snapshot.SnapshotPolicy;
import dev.corrosion.schema.EarlierDeclarations;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clusters of applications with different tables, and of releases that are rolled back. */
@Tag("medium")
class KeptTablesTest {

    private static final SnapshotPolicy AT_ONCE = new SnapshotPolicy(1, Long.MAX_VALUE, 1, 0);

    private static final String ORDERS = "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT COLLATE NOCASE,"
            + " amount INTEGER NOT NULL DEFAULT 1 CHECK (amount > 0));";
    private static final String AROUND_ORDERS = "CREATE INDEX by_item ON orders (item);"
            + "CREATE VIEW items AS SELECT item FROM orders;"
            + "CREATE TRIGGER checked BEFORE UPDATE ON orders BEGIN SELECT 1; END;";
    private static final String RELEASE_1 = "CREATE TABLE t (id TEXT PRIMARY KEY, a TEXT);";
    private static final String RELEASE_2 = "CREATE TABLE t (id TEXT PRIMARY KEY, a TEXT, b TEXT);";

    private final TestCluster cluster;

    KeptTablesTest(@TempDir Path directory) {
        cluster = new TestCluster(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** The application is the name of the node without its number. */
    private CorrosionOptions.Builder options(String node, String schema) {
        return cluster.withoutSchema(node, TestCluster.NO_SECRET)
                .application(node.replaceAll("\\d", ""))
                .schema(schema);
    }

    private Corrosion start(String node, String schema) {
        return cluster.start(options(node, schema));
    }

    private Corrosion join(String node, String schema, boolean bySnapshot) {
        Corrosion joined = cluster.start(options(node, schema), bySnapshot ? AT_ONCE : SnapshotPolicy.NEVER);
        await().until(() -> joined.status().activity().sync().synced());
        await().until(() -> count(joined, "corrosion.snapshots.installed") > 0 == bySnapshot);
        return joined;
    }

    private static long count(Corrosion node, String counter) {
        return node.status().counters().getOrDefault(counter, 0L);
    }

    /** Returns when the version is flushed: a node that joins earlier is synced without it. */
    private static void write(Corrosion node, String... sql) {
        WriteResult written = node.write(Stream.of(sql).map(Statement::of).toArray(Statement[]::new));
        node.await(written.actorId(), written.version(), Duration.ofMinutes(2));
    }

    private static String rows(Corrosion node, String sql) {
        return node.query(Statement.of(sql)).stream()
                .map(row -> row.values().toString())
                .collect(Collectors.joining());
    }

    private static void awaitRows(Corrosion node, String sql, String rows) {
        await().ignoreException(CorrosionException.class)
                .untilAsserted(() -> assertThat(rows(node, sql)).isEqualTo(rows));
    }

    private static void order(Corrosion node, int orders) {
        write(
                node,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + orders
                        + ") INSERT INTO orders SELECT 'order-' || i, 'tea', i FROM n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowExistsWhereNoneOfItsColumnsIsDeclared(boolean bySnapshot) {
        Corrosion one = start("shop1", RELEASE_1);
        write(one, "INSERT INTO t VALUES ('before', 'x')");
        Corrosion renamed = join("shop2", RELEASE_1.replace("a TEXT", "b BLOB"), bySnapshot);
        write(one, "INSERT INTO t VALUES ('later', 'x')");

        awaitRows(renamed, "SELECT * FROM t ORDER BY id", "[before, null][later, null]");
    }

    @Test
    void deletionOfManyRowsLeavesNoValueOfAnUndeclaredColumn() {
        Corrosion older = start("shop1", RELEASE_1);
        Corrosion newer = start("shop2", RELEASE_2);
        write(
                newer,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 20000)"
                        + " INSERT INTO t SELECT i, 'a', 'b' FROM n");
        awaitRows(older, "SELECT count(*) FROM __corrosion_parked", "[20000]");

        write(newer, "DELETE FROM t WHERE id <> '1'");

        awaitRows(older, "SELECT count(*) FROM t", "[1]");
        assertThat(rows(older, "SELECT count(*) FROM __corrosion_parked")).isEqualTo("[1]");
    }

    private static long pages(Corrosion node) {
        return node.query(Statement.of("SELECT count(*) AS n FROM dbstat"))
                .get(0)
                .getLong("n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void destructiveMigrationLeavesTablesOfOthers(boolean bySnapshot) {
        Corrosion shop = start("shop1", ORDERS + AROUND_ORDERS);
        order(shop, 2000);
        Corrosion mail = join("mail", RELEASE_2, true);
        awaitCluster(shop, mail);
        cluster.stop(shop);
        // Otherwise it would remember the shop as running, and the next node would wait until that is declared down.
        awaitMembers(mail, 0);
        cluster.stop(mail);

        CorrosionOptions.Builder next = options("mail", RELEASE_1).allowDestructiveSchema(true);
        String plan = Corrosion.plan(next.build()).toString();
        cluster.start(next);
        Corrosion replaced = join("shop2", ORDERS + AROUND_ORDERS, bySnapshot);

        assertThat(rows(replaced, "SELECT count(*) FROM items")).isEqualTo("[2000]");
        assertThat(plan).doesNotContain("orders");
        assertThatThrownBy(() -> write(replaced, "UPDATE orders SET amount = 0"))
                .hasMessageContaining("CHECK");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rollbackKeepsAndRelaysColumn(boolean bySnapshot) {
        Corrosion node = start("app1", RELEASE_2);
        write(node, "INSERT INTO t VALUES ('x', 'a', 'b')");
        cluster.stop(node);

        Corrosion back = start("app1", RELEASE_1);
        write(back, "INSERT INTO t VALUES ('y', 'a')");
        Corrosion newer = join("app2", RELEASE_2, bySnapshot);

        assertThat(rows(back, "SELECT * FROM t ORDER BY id")).isEqualTo("[x, a][y, a]");
        assertThat(rows(newer, "SELECT * FROM t ORDER BY id")).isEqualTo("[x, a, b][y, a, null]");
        assertThat(back.status().warnings()).isEmpty();
        assertThat(newer.status().warnings()).isEmpty();
    }

    @Test
    void writeAfterDestructiveRollbackWins() {
        Corrosion one = start("app1", RELEASE_2);
        write(one, "INSERT INTO t VALUES ('x', 'a', 'first')");
        write(one, "UPDATE t SET b = 'second'");
        cluster.stop(join("app2", RELEASE_2, false));
        cluster.stop(cluster.start(options("app2", RELEASE_1).allowDestructiveSchema(true)));

        Corrosion again = start("app2", RELEASE_2);

        assertThat(rows(again, "SELECT b FROM t")).isEqualTo("[second]");
        write(again, "UPDATE t SET b = 'a third'");
        awaitRows(one, "SELECT b FROM t", "[a third]");
    }

    @Test
    void takesSnapshotOfNewerRelease() {
        Corrosion newer =
                start("app1", "CREATE TABLE t (b TEXT, a TEXT, id TEXT PRIMARY KEY); CREATE INDEX i ON t (b)");
        write(newer, "INSERT INTO t VALUES ('b', 'a', 'x')");

        Corrosion older = join("app2", RELEASE_1, true);

        assertThat(rows(older, "SELECT * FROM t")).isEqualTo("[x, a]");
        older.migrate(List.of(new SchemaSource("next", RELEASE_2)), false);
        assertThat(rows(older, "SELECT * FROM t")).isEqualTo("[x, a, b]");
    }

    @Test
    void keeperNeedsTheSpaceOfTheOwner() {
        int orders = 5000;
        Duration retention = Duration.ofSeconds(1);
        Corrosion shop = cluster.start(options("shop", ORDERS).tombstoneRetention(retention));
        order(shop, orders);
        Corrosion keeper =
                cluster.start(options("mail", RELEASE_1).tombstoneRetention(retention), SnapshotPolicy.NEVER);
        await().until(() -> keeper.status().activity().sync().synced());
        assertThat(pages(keeper)).isLessThan(pages(shop) * 12 / 10);

        write(shop, "DELETE FROM orders WHERE amount > 10");

        await().until(() ->
                Stream.of(shop, keeper).allMatch(node -> count(node, "corrosion.tombstones.collected") == orders - 10));
        assertThat(pages(keeper)).isLessThan(pages(shop) * 12 / 10);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void tablesOfOthersAreReadOnlyHoweverTheNodeJoined(boolean bySnapshot) {
        Corrosion shop = start("shop", ORDERS + AROUND_ORDERS);
        order(shop, 1);

        Corrosion keeper = join("mail", "", bySnapshot);

        assertThat(keeper.status().warnings()).isEmpty();
        assertThat(rows(keeper, "SELECT * FROM orders WHERE item = 'TEA'")).isEqualTo("[order-1, tea, 1]");
        assertThat(rows(keeper, "SELECT name FROM sqlite_schema WHERE name IN ('by_item', 'items', 'checked')"))
                .isEmpty();
        assertThatThrownBy(() -> write(keeper, "DELETE FROM orders"))
                .isInstanceOf(WriteException.class)
                .hasMessageContaining("does not declare the table orders");

        shop.migrate(List.of(new SchemaSource("next", ORDERS.replace("));", "), state TEXT DEFAULT 'NEW')"))), false);
        awaitRows(keeper, "SELECT * FROM orders", "[order-1, tea, 1, NEW]");
        cluster.stop(shop);
        assertThat(rows(join("late", "", bySnapshot), "SELECT * FROM orders")).isEqualTo("[order-1, tea, 1, NEW]");
    }

    static Stream<Arguments> conflicts() {
        return Stream.of(true, false)
                .flatMap(bySnapshot -> Stream.of(
                        arguments("orders (id TEXT PRIMARY KEY, total INT)", "total", bySnapshot),
                        arguments(
                                "orders (id TEXT, item TEXT, PRIMARY KEY (id, item))",
                                "id TEXT, item TEXT",
                                bySnapshot),
                        arguments("orders (id TEXT PRIMARY KEY, item TEXT CHECK (item <> 'tea'))", "'tea'", bySnapshot),
                        arguments("Orders (id TEXT PRIMARY KEY, item TEXT)", "Orders", bySnapshot)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void reportsConflictOfKeysAndReplicatesTheRest(boolean bySnapshot) {
        reportsConflictAndReplicatesTheRest("orders (id INTEGER PRIMARY KEY, item TEXT)", "id INTEGER", bySnapshot);
    }

    @ParameterizedTest
    @MethodSource("conflicts")
    void reportsConflictAndReplicatesTheRest(String table, String difference, boolean bySnapshot) {
        Corrosion first = start("shop1", ORDERS + RELEASE_1);
        write(first, "INSERT INTO orders VALUES ('007', 'tea', 1), ('x', 'tea', 2)", "INSERT INTO t VALUES ('x', 'a')");
        cluster.stop(join("mail", "", false));
        cluster.stop(first);
        EarlierDeclarations.add(cluster.database("shop1"), "billing", RELEASE_1 + "CREATE TABLE " + table);
        Corrosion shop = start("shop1", ORDERS + RELEASE_1);

        Corrosion billing = join("billing", RELEASE_1 + "CREATE TABLE " + table, bySnapshot);

        assertThat(rows(billing, "SELECT * FROM t")).isEqualTo("[x, a]");
        for (Corrosion node : List.of(shop, billing)) {
            await().untilAsserted(() -> assertThat(node.status().warnings())
                    .anySatisfy(warning -> assertThat(warning).contains("shop", "billing", "orders", difference)));
        }
        cluster.stop(shop);
        Corrosion replaced = join("shop2", ORDERS, bySnapshot);
        assertThat(rows(replaced, "SELECT * FROM orders ORDER BY id")).isEqualTo("[007, tea, 1][x, tea, 2]");

        billing.migrate(List.of(new SchemaSource("without orders", RELEASE_1)), false);
        awaitRows(billing, "SELECT id, item, amount FROM orders ORDER BY id", "[007, tea, 1][x, tea, 2]");
        for (Corrosion node : List.of(replaced, billing)) {
            await().untilAsserted(() ->
                    assertThat(node.status().warnings()).noneMatch(warning -> warning.contains("orders")));
        }
    }
}
