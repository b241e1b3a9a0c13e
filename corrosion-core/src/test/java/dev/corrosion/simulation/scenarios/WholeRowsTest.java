package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.CorrosionOptions;
import dev.corrosion.MembershipOptions;
import dev.corrosion.NodeMetric;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.WriteResult;
import dev.corrosion.crdt.replica.OwnActor;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.Settings;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What a reader sees while versions are missing (rules R5 and R6). The network withholds chosen versions from one
 * node, whose tables are checked after each of its commits.
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
@SuppressWarnings("FutureReturnValueIgnored") // the tests wait for the written rows
class WholeRowsTest {

    private static final String SCHEMA = """
            CREATE TABLE orders (id INTEGER PRIMARY KEY, customer TEXT, state TEXT);
            CREATE TABLE lines (id INTEGER PRIMARY KEY, text TEXT);
            CREATE TABLE checks (id INTEGER PRIMARY KEY);
            -- corrosion:priority services
            CREATE TABLE services (id INTEGER PRIMARY KEY, host TEXT, status TEXT);
            """;

    private static final String WIDER = SCHEMA.replace("state TEXT", "state TEXT, note TEXT");
    private static final String OUT_OF_ORDER = "corrosion.versions.out.of.order";
    private static final int SNAPSHOT_VERSIONS = 1500;

    private static final Settings SETTINGS = new Settings(
            3,
            1,
            Duration.ZERO,
            Duration.ZERO,
            Duration.ofDays(1),
            Duration.ofSeconds(5),
            Duration.ofHours(1),
            SNAPSHOT_VERSIONS,
            Long.MAX_VALUE,
            OwnActor.MAX_SKIPPED_VERSIONS,
            CorrosionOptions.DEFAULT_MAX_BYTES_PER_SECOND,
            0);

    private final World world;
    private final Machine writer;
    private final Machine other;
    private final Machine reader;

    /** Versions that do not reach the reader. */
    private final WithheldVersions withheld = new WithheldVersions();

    /** Orders as the reader's subscriber has received them. */
    private final List<Row> events = new ArrayList<>();

    private boolean pushesLost;
    private boolean orderChecked = true;

    WholeRowsTest(@TempDir Path directory) {
        world = new World(1, SETTINGS, directory, new Network(), null);
        writer = world.machines.get(0);
        other = world.machines.get(1);
        reader = world.machines.get(2);
        world.machines.forEach(machine -> machine.schema = SCHEMA);
        world.watch(new Invariant() {
            @Override
            public void committed(NodeRun process) {
                assertThat(process.node().query("SELECT * FROM orders WHERE customer IS NULL OR state IS NULL"))
                        .isEmpty();
                if (!process.node()
                        .query("SELECT 1 FROM sqlite_schema WHERE name = 'services'")
                        .isEmpty()) {
                    assertThat(process.node().query("SELECT * FROM services WHERE host IS NULL"))
                            .isEmpty();
                }
                if (orderChecked) {
                    assertThat(process.node().query("SELECT id FROM lines EXCEPT SELECT id FROM orders"))
                            .as("lines without order")
                            .isEmpty();
                }
            }
        });
    }

    private final class Network implements PlantedBug {
        @Override
        public byte[] payload(Delivery delivery) {
            return delivery.to().equals(reader.address) ? withheld.payload(delivery) : delivery.payload();
        }

        @Override
        public int copies(Delivery delivery) {
            return pushesLost
                            && delivery.kind() == Delivery.Kind.FRAME
                            && delivery.to().equals(reader.address)
                    ? 0
                    : 1;
        }
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void nodeThatCatchesUpDuringUpdatesSeesWholeOrdersBeforeTheirLines() {
        start();
        pushesLost = true;
        reader.pausedUntil = world.time.now() + Duration.ofSeconds(2).toNanos();
        for (int id = 0; id < 200; id++) {
            write(writer, order(id));
        }
        run(1);
        pushesLost = false;
        for (int id = 0; id < 200; id++) {
            write(writer, pay(id));
            write(writer, line(id));
        }

        awaitRows("lines", 200, 5);
        run(1);
        assertThat(events).hasSize(200).allMatch(row -> "ann".equals(row.getString("customer")));
        assertHealthy();
    }

    @Test
    void updateOfAnotherNodeWaitsForTheInsertWithItsWholeTransaction() {
        start();
        withhold(writer, order(1));
        write(other, pay(1), line(1));
        run(3);
        assertThat(count("lines")).isZero();

        withheld.clear();
        awaitRows("lines", 1, 5);
        assertHealthy();
    }

    @Test
    void firstValueOfAnAddedColumnIsNotTakenForAnInsert() {
        other.schema = WIDER;
        reader.schema = WIDER;
        start();
        withhold(writer, order(1));
        write(other, "UPDATE orders SET note = 'fragile'");
        run(3);

        withheld.clear();
        awaitRows("orders WHERE note = 'fragile'", 1, 5);
        assertHealthy();
    }

    @Test
    void insertOfAnEarlierReleaseIsVisibleAtOnce() {
        reader.schema = WIDER;
        start();
        write(writer, order(1));
        world.run(Duration.ofMillis(30));

        assertThat(count("orders")).isEqualTo(1);
    }

    @Test
    void joiningNodeWaitsForWhatOverwroteTheInsert() {
        startWriters();
        write(writer, order(1));
        write(writer, line(1));
        run(1);
        withhold(other, pay(1));
        startReader();
        run(7);
        assertThat(status().activity().sync().synced()).isFalse();
        assertThat(status().warnings()).anyMatch(warning -> warning.contains("held back"));

        withheld.clear();
        awaitRows("lines", 1, 7);
        run(1);
        assertThat(status().warnings()).isEmpty();
    }

    @Test
    void lostVersionDelaysLaterOnesOnceAndItsRowStaysInvisible() {
        start();
        withhold(writer, order(1));
        write(writer, pay(1), order(2));
        run(14);
        assertThat(count("orders")).isZero();

        awaitRows("orders", 1, 2);
        assertThat(status().counters()).containsEntry(OUT_OF_ORDER, 1L);
        assertThat(status().warnings())
                .anyMatch(warning -> warning.contains("out of order"))
                .anyMatch(warning -> warning.contains("1 rows of orders are incomplete"));
        write(writer, order(3));
        world.run(Duration.ofMillis(30));
        assertThat(count("orders")).isEqualTo(2);

        reader.crash(1);
        startReader();
        run(1);
        assertThat(status().warnings()).anyMatch(warning -> warning.contains("incomplete"));
        withheld.clear();
        awaitRows("orders WHERE state = 'PAID'", 1, 10);
        run(1);
        assertThat(events).hasSize(1);
        assertThat(status().warnings()).isEmpty();
    }

    @Test
    void incompleteRowStaysInvisibleThroughMigrationAndOnNodesThatCopyIt() {
        loseInsert();
        reader.crash(1);
        reader.schema = WIDER;
        reader.start();
        other.wipe();
        other.start();
        run(40);

        assertThat(other.process().node().query("SELECT id FROM orders")).hasSize(1);
        assertThat(other.process().node().status().activity().sync().synced()).isTrue();
    }

    @Test
    void incompleteRowStaysInvisibleInASnapshot() {
        loseInsert();
        reader.crash(1);
        other.wipe();
        other.start();
        for (int crash = 0; crash < 2; crash++) { // each skips many versions
            other.crash(1);
            other.start();
        }
        write(other, "INSERT INTO services VALUES (1, 'a', 'UP')");
        reader.start();
        run(10);

        assertThat(status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
        assertThat(count("orders")).isEqualTo(1);
    }

    @Test
    void insertingAnIncompleteRowAgainEndsTheWarning() {
        loseInsert();
        other.wipe();
        other.start();
        run(20);
        write(reader, order(1));
        run(10);

        for (NodeRun node : world.running()) {
            assertThat(node.node().query("SELECT id FROM orders WHERE state = 'PAID'"))
                    .hasSize(1);
            assertThat(node.node().status().warnings()).noneMatch(warning -> warning.contains("incomplete"));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void priorityWaitsLessThanASecondAndTakesNothingElseAlong(boolean keptForOthers) {
        if (keptForOthers) {
            reader.schema = SCHEMA.substring(0, SCHEMA.indexOf("-- corrosion:priority"));
        }
        start();
        withhold(writer, order(1), "INSERT INTO services VALUES (1, 'a', 'STARTING')");
        write(writer, "INSERT INTO services VALUES (2, 'b', 'UP')", "UPDATE services SET status = 'UP'");
        write(writer, line(1));

        awaitRows("services WHERE id = 2", 1, 1);
        run(2);
        withheld.clear();
        awaitRows("services WHERE id = 1 AND status = 'UP'", 1, 5);
        assertThat(count("lines")).isEqualTo(1);
    }

    @Test
    void tableOfTheApplicationKeepsTheWritersOrderWhateverItsName() {
        start();
        withhold(writer, order(1));
        write(writer, "INSERT INTO checks VALUES (1)");

        run(5);
        assertThat(count("checks")).isZero();

        withheld.clear();
        awaitRows("checks", 1, 10);
        assertThat(count("orders")).isOne();
    }

    @Test
    void refusedVersionDelaysNothingAndItsRowStaysInvisible() {
        reader.schema = SCHEMA.replace("customer TEXT", "customer TEXT CHECK (customer <> 'eve')");
        start();
        write(writer, "INSERT INTO orders VALUES (1, 'eve', 'NEW')");
        write(writer, pay(1));
        write(writer, order(2));

        awaitRows("orders", 1, 1);
        run(20);
        write(writer, "UPDATE orders SET customer = 'ann'");
        awaitRows("orders", 2, 10);
    }

    @Test
    void rowsOfAnEarlierReleaseAppearAlthoughAVersionIsLost() {
        reader.schema = WIDER;
        startWriters();
        write(writer, order(1), order(2));
        write(writer, pay(1));
        withhold(writer, "UPDATE orders SET customer = 'bob' WHERE id = 2");
        startReader();

        awaitRows("orders", 1, 25);
        run(1);
        assertThat(events).hasSize(1);
    }

    @Test
    void pauseOfTheReaderDoesNotCountAsWaiting() {
        start();
        withhold(writer, order(1));
        write(writer, line(1));
        run(1);
        reader.pausedUntil = world.time.now() + Duration.ofSeconds(20).toNanos();
        run(21);

        withheld.clear();
        awaitRows("lines", 1, 10);
    }

    @Test
    void fullQueueGivesUpOrderButNotWholeRows() {
        orderChecked = false;
        start();
        withhold(writer, order(0));
        write(writer, pay(0));
        for (int id = 0; id < 300; id++) {
            write(writer, "INSERT OR REPLACE INTO lines VALUES (1, hex(zeroblob(30000)))");
            world.run(Duration.ofMillis(5));
        }

        assertThat(count("lines")).isEqualTo(1);
        assertThat(status().counters().get(OUT_OF_ORDER)).isPositive();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void streamOfLargeTransactionsIsShownWhileItLasts(int existing) {
        start();
        String rows =
                "INSERT OR REPLACE INTO orders WITH RECURSIVE n(i) AS (SELECT %d * 20 UNION ALL SELECT i + 1 FROM n LIMIT %d) SELECT i, hex(zeroblob(%d)), '%s' FROM n";
        write(writer, rows.formatted(0, existing * 800, 1, "OLD"));
        run(1);
        world.links.everywhere(link -> link.clogged(100));
        for (int batch = 0; batch < 40; batch++) {
            write(writer, rows.formatted(batch, 20, 2000, "NEW"));
            world.run(Duration.ofMillis(20)); // less than a round trip
        }

        // The reader stands still twice for about 250 ms, to compare and to ask, and the link is hardly faster than the
        // writer. So it trails by up to 24 of the 40 transactions, and shows at least 16 with 20 rows each.
        assertThat(count("orders WHERE state = 'NEW'")).isGreaterThan(300);
        assertHealthy();
    }

    @Test
    void largeTransactionWaitsForWhatOverwroteItsLastCell() {
        startWriters();
        write(writer, "INSERT INTO orders VALUES (1, hex(zeroblob(100000)), 'NEW')", order(2));
        run(1);
        withhold(other, pay(2));
        other.crash(1);
        startReader();
        run(2);

        withheld.clear();
        awaitRows("orders", 2, 5);
    }

    @Test
    void largeUpdateWaitsForTheInsertOfAnotherNode() {
        start();
        withhold(other, order(1));
        write(writer, pay(1), "INSERT INTO lines VALUES (1, hex(zeroblob(100000)))", order(2));
        run(2);

        withheld.clear();
        awaitRows("orders", 2, 5);
        assertHealthy();
    }

    /** Leaves the reader alone with the update of order 1, whose insert is lost, and with order 2. */
    private void loseInsert() {
        start();
        withhold(writer, order(1));
        write(writer, pay(1), order(2));
        run(1);
        writer.crash(1);
        other.crash(1);
        awaitRows("orders", 1, 16);
    }

    @Test
    void versionOfAForgottenNodeCountsAsLostAndIsStillApplied() {
        world.membership =
                MembershipOptions.builder().retention(Duration.ofSeconds(60)).build();
        writer.start();
        startReader();
        write(writer, order(1));
        run(2);
        withhold(writer, order(2));
        write(writer, order(3));
        run(1);
        writer.crash(1);

        run(30);
        assertThat(status().lostVersions()).isZero();
        assertThat(gauge("corrosion.versions.missing")).isEqualTo(1);

        run(90);
        assertThat(status().lostVersions())
                .isEqualTo(status().missingVersions())
                .isEqualTo(1);
        assertThat(gauge("corrosion.versions.missing")).isZero();
        assertThat(gauge("corrosion.versions.lost")).isEqualTo(1);

        withheld.clear();
        writer.start();
        awaitRows("orders", 3, 30);
        assertThat(gauge("corrosion.versions.lost")).isZero();
    }

    private double gauge(String name) {
        return reader.process().node().metrics().stream()
                .filter(metric -> metric.name().equals(name))
                .mapToDouble(NodeMetric::value)
                .sum();
    }

    private void startWriters() {
        writer.start();
        other.start();
        write(writer, "INSERT INTO services VALUES (100, 'w', 'UP')");
        write(other, "INSERT INTO services VALUES (101, 'o', 'UP')");
        run(2);
    }

    private void startReader() {
        reader.start();
        reader.process()
                .node()
                .subscribe("SELECT id, customer FROM orders WHERE state = 'PAID'")
                .ofType(SubscriptionEvent.RowChange.class)
                .onErrorComplete()
                .subscribe(change -> events.add(change.row()));
    }

    private void start() {
        startWriters();
        startReader();
        run(2);
    }

    private static String order(int id) {
        return "INSERT INTO orders (id, customer, state) VALUES (" + id + ", 'ann', 'NEW')";
    }

    private static String pay(int id) {
        return "UPDATE orders SET state = 'PAID' WHERE id = " + id;
    }

    private static String line(int id) {
        return "INSERT INTO lines VALUES (" + id + ", 'tea')";
    }

    private WriteResult write(Machine machine, String... sql) {
        CompletableFuture<WriteResult> written = machine.process()
                .node()
                .write(Stream.of(sql).map(one -> Statement.of(one)).toList());
        assertThat(world.runUntil(written::isDone, Duration.ofSeconds(1))).isTrue();
        return written.join();
    }

    private void withhold(Machine machine, String... sql) {
        withheld.add(write(machine, sql));
        world.run(Duration.ofMillis(50));
    }

    private void run(int seconds) {
        world.run(Duration.ofSeconds(seconds));
    }

    private long count(String from) {
        return reader.process()
                .node()
                .query("SELECT count(*) AS n FROM " + from)
                .get(0)
                .getLong("n");
    }

    private void awaitRows(String from, long rows, int seconds) {
        world.runUntil(() -> count(from) == rows, Duration.ofSeconds(seconds));
        assertThat(count(from)).as(from).isEqualTo(rows);
    }

    private NodeStatus status() {
        return reader.process().node().status();
    }

    private void assertHealthy() {
        assertThat(status().warnings()).isEmpty();
        assertThat(status().counters()).containsEntry(OUT_OF_ORDER, 0L);
    }
}
