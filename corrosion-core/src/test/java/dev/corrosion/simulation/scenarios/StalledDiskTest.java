package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.SyncState.Phase;
import dev.corrosion.node.SimulatedNode;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node whose disk does not answer is unwritable until it does, and a node that is only slow is not. */
@ExtendWith(LogsDisabled.class)
class StalledDiskTest {

    private static final String SCHEMA = "CREATE TABLE t (id INTEGER NOT NULL PRIMARY KEY, n);";

    /** Too large to be pushed. */
    private static final String LARGE = "INSERT INTO t VALUES (0, zeroblob(100000))";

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

    private String stop() {
        NodeRun run = a.process();
        a.leave();
        assertThat(world.runUntil(() -> !run.node().handOver().isEmpty(), Duration.ofSeconds(25)))
                .isTrue();
        return run.node().handOver();
    }

    @Test
    void handsOverWhatIsOnTheDiskWithoutTheWriteThatWaits() {
        world.cutOff(a);
        cluster.write(a, LARGE);
        a.stallDisk();
        assertThat(a.process().node().write(List.of(Statement.of("DELETE FROM t"))))
                .isNotDone();
        assertThat(becomes(Phase.UNWRITABLE, 22)).isTrue();
        world.links.heal();

        assertThat(stop()).isEqualTo(SimulatedNode.HANDED_OVER);
        cluster.assertEverywhere("SELECT count(*) FROM t", "[1]");
    }

    @Test
    void namesTheDiskIfATransactionIsNeverFlushed() {
        a.hangDisk();
        insert(a);

        assertThat(stop()).isEqualTo("DISK_STALLED 1");
        assertThat(cluster.b.process().node().query("SELECT id FROM t")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15})
    void handsOverAfterItHasLeftIfTheDiskRecovers(int drainSeconds) {
        a.hangDisk();
        cluster.write(a, LARGE);
        assertThat(world.runUntil(a.process().node().leave()::isDone, Duration.ofSeconds(1)))
                .isTrue();
        world.run(Duration.ofSeconds(drainSeconds));
        world.time.in(Duration.ofSeconds(drainSeconds == 0 ? 10 : 1), a::resumeDisk);

        assertThat(stop()).isEqualTo(SimulatedNode.HANDED_OVER);
        cluster.assertEverywhere("SELECT count(*) FROM t", "[1]");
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
