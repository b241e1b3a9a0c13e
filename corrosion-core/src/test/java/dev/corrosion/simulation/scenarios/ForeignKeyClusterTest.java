package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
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

/** Only the writing node checks and cascades. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ForeignKeyClusterTest {

    private static final String SCHEMA = """
            CREATE TABLE parent (id TEXT PRIMARY KEY, until /* @corrosion expires-at until */);
            CREATE TABLE goes (id TEXT PRIMARY KEY, parent TEXT REFERENCES parent ON DELETE CASCADE);
            CREATE TABLE stays (id TEXT PRIMARY KEY, parent TEXT REFERENCES parent);
            """;

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;

    ForeignKeyClusterTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        cluster.start(SCHEMA, a, b, cluster.c);
        world.write(a, "INSERT INTO parent VALUES ('p', NULL)");
        world.write(a, "INSERT INTO goes VALUES ('before', 'p')");
        world.run(Duration.ofSeconds(2));
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void assertRows(String... rows) {
        world.run(Duration.ofSeconds(90));
        Statement all = Statement.of("SELECT id FROM parent UNION SELECT id FROM goes UNION SELECT id FROM stays");
        for (Machine machine : List.of(a, b)) {
            assertThat(machine.process().node().query(all).stream().map(row -> row.get(0)))
                    .containsExactly((Object[]) rows);
        }
    }

    @Test
    void mergeKeepsConcurrentChildren() {
        world.cutOff(b);
        world.write(a, "DELETE FROM parent");
        world.write(b, "INSERT INTO goes VALUES ('concurrent', 'p')");
        world.write(b, "INSERT INTO stays VALUES ('kept', 'p')");
        cluster.healAndAgree();

        assertRows("concurrent", "kept");
    }

    @Test
    void expiryCascadesAndIsNotRefused() {
        world.write(a, "INSERT INTO stays VALUES ('kept', 'p')");
        world.write(
                a,
                "UPDATE parent SET until = '"
                        + world.time.clock(Duration.ofSeconds(5)).instant() + "'");

        assertRows("kept");
    }
}
