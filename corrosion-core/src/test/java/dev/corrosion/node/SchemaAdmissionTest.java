package dev.corrosion.node;

import static dev.corrosion.node.TestCluster.address;
import static dev.corrosion.node.TestCluster.awaitCluster;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.CorrosionOptions;
import dev.corrosion.CorrosionOptions.SchemaSource;
import dev.corrosion.SchemaException;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.sql.PlainSql;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that bring tables into a cluster. {@code AdmissionTest} has the rules themselves. */
@Tag("medium")
class SchemaAdmissionTest {

    private static final String SHOP = "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT);";
    private static final String SHARED = SHOP.replace(");", " /* @corrosion shared */);");
    private static final String BILLING = "CREATE TABLE orders (id TEXT PRIMARY KEY, cents INTEGER);";
    private static final String OTHER_KEY = "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT);";
    private static final String WITH_OWNER = "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT, owner TEXT%s);";
    private static final String REQUIRED = WITH_OWNER.formatted(" NOT NULL");

    private final TestCluster cluster;

    SchemaAdmissionTest(@TempDir Path directory) {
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

    private Corrosion shopWithOrder() {
        Corrosion shop = start("shop1", SHOP);
        shop.write(Statement.of("INSERT INTO orders VALUES ('o', 'tea')"));
        TestCluster.awaitFlushed(shop);
        return shop;
    }

    private void assertRefused(String node, String schema, String... words) {
        assertThatThrownBy(() -> start(node, schema))
                .isInstanceOf(SchemaException.class)
                .hasMessageContainingAll(words);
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

    private static void awaitDeclarations(Corrosion node, int count) {
        awaitRows(node, "SELECT count(*) FROM __corrosion_declaration", "[" + count + "]");
    }

    @ParameterizedTest
    @ValueSource(strings = {BILLING, OTHER_KEY})
    void otherTableOfTheSameNameIsRefusedUntilItIsCorrected(String schema) {
        Corrosion shop = shopWithOrder();

        assertRefused("billing", schema, "application billing", "application shop", "billing_orders", "named database");
        assertRefused("billing", schema, "application billing", "application shop");

        assertThat(shop.status().members()).isEmpty();
        awaitDeclarations(shop, 1);
        awaitRows(start("billing", SHARED), "SELECT * FROM orders", "[o, tea]");
    }

    @Test
    void foreignKeyNeedsThePrimaryKeyOfATableThatTheNodeHas() {
        String bills = "CREATE TABLE bills (id TEXT PRIMARY KEY, orders TEXT REFERENCES %s);";
        shopWithOrder();

        assertRefused("billing", bills.formatted("missing"), "bills (orders)", "has no table missing");
        assertRefused("billing", bills.formatted("orders (item)"), "does not refer to the primary key of orders");
        assertRefused("billing", bills.formatted("bills (orders)"), "does not refer to the primary key of bills");

        Corrosion billing = start("billing", bills.formatted("orders"));
        awaitRows(billing, "SELECT * FROM orders", "[o, tea]");
        billing.write(Statement.of("INSERT INTO bills VALUES ('b', 'o')"));
        assertThatThrownBy(() -> billing.write(Statement.of("INSERT INTO bills VALUES ('c', 'none')")))
                .hasMessageContaining("FOREIGN KEY");
        assertThatThrownBy(() -> billing.migrate(List.of(new SchemaSource("next", bills.formatted("missing"))), false))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("has no table missing");
    }

    @Test
    void foreignKeyThatAnEarlierReleaseAcceptedKeepsStarting() throws SQLException {
        String plain = "CREATE TABLE bills (id TEXT PRIMARY KEY, orders TEXT)";
        String referring = plain.replace("orders TEXT", "orders TEXT REFERENCES missing");
        cluster.stop(start("billing1", plain));
        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + cluster.database("billing1"))) {
            PlainSql.execute(file, "PRAGMA writable_schema = ON");
            PlainSql.update(file, "UPDATE sqlite_schema SET sql = ? WHERE name = 'bills'", referring);
        }

        start("billing1", referring).write(Statement.of("INSERT INTO bills VALUES ('b', 'none')"));

        awaitRows(start("billing2", referring), "SELECT * FROM bills", "[b, none]");
    }

    @Test
    void checkThatCalculatesWithDecimalsIsRefusedUnlessItExists() throws SQLException {
        String plain = "CREATE TABLE bills (id TEXT PRIMARY KEY, net NUMERIC(9,2) CHECK (round(net, 1) = net)%s)";
        String calculating = plain.formatted(" CHECK (net / 2 >= 1)");
        assertRefused("billing1", calculating, "CHECK (net / 2 >= 1)", "Compare the column itself");
        assertRefused(
                "billing1", plain.formatted(", gross NUMERIC AS (net + 0.2) CHECK (gross <= 0.3)"), "gross <= 0.3");
        cluster.stop(start("billing1", plain.formatted("")));
        try (Connection file = DriverManager.getConnection("jdbc:sqlite:" + cluster.database("billing1"))) {
            PlainSql.execute(file, "PRAGMA writable_schema = ON");
            PlainSql.update(file, "UPDATE sqlite_schema SET sql = ? WHERE name = 'bills'", calculating);
        }

        start("billing1", calculating).write(Statement.of("INSERT INTO bills VALUES ('b', 2.5)"));

        awaitRows(start("billing2", calculating), "SELECT * FROM bills", "[b, 2.5]");
    }

    @Test
    void foreignKeyFollowsChangesOfBothTables() {
        String bills = "CREATE TABLE bills (id TEXT PRIMARY KEY, orders TEXT%s);";
        Corrosion shop = start("shop", SHOP + bills.formatted(""));
        shop.write(
                Statement.of("INSERT INTO orders VALUES ('o', 'tea')"),
                Statement.of("INSERT INTO bills VALUES ('b', 'o'), ('orphan', 'none')"));
        String cascading = bills.formatted(" REFERENCES orders ON DELETE CASCADE");

        shop.migrate(List.of(new SchemaSource("next", SHOP + cascading)), true);
        shop.migrate(
                List.of(new SchemaSource(
                        "next", SHOP.replace("item TEXT", "item TEXT CHECK (item <> '')") + cascading)),
                true);
        assertThat(rows(shop, "SELECT id FROM bills ORDER BY id")).isEqualTo("[b][orphan]");

        shop.write(Statement.of("DELETE FROM orders"));
        assertThat(rows(shop, "SELECT id FROM bills")).isEqualTo("[orphan]");
    }

    @Test
    void ownerNeedNotRun() {
        Corrosion mail = start("mail", "");
        Corrosion shop = shopWithOrder();
        awaitDeclarations(mail, 1);
        cluster.stop(shop);

        assertRefused("billing", BILLING, "application shop");
    }

    @Test
    void memberIsRefusedByWhatItRemembers() {
        Corrosion shop = shopWithOrder();
        Corrosion billing = start("billing", "");
        awaitCluster(shop, billing);
        cluster.stop(billing);
        cluster.stop(shop);

        assertRefused("billing", BILLING, "application shop");

        assertThat(rows(start("billing", ""), "SELECT * FROM orders")).isEqualTo("[o, tea]");
    }

    @Test
    void applicationThatHasRunAloneIsRefused() {
        Corrosion alone = start("billing", BILLING);
        alone.write(Statement.of("INSERT INTO orders VALUES ('o', 1)"));
        alone.write(Statement.of("DELETE FROM orders"));
        cluster.stop(alone);
        Corrosion shop = shopWithOrder();
        String renamed = BILLING.replace("orders", "bills");

        assertRefused("billing", BILLING, "application shop");
        assertRefused("billing", renamed, "application shop", "allow-destructive");

        Corrosion billing = cluster.start(options("billing", renamed).allowDestructiveSchema(true));
        billing.write(Statement.of("INSERT INTO bills VALUES ('b', 1)"));
        awaitRows(shop, "SELECT * FROM bills", "[b, 1]");
        awaitRows(billing, "SELECT * FROM orders", "[o, tea]");
        assertThat(rows(shop, "SELECT * FROM orders")).isEqualTo("[o, tea]");
    }

    @Test
    void reloadIsRefused() {
        Corrosion shop = shopWithOrder();
        Corrosion agent = cluster.start(options("agent", "").application(null));
        awaitCluster(shop, agent);

        assertThatThrownBy(() -> agent.migrate(List.of(new SchemaSource("next", BILLING)), true))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("application shop");
        assertThatThrownBy(() -> agent.migrate(List.of(new SchemaSource("next", REQUIRED)), true))
                .isInstanceOf(SchemaException.class)
                .hasMessageContaining("Give the column a default");

        awaitRows(agent, "SELECT * FROM orders", "[o, tea]");
    }

    @Test
    void clusterWithContradictionGetsNewInstancesOfBothSides() {
        Corrosion billing = start("billing1", BILLING);
        Corrosion shop = cluster.start(options("shop1", SHOP).bootstrap(List.of()));
        cluster.stop(billing);
        // Both have declared their tables before the clusters meet.
        Corrosion mail = cluster.start(options("mail", "").bootstrap(List.of()));
        billing = cluster.start(options("billing1", BILLING).bootstrap(List.of(address(mail))));
        awaitCluster(billing, mail);
        cluster.stop(billing);
        cluster.stop(mail);
        cluster.start(options("mail", ""));
        awaitDeclarations(shop, 2);

        Corrosion second = start("billing2", BILLING.replace("INTEGER", "INTEGER, vat INTEGER"));
        start("shop2", SHOP);
        start("billing1", BILLING);

        await().until(() -> second.syncState().synced());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void requiredColumnIsRefusedWhileMemberLacksIt(boolean withVolume) {
        Corrosion mail = start("mail", "");
        Corrosion old = start("shop1", SHOP);
        awaitCluster(mail, old);
        awaitDeclarations(mail, 1);
        if (withVolume) {
            Corrosion second = start("shop2", SHOP);
            awaitCluster(mail, old, second);
            cluster.stop(second);
        }

        assertRefused("shop2", REQUIRED, "owner", "orders", address(old), "Give the column a default");
        assertRefused("shop2", REQUIRED, "owner");

        old.write(Statement.of("INSERT INTO orders VALUES ('o', 'tea')"));
        Corrosion corrected = start("shop2", WITH_OWNER.formatted(" NOT NULL DEFAULT 'us'"));
        awaitRows(corrected, "SELECT * FROM orders", "[o, tea, us]");
    }

    @Test
    void columnBecomesRequiredInThreeSteps() {
        start("mail", "");
        Corrosion first = shopWithOrder();
        Corrosion second = start("shop2", WITH_OWNER.formatted(""));
        awaitRows(second, "SELECT * FROM orders", "[o, tea, null]");
        cluster.stop(first);
        second.write(Statement.of("UPDATE orders SET owner = 'us'"));

        Corrosion third = start("shop1", REQUIRED);

        awaitRows(third, "SELECT * FROM orders", "[o, tea, us]");
        await().until(() -> third.syncState().isReady());
        awaitRows(start("shop3", SHOP), "SELECT * FROM orders", "[o, tea]");
    }

    /** Starts a node while the other one, its seed node, is down, and then that one again. */
    private List<Corrosion> meetLate(String node, String schema) {
        Corrosion shop = shopWithOrder();
        Corrosion mail = start("mail", "");
        awaitCluster(shop, mail);
        String seed = address(shop);
        cluster.stop(mail);
        cluster.stop(shop);
        Corrosion late =
                cluster.start(options(node, schema).bootstrap(List.of(seed)).waitForSync(Duration.ofHours(1)));
        return List.of(late, start("shop1", SHOP));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                BILLING,
                OTHER_KEY + "CREATE INDEX i ON orders (item); CREATE VIEW v AS SELECT id FROM orders;"
                        + "CREATE TRIGGER t AFTER INSERT ON orders BEGIN SELECT 1; END;",
                "CREATE TABLE orders (id TEXT PRIMARY KEY, item TEXT, owner TEXT NOT NULL /* @corrosion shared */);",
                SHOP
            })
    void nodeThatMeetsItsClusterLaterIsRejected(String schema) {
        List<Corrosion> nodes = meetLate("billing", schema);
        Corrosion billing = nodes.get(0);
        Corrosion shop = nodes.get(1);

        await().until(() -> !billing.syncState().phase().name().matches("JOINING|PREPARING"));

        SyncState state = billing.syncState();
        assertThat(state.stopsRollout()).isTrue();
        assertThat(state.unavailable().orElseThrow()).contains("application billing", "application shop");
        assertThatThrownBy(() -> billing.write(
                        Statement.of("INSERT INTO orders VALUES (1, 2" + (schema.contains("owner") ? ", 3)" : ")"))))
                .hasMessageContaining("application shop");
        cluster.stop(billing);
        awaitDeclarations(shop, 1);
        assertRefused("billing", schema, "application shop");
        Corrosion corrected = start("billing", SHARED + "CREATE VIEW v AS SELECT id FROM orders;");
        awaitRows(corrected, "SELECT * FROM orders", "[o, tea]");
        awaitDeclarations(shop, 2);
    }

    @Test
    void nodeThatMeetsItsClusterLaterTellsItsTables() {
        List<Corrosion> nodes = meetLate("billing", SHARED + BILLING.replace("orders", "bills"));
        await().until(() -> nodes.get(0).syncState().synced());

        nodes.get(0).write(Statement.of("INSERT INTO bills VALUES ('b', 7)"));

        awaitRows(nodes.get(1), "SELECT * FROM bills", "[b, 7]");
        awaitRows(nodes.get(0), "SELECT name FROM __corrosion_meta WHERE name LIKE 'unadmitted%'", "");
    }
}
