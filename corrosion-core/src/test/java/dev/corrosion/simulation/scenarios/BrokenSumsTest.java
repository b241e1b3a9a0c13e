package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.simulation.invariants.NoDivergence;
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

/** Rows whose sums break a CHECK (rule N6). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class BrokenSumsTest {

    private static final String SCHEMA =
            "CREATE TABLE stock (id INTEGER PRIMARY KEY, n INTEGER CHECK (n >= 0), note TEXT CHECK (note <> 'bad'));";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    BrokenSumsTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory, Duration.ofSeconds(5));
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO stock VALUES (7, 1, 'x'), (8, 1, 'x'), (9, 5, 'y')");
        world.cutOff(a);
        world.write(a, "UPDATE stock SET n = n - 1");
        world.write(b, "UPDATE stock SET n = n - 1");
        world.links.heal();
        world.run(Duration.ofSeconds(15));
    }

    @AfterEach
    void close() {
        try {
            new NoDivergence().check(world);
        } finally {
            cluster.close();
        }
    }

    private static List<String> warnings(Machine machine) {
        return machine.process().node().status().warnings().stream()
                .filter(warning -> warning.contains("stock"))
                .toList();
    }

    private static void assertNamed(String keys, Machine... machines) {
        for (Machine machine : machines) {
            assertThat(warnings(machine))
                    .singleElement()
                    .asString()
                    .contains("add up", "n >= 0", "such as " + keys + ".");
            assertThat(machine.process().node().syncState().isReady()).isTrue();
        }
    }

    private void migrate(Machine machine, String schema) {
        var plan = machine.process().node().migrate(schema);
        assertThat(world.runUntil(plan::isDone, Duration.ofMinutes(1))).isTrue();
        plan.join();
    }

    @Test
    void areNamedUntilAnyNodeCorrectsThem() {
        assertNamed("(7), (8)", a, b);
        cluster.start(SCHEMA, a, c);
        cluster.write(a, "UPDATE stock SET note = 'z'");
        assertNamed("(7), (8)", a, b, c);
        assertThatThrownBy(() -> world.write(a, "UPDATE stock SET id = 1 WHERE id = 7"))
                .hasMessageContaining("before you change its key");

        cluster.write(b, "UPDATE stock SET n = n + 3 WHERE id = 7");
        assertNamed("(8)", a, b, c);
        cluster.write(c, "DELETE FROM stock WHERE id = 8");

        cluster.assertEverywhere("SELECT id, n FROM stock", "[7, 2]", "[9, 3]");
        assertThat(List.of(a, b, c))
                .allSatisfy(machine -> assertThat(warnings(machine)).isEmpty());
    }

    @Test
    void comeWithASnapshot() {
        cluster.start(SCHEMA, c);
        world.cutOff(b);
        cluster.write(a, "DELETE FROM stock WHERE id = 8");
        cluster.passRetention();
        cluster.healAndAgree();

        assertThat(b.snapshotsInstalled()).isPositive();
        assertNamed("(7)", a, b);
    }

    @Test
    void outlastChangesOfTheirTable() {
        String added = SCHEMA.replace("));", "), size INTEGER CHECK (size > 0));");
        String rebuilt = added.replace("'bad'", "'worse'");
        migrate(a, added);
        migrate(a, rebuilt);
        cluster.start(rebuilt, b);
        assertNamed("(7), (8)", a, b);
        for (String narrower : List.of("'x'", "'y'")) {
            assertThatThrownBy(() -> migrate(a, rebuilt.replace("'worse'", narrower)))
                    .hasMessageContaining("note <> " + narrower);
        }

        cluster.start("CREATE TABLE other (id INTEGER PRIMARY KEY);", c);
        cluster.start(rebuilt, c);
        assertNamed("(7), (8)", c);
        cluster.start(rebuilt.replace("n >= 0", "n >= -1"), a);

        assertThat(warnings(a)).isEmpty();
        cluster.assertEverywhere("SELECT id, n FROM stock", "[7, -1]", "[8, -1]", "[9, 3]");
    }
}
