package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node whose volume was set back knows that it is a copy, and waits for its restart. Its ledger lists the versions that it
 * has skipped, although its earlier run has used some of them (V8).
 */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class KnownCopyTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";

    @Test
    void verificationReportsNoRowThatItHasYetToFetch(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory, Duration.ofSeconds(5))) {
            setBack(cluster);

            cluster.world.run(Duration.ofSeconds(30));

            new NoDivergence().check(cluster.world);
            cluster.start(SCHEMA, cluster.a, cluster.c);
            cluster.healAndAgree();
            cluster.assertEverywhere("SELECT k FROM t", "[earlier]", "[later]");
        }
    }

    @Test
    void newNodeGetsNoVersionAsEmptyThatAnotherNodeHas(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            setBack(cluster);
            cluster.stop(cluster.b);

            cluster.start(SCHEMA, cluster.c);
            cluster.world.run(Duration.ofSeconds(20));
            assertThat(cluster.c.process().node().query("SELECT k FROM t")).hasSize(1);

            cluster.start(SCHEMA, cluster.b, cluster.a);
            cluster.healAndAgree();
            cluster.assertEverywhere("SELECT k FROM t", "[earlier]", "[later]");
        }
    }

    private static void setBack(ScriptedCluster cluster) {
        Machine a = cluster.a;
        cluster.start(SCHEMA, a, cluster.b);
        cluster.write(a, "INSERT INTO t VALUES ('earlier', 0)");
        List<Machine.Backup> snapshot = a.backUp();
        cluster.write(a, "INSERT INTO t VALUES ('later', 0)");
        a.crash(1);
        a.rollBack(snapshot);
        cluster.start(SCHEMA, a);
        assertThat(a.process().node().status().problems().toString()).contains("Restart the application");
    }
}
