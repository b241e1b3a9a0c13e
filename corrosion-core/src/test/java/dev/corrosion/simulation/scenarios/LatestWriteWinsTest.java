package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules W1 to W5. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LatestWriteWinsTest {

    private static final String SCHEMA = """
            CREATE TABLE t (
                -- @corrosion latest-write-wins
                k TEXT PRIMARY KEY, v TEXT, w TEXT);""";
    private static final String WITHOUT = SCHEMA.replace("@corrosion", "not");
    private static final String UPSERT =
            "INSERT INTO t (k, v) VALUES ('x', ?) ON CONFLICT DO UPDATE SET v = excluded.v";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    LatestWriteWinsTest(@TempDir Path directory) {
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

    private void set(Machine machine, String statement, String... values) {
        for (String value : values) {
            cluster.write(machine, statement.replace("?", "'" + value + "'"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {UPSERT, "UPDATE t SET v = ?", "INSERT OR REPLACE INTO t (k, v) VALUES ('x', ?)"})
    void laterWriteBeatsMoreFrequentOnes(String statement) {
        cluster.start(SCHEMA, a, b, c);
        set(a, UPSERT, "first");
        world.cutOff(b);
        set(a, statement, "second", "third");
        set(b, statement, "latest");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v FROM t", "[latest]");
    }

    @Test
    void withoutTheOptionTheLaterUpdateWinsButNeitherAnInsertNorAnUnchangedValue() {
        cluster.start(WITHOUT, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('x', 'new', 'new')");
        world.cutOff(b);
        set(a, "UPDATE t SET v = ?, w = 'noted'", "packed", "paid");
        cluster.write(a, "INSERT INTO t (k, v) VALUES ('y', 'default')", "UPDATE t SET v = 'a choice' WHERE k = 'y'");
        set(b, "UPDATE t SET v = ?, w = 'new'", "cancelled");
        cluster.write(b, "INSERT INTO t (k, v) VALUES ('y', 'default')");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v, w FROM t WHERE k = 'x'", "[cancelled, noted]");
        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'y'", "[a choice]");
    }

    @Test
    void withoutTheOptionTheLaterFirstUpdateOfAnAddedColumnWins() {
        cluster.start(WITHOUT.replace(", w TEXT", ""), a, b, c);
        set(a, UPSERT, "first");
        cluster.start(WITHOUT, a, b, c);
        world.cutOff(b);
        set(a, "UPDATE t SET w = ?", "paid");
        set(b, "UPDATE t SET w = ?", "cancelled");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v, w FROM t", "[first, cancelled]");
    }

    @Test
    void withoutTheOptionAnUpdateBeatsWhatItsNodeHasSeenWhateverTheClocks() {
        a.skew = Duration.ofDays(400);
        cluster.start(WITHOUT, a, b, c);
        set(a, UPSERT, "initial", "z from the future");

        set(b, UPSERT, "seen");

        cluster.assertEverywhere("SELECT v FROM t", "[seen]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40})
    void unchangedValueCountsAsAWriteOfItsColumnOnly(int moreColumns) {
        String more = IntStream.range(0, moreColumns).mapToObj(i -> ", c" + i).collect(Collectors.joining());
        cluster.start(SCHEMA.replace("w TEXT", "w TEXT" + more), a, b, c);
        set(a, UPSERT, "off");
        world.cutOff(b);
        cluster.write(a, "UPDATE t SET v = 'on', w = 'noted'");
        set(b, UPSERT, "off");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v, w FROM t", "[off, noted]");
    }

    @Test
    void laterInsertOrChangeOfAKeyBeatsEarlierInsert() {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(b, "INSERT INTO t (k, v) VALUES ('old', 'a')");
        world.cutOff(b);
        cluster.write(
                a, "INSERT INTO t (k, v) VALUES ('x', 'z'), ('y', 'z')", "UPDATE t SET v = 'zz' WHERE k <> 'old'");
        cluster.write(b, "INSERT INTO t (k, v) VALUES ('x', 'a')", "UPDATE t SET k = 'y' WHERE k = 'old'");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k, v FROM t", "[x, a]", "[y, a]");
    }

    @ParameterizedTest
    @ValueSource(strings = {UPSERT, "REPLACE INTO t (k, v) VALUES ('x', ?)"})
    void writeBeatsWhatItsNodeHasSeenWhateverTheClocks(String statement) {
        a.skew = Duration.ofDays(400);
        cluster.start(SCHEMA, a, b);
        cluster.start(WITHOUT, c);
        set(b, statement, "initial");
        set(a, UPSERT, "z from the future");
        set(b, statement, "seen");
        cluster.assertEverywhere("SELECT v FROM t", "[seen]");

        set(c, UPSERT, "by a node without the option");

        cluster.assertEverywhere("SELECT v FROM t", "[by a node without the option]");
    }

    @Test
    void wrongClockOfAPeerDoesNotSpreadToOtherRows() {
        a.skew = Duration.ofDays(1);
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t (k, v) VALUES ('other', 'future')");
        cluster.write(b, "REPLACE INTO t (k, v) VALUES ('other', 'again'), ('x', 'first')");
        world.cutOff(c);
        set(b, UPSERT, "second");
        set(c, UPSERT, "latest");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v FROM t WHERE k = 'x'", "[latest]");
    }

    @Test
    void deleteBeatsALaterConcurrentWrite() {
        cluster.start(SCHEMA, a, b, c);
        set(a, UPSERT, "first");
        world.cutOff(b);
        cluster.write(a, "DELETE FROM t");
        cluster.write(b, "REPLACE INTO t (k, v) VALUES ('x', 'later')");
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT v FROM t");

        set(a, UPSERT, "again");

        cluster.assertEverywhere("SELECT v FROM t", "[again]");
    }

    @Test
    void optionCanBeAddedAndRemovedAndDoesNotStampOldRows() {
        cluster.start(WITHOUT, a, b, c);
        set(a, UPSERT, "z");
        cluster.start(SCHEMA, a, b, c);
        cluster.assertEverywhere("SELECT DISTINCT col_version FROM corrosion_changes", "[1]");

        cluster.start(WITHOUT, a, b, c);
        world.cutOff(b);
        set(a, UPSERT, "second", "third");
        set(b, UPSERT, "z");
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT v FROM t", "[third]");
    }

    @Test
    void newRowsSurviveALongAbsenceWithTheirTimesAndUpdatedOnesStayDeleted() {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t (k, v) VALUES ('gone', '1')");
        world.cutOff(c);
        cluster.write(c, "INSERT INTO t (k, v) VALUES ('new', '1')", "UPDATE t SET v = '2', w = '2'");
        String time = "SELECT max(col_version) FROM corrosion_changes WHERE cid = 'v' AND val = '2'";
        String written = c.process().node().query(time).get(0).values().toString();
        cluster.write(a, "DELETE FROM t");
        cluster.passRetention();
        assertThat(cluster.tombstones(a)).isZero();

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k, v FROM t", "[new, 2]");
        cluster.assertEverywhere(time, written);
    }

    @Test
    void rowsOfANodeThatJoinsLateKeepTheirTimes() {
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO t (k) VALUES ('gone')", "DELETE FROM t");
        cluster.passRetention();
        world.cutOff(c);
        cluster.start(SCHEMA, c);
        cluster.write(a, "INSERT INTO t (k, v) VALUES ('x', 'z')");
        cluster.write(c, "INSERT INTO t (k, v) VALUES ('x', 'latest'), ('y', 'z')");
        cluster.write(a, "INSERT INTO t (k, v) VALUES ('y', 'latest')");

        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k, v FROM t", "[x, latest]", "[y, latest]");
    }

    @Test
    void withoutTheOptionEachNodeReportsAClockThatJumps() {
        cluster.start(WITHOUT, a, b, c);
        a.skew = Duration.ofHours(2);
        a.process().adjustClock();
        world.run(Duration.ofSeconds(30));

        assertThat(a.process().node().status().warnings())
                .hasSize(2)
                .allMatch(line -> line.contains("7200.0 s behind"));
        for (Machine other : List.of(b, c)) {
            assertThat(other.process().node().status().warnings())
                    .singleElement()
                    .asString()
                    .containsPattern("the clock of node0 .* is 7200.0 s ahead");
        }
    }

    @Tag("long")
    @Test
    void wrongClockStaysReportedWhileOtherMembersAreAsked(@TempDir Path directory) {
        World large = new World(1, ScriptedCluster.settings(8, Duration.ofHours(1)), directory, PlantedBug.NONE, null);
        try {
            Machine wrong = large.machines.get(0);
            for (Machine machine : large.machines) {
                machine.schema = SCHEMA;
                machine.start();
            }
            large.run(Duration.ofSeconds(2));
            wrong.skew = Duration.ofHours(2);
            wrong.process().adjustClock();
            large.run(Duration.ofSeconds(90));
            assertThat(large.running())
                    .noneMatch(run -> run.node().status().warnings().isEmpty());

            wrong.skew = Duration.ZERO;
            wrong.process().adjustClock();
            large.run(Duration.ofSeconds(15));
            assertThat(large.running())
                    .flatMap(run -> run.node().status().warnings())
                    .isEmpty();
        } finally {
            large.close();
        }
    }

    @Test
    void clockSkewIsReportedUntilItIsCorrected() {
        a.skew = Duration.ofSeconds(3);
        cluster.start(SCHEMA, a, b, c);
        world.run(Duration.ofSeconds(30));

        assertThat(b.process().node().status().warnings())
                .singleElement()
                .asString()
                .containsPattern("the clock of node0 .* is 3.0 s ahead of this node's");

        a.skew = Duration.ofMillis(500);
        cluster.start(SCHEMA, a);
        world.run(Duration.ofSeconds(30));
        assertThat(b.process().node().status().warnings()).isEmpty();
    }
}
