package dev.corrosion.simulation.scenarios;

import static dev.corrosion.named.ExistingTables.IGNORE;
import static dev.corrosion.named.ExistingTables.MOVE;
import static dev.corrosion.named.ExistingTables.REFUSE;
import static dev.corrosion.simulation.scenarios.Shop.read;
import static dev.corrosion.simulation.scenarios.Shop.warnings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move is an exact copy or a refusal, whose advice leads to a running node. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class TableMoveTest {

    private static final String ORDERS =
            "CREATE TABLE orders (id INTEGER PRIMARY KEY, item TEXT, until -- @corrosion expires-at until\n);";
    private static final String OUTBOX = """
            CREATE TABLE outbox (id INTEGER PRIMARY KEY, item TEXT);
            CREATE TRIGGER ordered AFTER INSERT ON orders BEGIN INSERT INTO outbox VALUES (new.id, new.item); END;
            """;
    private static final String COUNT = "SELECT count(*) FROM orders";
    private static final String ITEMS = "SELECT item FROM orders ORDER BY id";

    private final Shop shop;
    private final World world;
    private final Machine a;
    private final Machine b;

    TableMoveTest(@TempDir Path directory) {
        shop = new Shop(directory, ORDERS);
        world = shop.world;
        a = shop.a;
        b = shop.b;
        shop.startGlobal(shop.agent);
    }

    @AfterEach
    void close() {
        shop.close();
    }

    private static String orders(int rows) {
        return "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < " + rows
                + ") INSERT INTO orders (id, item) SELECT i, 'tea' FROM n";
    }

    /** Runs the release without a named database. */
    private void formerly(String... statements) {
        shop.startGlobal(a);
        shop.cluster.write(a, statements);
        shop.cluster.stop(a);
    }

    private void beginCopying(Machine machine) {
        shop.begin(machine, MOVE);
        assertThat(world.runUntil(
                        () -> machine.runningNamed() != null
                                && !read(machine, COUNT).contains("0"),
                        Duration.ofMinutes(1)))
                .isTrue();
    }

    private void interrupt() {
        formerly(orders(600));
        beginCopying(a);
        a.crash(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void firesNoTriggers(boolean hasVolume) {
        a.schema = b.schema = ORDERS + OUTBOX;
        formerly(orders(1000), "DELETE FROM outbox");

        shop.begin(hasVolume ? a : b, MOVE);
        shop.start(hasVolume ? b : a, MOVE);
        shop.run(5);

        for (Machine holder : List.of(a, b)) {
            assertThat(read(holder, COUNT)).containsExactly("1000");
            assertThat(read(holder, "SELECT id FROM outbox")).isEmpty();
        }
        shop.write(a, "INSERT INTO orders (id) VALUES (1001)");
        assertThat(read(b, "SELECT id FROM outbox")).containsExactly("1001");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void movesRenamedColumns(boolean hasVolume) {
        a.schema = b.schema = ORDERS.replace("id INTEGER", "nr /* @corrosion renamed-from id */ INTEGER")
                .replace("item TEXT", "what /* @corrosion renamed-from item */ TEXT");
        formerly("INSERT INTO orders VALUES (1, 'tea', NULL), (2, 'milk', NULL)");

        shop.begin(hasVolume ? a : b, MOVE);
        shop.start(hasVolume ? b : a, MOVE);
        shop.run(5);

        for (Machine holder : List.of(a, b)) {
            assertThat(read(holder, "SELECT what FROM orders ORDER BY nr")).containsExactly("tea", "milk");
        }
    }

    @Test
    void movesSumsUnlessTheyBreakACheck() {
        a.schema = b.schema = "CREATE TABLE orders (id INTEGER PRIMARY KEY, item INTEGER CHECK (item >= 0));";
        shop.startGlobal(a);
        shop.startGlobal(b);
        shop.cluster.write(a, "INSERT INTO orders VALUES (6, 5), (7, 1)");
        world.cutOff(a);
        world.write(a, "UPDATE orders SET item = item - 1");
        world.write(b, "UPDATE orders SET item = item - 1");
        world.links.heal();
        shop.run(20);
        shop.cluster.stop(b);
        assertThat(shop.refusal(a, MOVE)).contains("the key [7]", "item >= 0", "Correct the row");

        formerly("UPDATE orders SET item = 0 WHERE id = 7");
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("3", "0");
    }

    @Test
    void movesAfterIgnore() {
        formerly(orders(100));
        assertThat(shop.refusal(a, REFUSE)).contains("[orders]", "existing-tables=move", "ignore");
        shop.start(a, IGNORE);
        assertThat(read(a, COUNT)).containsExactly("0");

        shop.start(a, MOVE);

        assertThat(read(a, COUNT)).containsExactly("100");
    }

    @Test
    void movesRowsThatCameAfterTheFirstStart() {
        shop.start(b, REFUSE);
        formerly(orders(100));

        shop.start(b, MOVE);

        assertThat(read(b, COUNT)).containsExactly("100");
    }

    @Test
    void movesWhatTheGlobalNodeHadNotReached() {
        formerly(orders(100));
        world.cutOff(b);
        shop.start(b, REFUSE);
        assertThat(shop.refusal(b, MOVE)).contains("reaches no other member", "corrosion.cluster.bootstrap");

        world.links.heal();
        shop.start(b, MOVE);

        assertThat(read(b, COUNT)).containsExactly("100");
    }

    @Test
    void doesNotOverwriteWhatWasWrittenAfterIgnore() {
        formerly(orders(2));
        shop.start(a, IGNORE);
        shop.write(a, "INSERT INTO orders (id, item) VALUES (1, 'new')");
        assertThat(shop.refusal(a, MOVE)).contains("already has rows in [orders]", "=ignore", "delete those");

        shop.start(a, IGNORE);
        assertThat(read(a, ITEMS)).containsExactly("new");
        shop.write(a, "DELETE FROM orders");
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("tea", "tea");
    }

    @Test
    void waitsForAnInstanceThatIgnores() {
        formerly(orders(100));
        shop.start(a, IGNORE);
        assertThat(shop.refusal(b, MOVE)).contains("while instances run that use them", "Stop all instances");

        shop.begin(a, MOVE);
        shop.start(b, MOVE);

        assertThat(shop.outcome(a)).isNull();
        assertThat(read(a, COUNT)).containsExactly("100");
        assertThat(read(b, COUNT)).containsExactly("100");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Start the other holders", "forget="})
    void waitsForAHolderThatMayHaveWritten(String advice) {
        formerly(orders(2));
        shop.start(a, IGNORE);
        shop.start(b, IGNORE);
        shop.cluster.stop(a);
        shop.write(b, "INSERT INTO orders (id, item) VALUES (1, 'new')");
        shop.cluster.stop(b);
        String refusal = shop.refusal(a, MOVE);
        assertThat(refusal).contains("caught up with another holder", advice);

        if (advice.equals("forget=")) {
            a.forget = Shop.forgotten(refusal);
            shop.start(a, MOVE);
            assertThat(read(a, ITEMS)).containsExactly("tea", "tea");
        } else {
            shop.begin(b, MOVE);
            assertThat(shop.refusal(a, MOVE)).contains("already has rows");
            shop.start(a, IGNORE);
            assertThat(read(a, ITEMS)).containsExactly("new");
        }
    }

    @Test
    void longerTimeoutLetsItCompareWithTheMembers() {
        formerly(orders(1));
        a.patience = Duration.ofMillis(300);
        assertThat(shop.refusal(a, MOVE)).contains("lacks transactions", "increase corrosion.readiness.timeout");

        a.patience = Duration.ofSeconds(10);

        shop.start(a, MOVE);
    }

    @Test
    void movesAlthoughAVersionIsLostWithItsAuthor() {
        loseVersion();

        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("tea", "later");

        b.name = "returned";
        b.start();
        shop.run(5);
        assertThat(Shop.warnings(a)).anyMatch(warning -> warning.contains("on a node that was absent"));
    }

    @Test
    void movesAlthoughTheInsertOfAnUpdatedRowIsLost() {
        loseInsert();

        shop.start(a, MOVE);

        assertThat(a.process().node().status().warnings()).anyMatch(warning -> warning.contains("are incomplete"));
        assertThat(read(a, ITEMS)).containsExactly("tea");
    }

    @Test
    void leavesNoIncompleteRowBehindWithoutAskingTheMembers() {
        loseInsert();
        shop.begin(a, MOVE);
        assertThat(world.runUntil(() -> a.runningNamed() != null, Shop.RETENTION))
                .isTrue();

        shop.cluster.stop(shop.agent);

        assertThat(shop.outcome(a)).contains("1 of them are incomplete", "insert these rows again");

        shop.startGlobal(shop.agent);
        formerly("INSERT INTO orders (id, item) VALUES (2, 'again')");
        shop.start(a, MOVE);

        assertThat(read(a, "SELECT id FROM orders ORDER BY id")).containsExactly("1", "2");
    }

    @Test
    void incompleteRowInAnEmptiedSourceIsNoLaterWrite() {
        loseInsert();
        shop.start(a, MOVE);
        formerly("DELETE FROM orders");

        shop.start(a, MOVE);
        shop.run(1);

        assertThat(read(a, ITEMS)).containsExactly("tea");
        assertThat(warnings(a)).noneMatch(warning -> warning.contains("written after its move"));
    }

    /** Leaves the others with the update of a row whose insert only the volume of b has. */
    private void loseInsert() {
        shop.startGlobal(a, b);
        shop.cluster.write(b, orders(1));
        var insert = b.process().node().write(List.of(Statement.of("INSERT INTO orders (id) VALUES (2)")));
        assertThat(world.runUntil(insert::isDone, Duration.ofSeconds(1))).isTrue();
        shop.withheld.add(insert.join());
        shop.cluster.write(b, "UPDATE orders SET item = 'updated' WHERE id = 2");
        b.crash(1);
        shop.run(20);
    }

    @Test
    void waitsForAMissingVersionThatAMemberHas() {
        loseVersion();
        shop.begin(a, MOVE);
        shop.run(5);

        a.process().occupyWriter(Duration.ofSeconds(20));
        b.name = "returned";
        b.start();
        shop.run(1);
        shop.cluster.stop(b);

        assertThat(shop.outcome(a)).contains("lacks transactions");
    }

    /** Leaves a gap in the ledgers of the others, which only the volume of b can fill. */
    private void loseVersion() {
        shop.startGlobal(a, b);
        shop.cluster.write(b, orders(1));
        world.cutOff(b);
        shop.cluster.write(b, "INSERT INTO orders (id, item) VALUES (2, 'lost')");
        world.links.heal();
        assertThat(world.runUntil(() -> shop.agent.process().node().status().missingVersions() > 0, Shop.RETENTION))
                .isTrue();
        b.crash(1);
        shop.cluster.write(a, "INSERT INTO orders (id, item) VALUES (3, 'later')");
        shop.cluster.stop(a);
        shop.run(20);
        assertThat(shop.agent.process().node().status().missingVersions()).isPositive();
    }

    /** Nodes of all versions compare their digests, and a moved table is not moved again. */
    @Test
    void keepsTheRecordsOfEarlierReleases() {
        String digest = "1 943e17d6828c57c9ff285529ebcda624a004121c605fdc4f82beaad916cc4154";
        a.schema = ORDERS + OUTBOX + "CREATE TABLE notes (id INTEGER PRIMARY KEY);";
        formerly(orders(1));
        shop.start(a, MOVE);
        assertThat(read(a, "SELECT digest FROM named_database_moves WHERE name = 'orders' AND state = 'done'"))
                .containsExactly(digest);
        shop.write(a, "UPDATE named_database_moves SET digest = NULL WHERE name = 'notes'");
        shop.write(a, "INSERT INTO notes VALUES (1)");
        shop.write(a, "DELETE FROM orders");

        world.cutOff(a);
        shop.start(a, MOVE);
        world.links.heal();
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).isEmpty();
        assertThat(read(a, "SELECT id FROM notes")).containsExactly("1");
    }

    @Test
    void hiddenRowsDoNotVanish() {
        formerly(orders(1));
        a.schema = ORDERS.replace("item TEXT", "item TEXT CHECK (item = 'cocoa')");
        formerly();
        assertThat(shop.refusal(a, REFUSE)).contains("would begin without the rows");
        assertThat(shop.refusal(a, MOVE)).contains("beside that table", "start once without corrosion.database.name");

        a.schema = ORDERS;
        formerly();
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("tea");
    }

    @Test
    void waitsForTheFormerRelease() {
        shop.startGlobal(a);
        assertThat(shop.refusal(b, MOVE)).contains("while instances run that use them", "Stop all instances");
        shop.cluster.write(a, orders(1));

        shop.cluster.stop(a);
        shop.start(b, MOVE);

        assertThat(read(b, COUNT)).containsExactly("1");
    }

    @Test
    void lastNodeMovesOnceAnotherHasJoined() {
        formerly(orders(1));
        shop.cluster.stop(shop.agent);
        shop.agent.wipe();
        assertThat(shop.refusal(a, MOVE)).contains("reaches no other member", "or an agent if there is none");

        shop.startGlobal(shop.agent);
        shop.start(a, MOVE);

        assertThat(read(a, COUNT)).containsExactly("1");
    }

    @Test
    void interruptedMoveIsCompletedWithoutTheRowsDeletedSince() {
        interrupt();
        assertThat(shop.refusal(a, IGNORE)).contains("move that is not complete", "existing-tables=move");
        formerly("DELETE FROM orders WHERE id <= 10", "UPDATE orders SET item = 'cocoa' WHERE id = 11");

        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).hasSize(590).startsWith("cocoa", "tea");
    }

    @Test
    void interruptedMoveKeepsRowsThatTheSourceHasLost() {
        interrupt();
        shop.cluster.stop(shop.agent);
        shop.agent.wipe();
        a.restore(a.backUp().stream()
                .filter(copy -> copy.file().toString().contains("databases"))
                .toList());
        shop.startGlobal(shop.agent);
        formerly(orders(1));
        assertThat(shop.refusal(a, MOVE)).contains("differs from the global one", "another name");

        a.database = "second";
        shop.start(a, MOVE);

        assertThat(read(a, COUNT)).containsExactly("1");
    }

    @Test
    void expiryDoesNotSpoilTheComparison() {
        shop.agent.schema = ORDERS;
        shop.startGlobal(shop.agent);
        formerly(orders(600), "UPDATE orders SET until = " + shop.in(0) + " WHERE id <= 100");
        beginCopying(a);
        assertThat(read(a.process(), COUNT)).containsExactly("600");
        // The copy is slow, and the agent expires rows meanwhile.
        a.named().process().occupyWriter(Duration.ofSeconds(20));

        assertThat(shop.outcome(a)).isNull();
        assertThat(read(a, COUNT)).containsExactly("500");
    }

    @Test
    void goingBackNeedsAnotherName() {
        formerly(orders(2));
        shop.start(a, MOVE);
        formerly("DELETE FROM orders WHERE id = 1", "UPDATE orders SET item = 'cocoa'");
        assertThat(shop.refusal(a, MOVE)).contains("has taken over orders before", "another name", "remove");

        shop.start(a, REFUSE);
        assertThat(read(a, ITEMS)).containsExactly("tea", "tea");
        a.database = "second";
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("cocoa");
    }

    @Test
    void laterWritesAreOnlyReportedOnceTheApplicationHasWritten() {
        formerly(orders(2));
        shop.start(a, MOVE);
        shop.write(a, "DELETE FROM orders");
        formerly("UPDATE orders SET item = 'cocoa'");

        shop.start(a, MOVE);
        shop.run(1);

        assertThat(read(a, ITEMS)).isEmpty();
        assertThat(warnings(a)).anyMatch(warning -> warning.contains("written after its move"));
    }

    @Test
    void valuesBesideTheTableDoNotVanish() {
        String wider = ORDERS.replace("item TEXT,", "item TEXT, note TEXT,");
        a.schema = wider;
        formerly(orders(1), "UPDATE orders SET note = 'urgent'");
        a.schema = ORDERS;
        formerly();
        assertThat(shop.refusal(a, MOVE)).contains("[note]", "start once without corrosion.database.name");
        assertThat(shop.refusal(b, MOVE)).contains("[note]");

        a.schema = wider;
        formerly();
        shop.start(a, MOVE);

        assertThat(read(a, "SELECT note FROM orders")).containsExactly("urgent");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id INTEGER NOT NULL, item TEXT NOT NULL, PRIMARY KEY (id, item)",
                "id INTEGER PRIMARY KEY",
                "id INTEGER PRIMARY KEY, item TEXT CHECK (item = 'cocoa')",
                "id INTEGER PRIMARY KEY, item INTEGER"
            })
    void formerDeclarationEndsARefusal(String columns) {
        formerly(orders(1), "UPDATE orders SET item = '007'");
        a.schema = "CREATE TABLE orders (" + columns + ");";
        assertThat(shop.refusal(a, MOVE)).containsAnyOf("Declare the table as it was", "with its former types");

        a.schema = ORDERS;
        shop.start(a, MOVE);

        assertThat(read(a, ITEMS)).containsExactly("007");
    }

    @Test
    void laterMoveTakesTheMarksOfItsTablesOnly() {
        String notes = "CREATE TABLE notes (id INTEGER PRIMARY KEY);";
        a.schema = ORDERS + notes + DeliveryTables.SCHEMA;
        formerly(
                orders(1),
                "INSERT INTO corrosion_listener_queries (listener, query, sql)"
                        + " VALUES ('mail', 1, 'SELECT * FROM orders'), ('print', 1, 'SELECT * FROM notes')",
                "INSERT INTO corrosion_deliveries VALUES ('mail', '1', 7), ('print', '1', 7)");
        shop.start(a, IGNORE);

        shop.start(a, MOVE);

        assertThat(read(a, "SELECT listener FROM corrosion_deliveries")).containsExactly("mail");
    }
}
