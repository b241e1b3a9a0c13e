package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RowExpiryTest {

    private static final String SCHEMA = """
            CREATE TABLE t (k TEXT PRIMARY KEY, "valid until"
                /*
                 * @Corrosion expires-at "Valid Until"
                 */
            );""".replace("\n", "\r\n");
    private static final Duration LONG_ENOUGH = Duration.ofSeconds(90);

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    RowExpiryTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Instant in(int seconds) {
        return world.time.clock(Duration.ofSeconds(seconds)).instant();
    }

    private void put(Machine machine, String key, int seconds) {
        world.write(
                machine,
                "INSERT INTO t VALUES ('" + key + "', '" + in(seconds)
                        + "') ON CONFLICT DO UPDATE SET \"valid until\" = excluded.\"valid until\"");
    }

    private static long expiredBy(Machine machine) {
        return machine.process().node().status().counters().getOrDefault("corrosion.rows.expired", 0L);
    }

    private static List<String> warnings(Machine machine) {
        return machine.process().node().status().warnings();
    }

    @Test
    void idleNodeLooksRarelyButDeletesOnTime() {
        a.seeds = List.of();
        cluster.start(SCHEMA, a);
        put(a, "later", 3600);
        world.run(LONG_ENOUGH);
        long before = a.process().database().reads;
        world.run(Duration.ofSeconds(100));
        assertThat(a.process().database().reads - before).isBetween(20L, 30L);

        put(a, "now", 0);
        world.run(Duration.ofSeconds(15));
        assertThat(expiredBy(a)).isOne();
    }

    @Test
    void deletesRowsWhoseTimeHasPassedAndReportsValuesThatAreNoTimes() {
        a.seeds = List.of();
        cluster.start(SCHEMA, a);
        List<String> kept = new ArrayList<>();
        for (Instant time : List.of(in(10), in(3600))) {
            for (Object form : List.of(
                    "'" + time + "'",
                    "'" + time.atOffset(ZoneOffset.ofHours(-9)) + "'",
                    "datetime(" + time.getEpochSecond() + ", 'unixepoch')",
                    time.getEpochSecond(),
                    time.getEpochSecond() + 0.5,
                    time.toEpochMilli())) {
                world.write(a, "INSERT INTO t VALUES ('" + kept.size() + "', " + form + ")");
                kept.add("[" + kept.size() + "]");
            }
        }
        cluster.write(a, "INSERT INTO t VALUES ('null', NULL), ('zero', 0), ('empty', ''), ('9999', 253402300799)");
        assertThat(warnings(a)).isEmpty();
        cluster.write(
                a,
                "INSERT INTO t VALUES ('duration', 3600), ('between', 999999999999), ('word', 'now'), ('digits', '3600'), ('bad', '2001-13-45')");
        kept.addAll(List.of(
                "[null]", "[zero]", "[empty]", "[9999]", "[between]", "[duration]", "[word]", "[digits]", "[bad]"));

        world.run(Duration.ofSeconds(25));

        cluster.assertEverywhere("SELECT k FROM t", kept.subList(6, kept.size()).toArray(String[]::new));
        assertThat(warnings(a)).singleElement().asString().contains("some rows of the table t never expire");
    }

    @Test
    void oneNodeDeletesAndAnotherTakesOver() {
        cluster.start(SCHEMA, a, b, c);
        insert(a, 700, 0);
        for (int i = 0; i < 40; i++) {
            put(b, "k" + i, 1);
            world.run(Duration.ofSeconds(1));
        }
        world.run(Duration.ofSeconds(15));
        cluster.assertEverywhere("SELECT k FROM t");
        assertThat(world.machines).map(RowExpiryTest::expiredBy).containsExactlyInAnyOrder(740L, 0L, 0L);

        world.machines.stream()
                .filter(one -> expiredBy(one) > 0)
                .toList()
                .get(0)
                .crash(1);
        put(world.running().get(0).machine(), "x", 1);
        world.run(Duration.ofSeconds(30));

        cluster.assertEverywhere("SELECT k FROM t");
    }

    /** The rows without children come first, so that the size of earlier batches says nothing about the next one. */
    @Tag("long")
    @ParameterizedTest
    @CsvSource({"ON DELETE CASCADE, false", "ON DELETE SET NULL, false", "'', true"})
    void batchesAreSizedByAllRowsThatTheyChange(String action, boolean trigger) {
        a.seeds = List.of();
        cluster.start(
                SCHEMA + "CREATE TABLE child (id INTEGER PRIMARY KEY, parent TEXT REFERENCES t " + action + ");"
                        + (trigger
                                ? "CREATE TRIGGER tidy AFTER DELETE ON t BEGIN DELETE FROM child WHERE parent = OLD.k; END;"
                                : ""),
                a);
        insert(a, 300, 0);
        world.write(a, "INSERT INTO t VALUES ('a', NULL), ('b', NULL), ('c', NULL)");
        world.write(
                a,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 6000)"
                        + " INSERT INTO child SELECT i, char(97 + i % 3) FROM n");
        cluster.write(a, "UPDATE t SET \"valid until\" = '" + in(1) + "' WHERE \"valid until\" IS NULL");
        // All are due when the first is deleted.
        cluster.stop(a);
        world.run(Duration.ofSeconds(10));
        a.start();
        world.run(Duration.ofSeconds(2));
        world.runUntil(() -> expiredBy(a) == 303, LONG_ENOUGH); // no longer, since the tombstones are evidence

        cluster.assertEverywhere("SELECT k FROM t UNION ALL SELECT id FROM child WHERE parent NOT NULL");
        assertThat(expiredBy(a)).isEqualTo(303);
        cluster.assertEverywhere(
                "SELECT DISTINCT count(DISTINCT pk) < 5000 FROM corrosion_changes WHERE \"table\" = 'child'"
                        + " AND (cl = 2 OR col_version > 1) GROUP BY db_version",
                "[1]");
        assertThat(a.process().node().status().counters().getOrDefault("corrosion.writes.failed", 0L))
                .isZero();
    }

    @Test
    void rowThatCannotBeDeletedIsReportedAndKeepsNoOtherRow() {
        a.seeds = List.of();
        cluster.start(SCHEMA + """
                CREATE TABLE holds (k TEXT PRIMARY KEY);
                CREATE TRIGGER hold BEFORE DELETE ON t WHEN OLD.k IN (SELECT k FROM holds)
                BEGIN SELECT RAISE(ABORT, 'it is on hold'); END;""", a);
        world.write(a, "INSERT INTO holds VALUES ('held')");
        insert(a, 20, 0);
        put(a, "held", 1);
        insert(a, 30, 2);
        world.run(Duration.ofSeconds(40));

        cluster.assertEverywhere("SELECT k FROM t", "[held]");
        assertThat(warnings(a)).singleElement().asString().contains("table t are not deleted", "it is on hold");

        world.write(a, "DELETE FROM holds");
        world.run(LONG_ENOUGH);
        cluster.assertEverywhere("SELECT k FROM t");
        assertThat(warnings(a)).isEmpty();
    }

    private void insert(Machine machine, int rows, int seconds) {
        world.write(
                machine,
                "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < " + rows + ") INSERT INTO t"
                        + " SELECT '" + world.time.now() + "-' || i, "
                        + in(seconds).toEpochMilli() + " FROM n");
    }

    @Test
    void nodeThatIsCutOffDoesNotDeleteWhatOthersRenew() {
        cluster.start(SCHEMA, a, b, c);
        put(a, "x", 3);
        world.run(Duration.ofSeconds(1));
        world.cutOff(c);
        put(a, "x", 3600);

        world.run(LONG_ENOUGH);
        assertThat(warnings(c)).anyMatch(line -> line.contains("does not reach a majority"));
        cluster.healAndAgree();
        world.run(Duration.ofSeconds(20));

        cluster.assertEverywhere("SELECT k FROM t", "[x]");
        assertThat(warnings(c)).noneMatch(line -> line.contains("expired"));
    }

    @ParameterizedTest
    @CsvSource({"true, cannot write", "false, lacks transactions"})
    void nodeThatIsBehindDoesNotDeleteWhatOthersHaveRenewed(boolean knowsOfDisk, String reason) {
        cluster.start(SCHEMA, a, b, c);
        put(a, "x", 3);
        world.run(Duration.ofSeconds(1));
        c.diskFull = true;
        c.reportsDiskErrors = knowsOfDisk;
        put(a, "x", 3600);
        world.run(LONG_ENOUGH);
        assertThat(warnings(c)).anyMatch(line -> line.contains("are not deleted: this node " + reason));

        c.diskFull = false;
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k FROM t", "[x]");
    }

    @Test
    void nodeWithAWrongClockDoesNotDeleteButTheOthersDo() {
        c.skew = Duration.ofHours(2);
        cluster.start(SCHEMA, a, b, c);
        put(a, "long", 3600);
        put(a, "short", 1);

        world.run(LONG_ENOUGH.plusSeconds(20));

        cluster.assertEverywhere("SELECT k FROM t", "[long]");
        assertThat(warnings(c)).anyMatch(line -> line.contains("are not deleted: the clock of this node differs"));
    }

    @Test
    void optionSurvivesSlipsButNotBeingCommentedOut() {
        List<String> comments = List.of(
                "--- @corrosion ", "-- @corosion ", "-- corrosion: ", "-- @ corrosion ", "-- @", "-- -- @corrosion ");

        cluster.start(
                IntStream.range(0, comments.size())
                        .mapToObj(i -> "CREATE TABLE t" + i + " (k TEXT PRIMARY KEY, v " + comments.get(i)
                                + "expires-at v\n);")
                        .collect(Collectors.joining()),
                a);

        cluster.assertEverywhere(
                "SELECT tbl_name FROM sqlite_schema WHERE name GLOB 'corrosion_expiry*'",
                "[t0]",
                "[t1]",
                "[t2]",
                "[t3]",
                "[t4]");
    }

    @Test
    void rowsStayWhenTheOptionIsRemoved() {
        cluster.start(SCHEMA, a, b, c);
        put(a, "x", 20);

        cluster.start(SCHEMA.replace("@Corrosion", "not"), a, b, c);
        world.run(LONG_ENOUGH);

        cluster.assertEverywhere("SELECT k FROM t", "[x]");
        cluster.assertEverywhere("SELECT name FROM sqlite_schema WHERE name GLOB 'corrosion_expiry*'");
    }

    /** Lasts for as many retentions of tombstones as four weeks have by default. */
    @Tag("long")
    @Test
    void storageLevelsOffAtAHundredExpiriesASecond() {
        cluster.start(SCHEMA, a, b, c);
        long[] peaks = new long[2];
        for (int second = 0; second < 280; second++) {
            insert(world.machines.get(second % 3), 100, 5);
            world.run(Duration.ofSeconds(1));
            peaks[second / 140] =
                    Math.max(peaks[second / 140], a.process().database().usedPages());
        }

        assertThat(expiredBy(a) + expiredBy(b) + expiredBy(c)).isBetween(26_000L, 28_000L);
        assertThat(peaks[1]).isLessThan(peaks[0] * 3 / 2);
        assertThat(cluster.tombstones(a)).isLessThan(3000);
    }
}
