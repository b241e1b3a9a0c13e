package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.SyncState.Phase;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A node whose disk does not answer is unwritable until it does, and a node that is only slow is not. */
@ExtendWith(LogsDisabled.class)
class StalledDiskTest {

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, n INTEGER);";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private int rows;

    StalledDiskTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        cluster.start(SCHEMA, a, cluster.b);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void insert(Machine machine) {
        rows++;
        cluster.write(machine, "INSERT INTO t (id) VALUES (" + rows + ")");
    }

    private boolean becomes(Phase phase, int seconds) {
        return world.runUntil(
                () -> a.process().node().corrosion().syncState().phase() == phase, Duration.ofSeconds(seconds));
    }

    @Test
    void isUnwritableDuringEachStall() {
        for (int stall = 0; stall < 4; stall++) {
            if (stall % 2 == 0) {
                a.stallDisk();
                insert(cluster.b);
            } else {
                a.hangDisk();
                insert(a);
            }
            assertThat(becomes(Phase.UNWRITABLE, 22)).isTrue();
            assertThat(a.process().node().status().problems())
                    .singleElement()
                    .asString()
                    .contains("does not answer");

            a.resumeDisk();
            assertThat(becomes(Phase.CURRENT, 5)).isTrue();
            assertThat(a.process().node().status().problems()).isEmpty();
            cluster.assertEverywhere("SELECT count(*) FROM t", "[" + rows + "]");
        }
    }

    @Test
    void staysWritableOnSlowDiskWithBusyWriter() {
        a.flushTime = Duration.ofSeconds(2);
        a.process().occupyWriter(Duration.ofMinutes(1));
        insert(cluster.b);

        assertThat(becomes(Phase.UNWRITABLE, 40)).isFalse();

        a.stallDisk();
        assertThat(becomes(Phase.UNWRITABLE, 22)).isTrue();
    }

    @Test
    void doesNotCountPauseOfProcess() {
        a.stallDisk();
        insert(cluster.b);
        world.run(Duration.ofSeconds(6));
        a.pausedUntil = world.time.now() + Duration.ofSeconds(30).toNanos();

        assertThat(becomes(Phase.UNWRITABLE, 35)).isFalse();
    }
}
