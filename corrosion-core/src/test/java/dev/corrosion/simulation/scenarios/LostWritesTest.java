package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The meter and the warning of conflicts. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class LostWritesTest {

    private static final String SCHEMA = """
            -- corrosion:library leases
            CREATE TABLE phones (number TEXT PRIMARY KEY, owner TEXT, calls INTEGER);
            CREATE TABLE latest (k TEXT PRIMARY KEY, v TEXT -- @corrosion latest-write-wins
            );
            CREATE TABLE leases (k TEXT PRIMARY KEY, v TEXT);""";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    LostWritesTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO phones VALUES ('1', 'x', 10)", "INSERT INTO latest VALUES ('1', 'x')");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Lets two connected nodes write before either has the other's write. The second one writes later. */
    private void race(String onA, String onB) {
        world.links.everywhere(link -> new Link(Duration.ofMillis(50), Duration.ZERO, 0, 0, false));
        world.write(a, onA);
        world.run(Duration.ofMillis(3));
        cluster.write(b, onB);
    }

    private static Map<String, Long> counts(Machine machine) {
        return machine.process().node().metrics().stream()
                .filter(metric -> metric.name().equals("corrosion.conflicts") && metric.value() > 0)
                .collect(Collectors.toMap(
                        metric ->
                                metric.tags().get("table") + " " + metric.tags().get("kind"),
                        metric -> (long) metric.value()));
    }

    private static List<String> warnings(Machine machine) {
        return machine.process().node().status().warnings().stream()
                .filter(warning -> warning.contains("has lost"))
                .toList();
    }

    private void assertNoConflicts() {
        for (Machine machine : List.of(a, b, c)) {
            assertThat(counts(machine)).as("%s", machine).isEmpty();
            assertThat(warnings(machine)).isEmpty();
        }
    }

    @Test
    void warnsOfAKeyThatIsTakenTwice() {
        race("INSERT INTO phones VALUES ('555', 'Ann', 0)", "INSERT INTO phones VALUES ('555', 'Bob', 0)");
        race("INSERT INTO latest VALUES ('555', 'Ann')", "INSERT INTO latest VALUES ('555', 'Bob')");

        assertThat(counts(a)).isEqualTo(Map.of("phones insert", 1L));
        assertThat(counts(b)).isEqualTo(Map.of("phones insert", 1L, "latest insert", 1L));
        assertThat(warnings(a)).singleElement().asString().contains("phones has lost 1 insert");
        assertThat(warnings(b)).hasSize(2).noneMatch(warning -> warning.matches(".*(555|Ann|Bob).*"));

        cluster.stop(b);
        cluster.stop(c);
        world.run(Duration.ofMinutes(16));
        assertThat(warnings(a)).isEmpty();
    }

    @Test
    void countsEachKindOnTheNodeOfTheWinner() {
        race("INSERT INTO phones VALUES ('2', 'same', 0)", "INSERT INTO phones VALUES ('2', 'same', 0)");
        race(
                "UPDATE phones SET owner = 'a', calls = 1 WHERE number = '2'",
                "UPDATE phones SET owner = 'b', calls = 2 WHERE number = '2'");
        race(
                "UPDATE phones SET calls = calls + 1 WHERE number = '1'",
                "UPDATE phones SET calls = 0 WHERE number = '1'");
        race("UPDATE phones SET owner = 'c' WHERE number = '1'", "DELETE FROM phones WHERE number = '1'");
        race("REPLACE INTO latest VALUES ('1', 'a')", "REPLACE INTO latest VALUES ('1', 'b')");

        assertThat(counts(a)).isEqualTo(Map.of("phones insert", 1L));
        assertThat(counts(b))
                .isEqualTo(Map.of(
                        "phones insert", 1L, "phones assignment", 2L, "phones deleted", 1L, "latest assignment", 1L));
        assertThat(warnings(b)).isEmpty();
    }

    @Test
    void countsNothingThatIsNotLost() {
        for (Machine machine : List.of(b, a, c, b)) {
            cluster.write(
                    machine,
                    "UPDATE phones SET owner = '" + machine + "', calls = 7",
                    "REPLACE INTO latest VALUES ('1', 'y')",
                    "REPLACE INTO phones VALUES ('2', '" + machine + "', 0)");
        }
        race("UPDATE phones SET owner = 'z'", "UPDATE phones SET calls = 3");
        race("UPDATE phones SET calls = calls + 1", "UPDATE phones SET calls = calls + 2");
        String upsert = "INSERT INTO phones VALUES ('3', '%s', 1) ON CONFLICT DO UPDATE SET calls = calls + 1";
        race(upsert.formatted("a"), upsert.formatted("b"));
        race("DELETE FROM phones", "DELETE FROM phones");
        race("INSERT INTO leases VALUES ('1', 'a')", "INSERT INTO leases VALUES ('1', 'b')");
        assertNoConflicts();
    }

    private static String many(String owner) {
        return "WITH RECURSIVE n(i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n WHERE i < 300)"
                + " INSERT INTO phones SELECT 'n' || i, '" + owner + "', 0 FROM n";
    }

    @Test
    void countsTheRowsOfSets() {
        race(many("a"), many("b"));
        race("UPDATE phones SET owner = 'c'", "UPDATE phones SET owner = 'd'");
        race("UPDATE phones SET owner = 'e'", "DELETE FROM phones");

        assertThat(counts(b))
                .isEqualTo(Map.of("phones insert", 300L, "phones assignment", 301L, "phones deleted", 301L));
    }

    @Test
    void countsOnceIfTheMergeRunsAgain() {
        // The set fails for its hidden rows, after the conflict that precedes it.
        cluster.start(SCHEMA.replace("owner TEXT", "owner TEXT CHECK (owner <> 'a')"), b);
        world.links.everywhere(link -> new Link(Duration.ofMillis(50), Duration.ZERO, 0, 0, false));
        var written =
                a.process().node().write(List.of(Statement.of("UPDATE latest SET v = 'a'"), Statement.of(many("a"))));
        assertThat(world.runUntil(written::isDone, Duration.ofMinutes(1))).isTrue();
        world.run(Duration.ofMillis(3));
        cluster.write(b, "UPDATE latest SET v = 'b'");

        assertThat(counts(b)).isEqualTo(Map.of("latest assignment", 1L));
    }

    @Test
    void countsAfterAPartitionWhicheverSideFetchesFirst() {
        cluster.write(a, many("a"));
        cluster.stop(c);
        cluster.stop(b);
        cluster.write(a, "UPDATE phones SET owner = 'first'");
        cluster.stop(a);
        cluster.start(SCHEMA, b);
        cluster.write(b, "UPDATE phones SET owner = 'second'");
        cluster.start(SCHEMA, a);
        world.links.heal();
        world.run(Duration.ofSeconds(15));

        assertThat(List.of(counts(a), counts(b))).contains(Map.of("phones assignment", 301L));
    }
}
