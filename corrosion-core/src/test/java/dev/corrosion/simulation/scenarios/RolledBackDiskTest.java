package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Operator;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole volume of a node is set back to an earlier snapshot, which no file on it can tell (V8). */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class RolledBackDiskTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";

    private final ScriptedCluster cluster;
    private final Machine a;

    RolledBackDiskTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        a = cluster.a;
        cluster.start(SCHEMA, a, cluster.b, cluster.c);
        cluster.write(a, "INSERT INTO t VALUES ('gone', 0), ('kept', 0)");
        new Operator(cluster.world).start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({
        "true, true, 0",
        "true, true, 1",
        "true, true, 2",
        "false, true, 0",
        "false, true, 1",
        "false, true, 2",
        "true, false, 2"
    })
    void deletedRowStaysDeleted(boolean takenWhileRunning, boolean collected, int runsAlone) {
        if (!takenWhileRunning) {
            cluster.stop(a);
        }
        List<Machine.Backup> snapshot = a.backUp();
        a.start();
        cluster.healAndAgree();
        cluster.write(a, "DELETE FROM t WHERE k = 'gone'");
        cluster.stop(a);
        if (collected) {
            cluster.passRetention();
            assertThat(cluster.tombstones(cluster.b)).isZero();
        }

        a.rollBack(snapshot);
        cluster.world.cutOff(a);
        for (int i = 0; i < runsAlone; i++) {
            cluster.start(SCHEMA, a);
            cluster.write(a, "INSERT INTO t VALUES ('new" + i + "', 0)", "UPDATE t SET v = v + 1");
            cluster.stop(a);
        }
        cluster.world.links.heal();
        a.start();
        cluster.world.run(Duration.ofSeconds(30)); // the ledgers may agree before the copy is found
        cluster.healAndAgree();
        cluster.write(a, "UPDATE t SET v = 9");

        cluster.assertEverywhere(
                "SELECT k FROM t",
                List.of("[kept]", "[new0]", "[new1]").subList(0, 1 + runsAlone).toArray(String[]::new));
    }

    /** Its ledger lists the skipped versions, so the peer would not bring its own rows of these into the snapshot. */
    @Test
    void peerTakesNoSnapshotOfIt() {
        List<Machine.Backup> snapshot = a.backUp();
        cluster.write(a, "INSERT INTO t VALUES ('later', 0)");
        cluster.stop(a);
        cluster.stop(cluster.c);
        a.rollBack(snapshot);
        a.start();
        assertThat(cluster.world.runUntil(
                        () -> !a.process().node().status().problems().isEmpty(), Scenario.CONVERGENCE))
                .isTrue();

        cluster.b
                .process()
                .node()
                .corrosion()
                .operations()
                .snapshot(Optional.of(a.process().node().actorId()));
        cluster.world.run(Duration.ofSeconds(1));

        assertThat(cluster.b.process().node().query("SELECT k FROM t")).hasSize(3);
    }

    @Test
    void crashAndAbsenceKeepTheIdentity() {
        ActorId id = a.process().node().actorId();
        cluster.write(a, "DELETE FROM t WHERE k = 'gone'");
        a.crash(0);
        cluster.passRetention();
        cluster.world.cutOff(a);
        a.start();
        cluster.write(a, "UPDATE t SET v = 1");
        a.crash(0);
        a.start();
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k, v FROM t", "[kept, 1]");
        assertThat(a.process().node().actorId()).isEqualTo(id);
    }
}
