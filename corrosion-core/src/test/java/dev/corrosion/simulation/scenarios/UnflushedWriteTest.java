package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.corrosion.internal.UnflushedWriteException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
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

    @Test
    void writeFailsWithAnUnknownOutcomeIfItsDiskHangsAndIsSentAfterwards(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            World world = cluster.world;
            world.synchronous = null;
            cluster.start("CREATE TABLE t (k TEXT PRIMARY KEY);", cluster.a, cluster.b);

            cluster.b.hangDisk();
            assertThatThrownBy(() -> world.write(cluster.b, "INSERT INTO t VALUES ('late')"))
                    .hasCauseInstanceOf(UnflushedWriteException.class)
                    .hasMessageContaining("does not answer");
            assertThat(cluster.a.process().node().query("SELECT k FROM t")).isEmpty();
            cluster.b.resumeDisk();
            world.run(Duration.ofSeconds(10));
            world.write(cluster.b, "INSERT INTO t VALUES ('next')");
            world.run(Duration.ofSeconds(1));

            cluster.assertEverywhere("SELECT k FROM t", "[late]", "[next]");
        }
    }

    /** A fetch would be slow just then, since it needs equal horizons. */
    @Test
    void writeIsPushedIfTheHorizonMovesDuringAShortFlush(@TempDir Path directory) {
        try (ScriptedCluster cluster = new ScriptedCluster(directory)) {
            World world = cluster.world;
            Machine writer = cluster.b;
            cluster.start("CREATE TABLE t (k TEXT PRIMARY KEY);", cluster.a, writer, cluster.c);
            cluster.write(cluster.a, "INSERT INTO t VALUES ('old')");
            cluster.write(cluster.a, "DELETE FROM t");
            Set<Long> pushed = new TreeSet<>();
            world.watch(new Invariant() {
                @Override
                public void delivered(Delivery delivery) {
                    if (delivery.kind() == Delivery.Kind.FRAME
                            && Wire.decode(delivery.payload()) instanceof Changes changes) {
                        changes.parts().forEach(part -> pushed.add(part.version()));
                    }
                }
            });

            int writes = 100;
            for (int i = 0; i < writes; i++) {
                writer.hangDisk();
                world.write(writer, "INSERT INTO t VALUES (" + i + ")");
                world.run(Duration.ofMillis(500));
                writer.resumeDisk();
                world.run(Duration.ofMillis(20));
            }
            world.run(Duration.ofSeconds(1));

            assertThat(writer.process().node().query(TOMBSTONES)).isEmpty();
            assertThat(pushed).hasSize(writes);
        }
    }
}
