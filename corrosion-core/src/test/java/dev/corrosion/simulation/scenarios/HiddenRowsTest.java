package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.NodeMetric;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.build.Tier;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that do not fit the table of a node (rules M16, L22). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class HiddenRowsTest {

    private static final String NARROW = "CREATE TABLE orders (id INTEGER PRIMARY KEY, note TEXT,"
            + " state TEXT NOT NULL DEFAULT 'new' CHECK (state IN ('new', 'paid')));";

    private static final String WIDE = NARROW.replace("'paid'", "'paid', 'refunded'")
            + "CREATE TABLE refunds (id INTEGER PRIMARY KEY, cents INTEGER);";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    HiddenRowsTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory, Duration.ofSeconds(5));
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        try {
            new NoDivergence().check(world);
            assertThat(world.running())
                    .allSatisfy(process -> assertThat(process.node().status().counters())
                            .containsEntry("corrosion.versions.rejected", 0L));
        } finally {
            cluster.close();
        }
    }

    @Test
    void rowsThatOnlyShowedADefaultAreBackWhenTheAdviceIsFollowed() {
        cluster.start("CREATE TABLE o (id INTEGER PRIMARY KEY);", a, b);
        cluster.write(a, "INSERT INTO o VALUES (1)");
        cluster.start("CREATE TABLE o (id INTEGER PRIMARY KEY, cur TEXT NOT NULL DEFAULT 'EUR');", a, b);
        cluster.write(a, "UPDATE o SET cur = 'EUR'");
        cluster.start("CREATE TABLE o (id INTEGER PRIMARY KEY, cur TEXT NOT NULL);", b);
        assertHides(b, "o hides 1 row", "set another value first");

        transaction(a, "UPDATE o SET cur = ''", "UPDATE o SET cur = 'EUR'");
        world.run(Duration.ofSeconds(2));

        cluster.assertEverywhere("SELECT cur FROM o", "[EUR]");
        assertHidesNothing(b);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rollbackToANarrowerCheckLosesNothing(boolean volumes) {
        cluster.start(WIDE, a, b);
        for (int id = 1; id <= 20; id++) {
            transaction(
                    a,
                    "INSERT INTO orders VALUES (" + id + ", 'n', '" + (id > 15 ? "refunded" : "paid") + "')",
                    "INSERT INTO refunds SELECT id, 100 FROM orders WHERE state = 'refunded' AND id = " + id);
        }
        world.run(Duration.ofSeconds(5));

        rollOut(NARROW, volumes);
        cluster.assertEverywhere("SELECT count(*) FROM orders UNION ALL SELECT count(*) FROM refunds", "[15]", "[5]");
        assertHides(a, "orders hides 5 rows", "CHECK constraint failed: state IN ('new', 'paid')", "such as (16)");
        assertThat(hidden(b)).isEqualTo(5);
        assertUnfit(a);
        assertUnfit(b);

        rollOut(WIDE, volumes);
        cluster.assertEverywhere("SELECT count(*) FROM orders UNION ALL SELECT count(*) FROM refunds", "[20]", "[5]");
        assertHidesNothing(a);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            v ANY CHECK (v <> 'bad')) STRICT                   | 1 | CHECK constraint failed
            v ANY, w TEXT NOT NULL) STRICT                     | 3 | NOT NULL constraint failed: t.w
            v ANY NOT NULL) STRICT                             | 1 | NOT NULL constraint failed: t.v
            v ANY NOT NULL ON CONFLICT IGNORE) STRICT          | 1 | NOT NULL constraint failed: t.v
            v ANY NOT NULL ON CONFLICT ROLLBACK) STRICT        | 1 | NOT NULL constraint failed: t.v
            v INTEGER) STRICT                                  | 1 | cannot store TEXT value in INTEGER column
            v ANY, g ANY AS (v) NOT NULL, w TEXT) STRICT       | 1 | NOT NULL constraint failed: t.g
            v ANY, g ANY AS (v ->> '$') STORED) STRICT         | 1 | malformed JSON
            v ANY) STRICT; CREATE INDEX i ON t (v ->> '$')     | 1 | malformed JSON
            """)
    void schemaHasOneOutcomeWithAndWithoutAVolume(String columns, int hidden, String reason) {
        String loose = "CREATE TABLE t (k INTEGER PRIMARY KEY, v ANY) STRICT; CREATE INDEX t_v ON t (v);";
        String tight = "CREATE TABLE t (k INTEGER PRIMARY KEY, " + columns + "; CREATE INDEX t_v ON t (v);";
        cluster.start(loose, a, b);
        cluster.write(a, "INSERT INTO t VALUES (1, 1), (2, 'bad'), (3, NULL)");

        cluster.stop(a);
        b.allowDestructive = columns.startsWith("v INTEGER");
        c.allowDestructive = b.allowDestructive;
        cluster.start(tight, b, c);

        for (Machine machine : List.of(b, c)) {
            assertThat(node(machine).query("SELECT * FROM t INDEXED BY t_v")).hasSize(3 - hidden);
            assertHides(machine, "t hides " + hidden + " row", reason);
            assertUnfit(machine);
        }
        a.wipe();
        b.allowDestructive = false;
        cluster.start(loose, a, b);
        cluster.stop(c);
        cluster.assertEverywhere("SELECT * FROM t", "[1, 1]", "[2, bad]", "[3, null]");
    }

    @ParameterizedTest
    @ValueSource(strings = {"WHERE length(note) = 3", "ORDER BY id LIMIT 5"})
    void eventsOfTheCommitThatFirstHidesARowNameItsVersion(String rest) {
        cluster.start(WIDE, a);
        cluster.start(NARROW, b);
        cluster.write(b, "INSERT INTO orders VALUES (1, 'one', 'paid'), (2, 'two', 'paid')");
        List<RowChange> changes = new ArrayList<>();
        node(b).subscribe(Statement.of("SELECT id, state FROM orders " + rest), SubscriptionOptions.DEFAULT)
                .ofType(RowChange.class)
                .onErrorComplete()
                .subscribe(changes::add);
        world.run(Duration.ofSeconds(1));

        cluster.write(a, "UPDATE orders SET state = iif(id = 1, 'refunded', 'new')");

        assertThat(changes).allSatisfy(change -> {
            assertThat(change.actor()).isEqualTo(node(a).actorId());
            assertThat(change.version()).isEqualTo(1);
        });
        assertThat(changes)
                .extracting(RowChange::type)
                .containsExactly(SubscriptionEvent.Type.DELETE, SubscriptionEvent.Type.UPDATE);
    }

    @Test
    void updateHidesTheWholeRowUntilALaterOneMakesItFit() {
        cluster.start(WIDE, a);
        cluster.start(NARROW, b);
        AtomicReference<List<Row>> seen = new AtomicReference<>();
        node(b).live(Statement.of("SELECT id, note FROM orders"))
                .onErrorComplete()
                .subscribe(seen::set);
        cluster.write(b, "INSERT INTO orders VALUES (1, 'one', 'paid'), (2, 'two', 'paid')");

        cluster.write(a, "UPDATE orders SET state = iif(id = 1, 'refunded', 'new')");
        assertThat(rows(b)).containsExactly("[2, two, new]");
        assertThat(seen.get()).hasSize(1);
        assertHides(b, "orders hides 1 row");
        assertThat(node(b).syncState().phase()).isEqualTo(Phase.CURRENT);
        assertThat(node(b).status().problems()).isEmpty();

        cluster.write(a, "UPDATE orders SET note = 'later' WHERE id = 1");
        assertThat(rows(b)).containsExactly("[2, two, new]");

        cluster.write(a, "UPDATE orders SET state = 'paid' WHERE id = 1");
        assertThat(rows(b)).containsExactly("[1, later, paid]", "[2, two, new]");
        assertThat(seen.get()).map(row -> row.get(1)).containsExactlyInAnyOrder("later", "two");
        assertHidesNothing(b);
    }

    @Test
    void hiddenRowsAreVerifiedDeletedAndCollected() {
        String more = " note TEXT, rate REAL DEFAULT 1, code TEXT DEFAULT 7, n INT DEFAULT '2', mode DEFAULT auto,";
        cluster.start(WIDE.replace(" note TEXT,", more), a);
        cluster.start(NARROW.replace(" note TEXT,", more), b);
        cluster.start(WIDE, c);
        cluster.write(c, "INSERT INTO orders VALUES (1, 'one', 'refunded'), (2, '2', 'refunded')");
        cluster.write(a, "DELETE FROM orders WHERE id = 1");
        cluster.passRetention();

        assertThat(hidden(b)).isEqualTo(1);
        assertThat(cluster.tombstones(b)).isZero();
        assertKeyIsTaken(b, "INSERT INTO orders (id) VALUES (2)"); // the collection has written the triggers anew
        assertThat(node(b).status().counters().get("corrosion.verify.rows")).isPositive();

        cluster.start(WIDE, b);
        cluster.assertEverywhere("SELECT id, note, state FROM orders", "[2, 2, refunded]");
    }

    @Test
    void onlyReplaceTakesTheKeyOfAHiddenRow() {
        cluster.start(WIDE, a);
        cluster.start(NARROW, b);
        cluster.write(a, "INSERT INTO orders VALUES (1, 'one', 'refunded'), (2, 'two', 'new')");

        for (String sql : List.of(
                "INSERT INTO orders VALUES (1, 'a', 'new')",
                "INSERT OR IGNORE INTO orders VALUES ('1', 'a', 'new')",
                "INSERT INTO orders VALUES (1, 'a', 'new') ON CONFLICT DO UPDATE SET note = 'a'",
                "UPDATE orders SET id = 1")) {
            assertKeyIsTaken(b, sql);
        }
        cluster.write(b, "INSERT OR REPLACE INTO orders VALUES (1, 'a', 'new')");

        cluster.assertEverywhere("SELECT * FROM orders", "[1, a, new]", "[2, two, new]");
        assertHidesNothing(b);
    }

    @Test
    void concurrentWritesThatFitOnlyApartHideTheRowEverywhere() {
        cluster.start("CREATE TABLE t (k TEXT PRIMARY KEY, x INT, y INT, s AS (x + y) NOT NULL CHECK (s < 10));", a, b);
        cluster.write(a, "INSERT INTO t VALUES ('k', 1, 1), ('l', 1, 1)");
        world.cutOff(b);
        cluster.write(a, "UPDATE t SET x = 6");
        cluster.write(b, "UPDATE t SET y = 6 WHERE k = 'k'");
        world.links.heal();
        world.run(Duration.ofSeconds(5));
        cluster.assertEverywhere("SELECT * FROM t", "[l, 6, 1, 7]");
        assertHides(a, "t hides 1 row", "s < 10", "(k)");

        cluster.write(b, "INSERT OR REPLACE INTO t VALUES ('k', 2, 2)");

        cluster.assertEverywhere("SELECT * FROM t", "[k, 2, 2, 4]", "[l, 6, 1, 7]");
        assertHidesNothing(a);
    }

    @Test
    void snapshotHandsHiddenRowsOn() {
        cluster.start(WIDE, a, b, c);
        cluster.write(a, "INSERT INTO orders VALUES (3, 'three', 'new')");
        cluster.stop(b);
        cluster.stop(c);
        cluster.write(a, "INSERT INTO orders VALUES (1, 'one', 'refunded'), (2, 'two', 'new')");
        cluster.write(a, "DELETE FROM orders WHERE id = 3");
        cluster.passRetention();

        cluster.start(NARROW, b);
        world.run(Duration.ofSeconds(5));
        assertThat(node(b).status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
        assertHides(b, "orders hides 1 row");
        assertKeyIsTaken(b, "INSERT INTO orders (id) VALUES (1)");
        cluster.stop(a);
        cluster.start(WIDE, c);
        world.run(Duration.ofSeconds(5));

        assertThat(node(c).status().counters()).containsEntry("corrosion.snapshots.installed", 1L);
        assertThat(rows(c)).containsExactly("[1, one, refunded]", "[2, two, new]");
        assertHidesNothing(c);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newNodeIsNeverReadyUntilTheRowsAreCorrectedElsewhere(boolean volume) {
        cluster.start(WIDE, a, b);
        cluster.stop(b);
        cluster.write(a, "INSERT INTO orders VALUES (1, 'one', 'refunded'), (2, 'two', 'refunded')");
        if (!volume) {
            b.wipe();
        }
        b.schema = NARROW;
        b.waitForSync = Duration.ofSeconds(30);
        b.start();

        assertThat(world.runUntil(() -> node(b).syncState().isReady(), Duration.ofSeconds(40)))
                .isFalse();
        assertUnfit(b);

        cluster.write(a, "UPDATE orders SET state = 'paid' WHERE id = 1", "DELETE FROM orders WHERE id = 2");
        assertThat(rows(b)).containsExactly("[1, one, paid]");
        assertHidesNothing(b);
    }

    static LongStream seeds() {
        return LongStream.rangeClosed(1, Tier.choose(4, 100));
    }

    @ParameterizedTest
    @Tag("nightly")
    @MethodSource("seeds")
    void showsExactlyTheRowsThatFitAfterRandomWrites(long seed) {
        String loose = "CREATE TABLE t (k INTEGER PRIMARY KEY, x INT, y INT, z INT DEFAULT 0);";
        String tight = "CREATE TABLE t (k INTEGER PRIMARY KEY, x INT CHECK (x < 7), y INT NOT NULL);";
        cluster.start(loose, a, c);
        cluster.start(tight, b);
        Random random = new Random(seed);
        for (int step = 0; step < 150; step++) {
            Machine machine = world.machines.get(random.nextInt(3));
            int k = random.nextInt(6);
            int x = random.nextInt(machine == b ? 7 : 10);
            String y = machine != b && random.nextInt(4) == 0 ? "NULL" : "" + random.nextInt(10);
            switch (random.nextInt(12)) {
                case 0, 1 ->
                    world.write(machine, "INSERT OR REPLACE INTO t (k, x, y) VALUES (" + k + ", " + x + ", " + y + ")");
                case 2, 3 -> world.write(machine, "UPDATE t SET x = " + x + " WHERE k = " + k);
                case 4, 5 -> world.write(machine, "UPDATE t SET y = " + y + " WHERE k <= " + k);
                case 6 -> world.write(a, "UPDATE t SET z = " + x + " WHERE k = " + k);
                case 7 -> world.write(machine, "DELETE FROM t WHERE k = " + k);
                case 8 -> world.cutOff(machine);
                case 9 -> world.links.heal();
                case 10 -> world.run(Duration.ofMillis(random.nextInt(1000)));
                default -> {
                    if (random.nextInt(4) == 0) {
                        cluster.start(random.nextBoolean() ? loose : tight, b);
                    }
                }
            }
        }
        cluster.start(tight, b);
        world.links.heal();
        world.run(Duration.ofSeconds(20));

        List<Row> all = node(a).query("SELECT * FROM t");
        List<Row> fitting = node(a).query("SELECT k, x, y FROM t WHERE x < 7 AND y IS NOT NULL");
        assertThat(node(b).query("SELECT k, x, y FROM t")).isEqualTo(fitting);
        assertThat(hidden(b)).isEqualTo(all.size() - fitting.size());

        cluster.stop(a);
        cluster.stop(c);
        a.wipe();
        cluster.start(loose, a);
        world.run(Duration.ofSeconds(10));
        assertThat(node(a).query("SELECT * FROM t")).isEqualTo(all);
    }

    private void assertKeyIsTaken(Machine machine, String sql) {
        assertThatThrownBy(() -> world.write(machine, sql)).hasMessageContaining("a hidden row of orders has this key");
    }

    private static void assertUnfit(Machine machine) {
        assertThat(node(machine).syncState().isReady()).isFalse();
        assertThat(node(machine).status().problems()).singleElement().asString().contains("hides", "Declare the table");
    }

    private void rollOut(String schema, boolean volumes) {
        for (Machine machine : List.of(a, b)) {
            cluster.stop(machine);
            if (!volumes) {
                machine.wipe();
            }
            cluster.start(schema, machine);
        }
    }

    private void transaction(Machine machine, String first, String second) {
        var written = node(machine).write(List.of(Statement.of(first), Statement.of(second)));
        assertThat(world.runUntil(written::isDone, Duration.ofMinutes(1))).isTrue();
        written.join();
    }

    private static SimulatedNode node(Machine machine) {
        return machine.process().node();
    }

    private static List<String> rows(Machine machine) {
        return node(machine).query("SELECT * FROM orders ORDER BY id").stream()
                .map(row -> row.values().toString())
                .toList();
    }

    private static double hidden(Machine machine) {
        return node(machine).metrics().stream()
                .filter(metric -> metric.name().equals("corrosion.rows.hidden"))
                .mapToDouble(NodeMetric::value)
                .sum();
    }

    private static void assertHides(Machine machine, String... parts) {
        assertThat(node(machine).status().warnings())
                .anySatisfy(warning -> assertThat(warning).contains(parts));
    }

    private static void assertHidesNothing(Machine machine) {
        assertThat(hidden(machine)).isZero();
        assertThat(node(machine).syncState().isReady()).isTrue();
        assertThat(node(machine).status().warnings()).noneMatch(warning -> warning.contains("hides"));
    }
}
