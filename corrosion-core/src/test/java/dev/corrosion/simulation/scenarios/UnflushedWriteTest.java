package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Peers do not know of a write that awaits its flush, so they collect tombstones without waiting for it (G1). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class UnflushedWriteTest {

    private static final String TOMBSTONES = "SELECT 1 FROM corrosion_changes WHERE cl % 2 = 0";

    @Test
    void deletedRowStaysDeletedIfItsTombstoneIsCollectedDuringTheFlush(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            World world = cluster.world;
            Machine deleter = cluster.a;
            Machine stalled = cluster.b;
            cluster.start("CREATE TABLE t (k TEXT PRIMARY KEY);", deleter, stalled, cluster.c);
            cluster.write(deleter, "INSERT INTO t VALUES ('old')");

            stalled.hangDisk();
            cluster.write(stalled, "INSERT INTO t VALUES ('deleted'), ('kept')");
            cluster.write(deleter, "INSERT INTO t VALUES ('deleted')");
            cluster.write(deleter, "DELETE FROM t WHERE k = 'deleted'");
            cluster.passRetention();
            assertThat(deleter.process().node().query(TOMBSTONES)).isEmpty();
            stalled.resumeDisk();
            world.run(Duration.ofSeconds(10));

            cluster.assertEverywhere("SELECT k FROM t", "[old]", "[kept]");
        }
    }
}
