package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** A new node has a horizon, and the only holder of the versions below it is lost. It withholds its snapshots for 50 s here. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class IncompleteSourceTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, v);";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine source;
    private final Machine joining;

    IncompleteSourceTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        source = cluster.b;
        joining = cluster.c;
        cluster.start(SCHEMA, cluster.a, source);
        cluster.write(cluster.a, "INSERT INTO t VALUES ('gone', 0), ('lost', 0)", "DELETE FROM t WHERE k = 'gone'");
        cluster.passRetention();
        cluster.stop(source);
        source.wipe();
        source.start();
        assertThat(world.runUntil(() -> source.process().node().lacksVersionsBelowItsHorizon(), Scenario.CONVERGENCE))
                .isTrue();
        cluster.a.crash(1);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void restartDoesNotRepeatTheWait() {
        world.run(Duration.ofSeconds(60));

        cluster.start(SCHEMA, source, joining);

        assertThat(getsSnapshot(joining, source)).isTrue();
    }

    @Test
    void shortRunsAddUp() {
        for (int i = 0; i < 3; i++) {
            world.run(Duration.ofSeconds(25));
            source.crash(1);
            source.start();
        }
        cluster.start(SCHEMA, joining);

        assertThat(getsSnapshot(joining, source)).isTrue();
    }

    /** A node that is stopped cannot fetch the versions. */
    @Test
    void timeBetweenRunsDoesNotCount() {
        world.run(Duration.ofSeconds(15));
        cluster.stop(source);
        world.run(Duration.ofMinutes(10));

        cluster.start(SCHEMA, source, joining);

        assertThat(getsSnapshot(joining, source)).isFalse();
    }

    @Test
    void nodeThatHasInstalledTheSnapshotDoesNotWaitAfterItsRestart() {
        world.run(Duration.ofSeconds(60));
        cluster.start(SCHEMA, joining);
        assertThat(getsSnapshot(joining, source)).isTrue();
        cluster.stop(source);
        source.wipe();

        cluster.start(SCHEMA, joining, source);

        assertThat(getsSnapshot(source, joining)).isTrue();
    }

    @Test
    void waitIsForgottenWhenTheVersionsArrive() {
        String waited = "SELECT 1 FROM __corrosion_meta WHERE name = 'incomplete_millis' AND value > 0";
        world.run(Duration.ofSeconds(15));
        assertThat(source.process().node().query(waited)).hasSize(1);

        cluster.start(SCHEMA, source, cluster.a, joining);
        cluster.healAndAgree();
        world.run(Duration.ofSeconds(5));

        assertThat(source.process().node().query(waited)).isEmpty();
    }

    private boolean getsSnapshot(Machine asker, Machine asked) {
        asker.process()
                .node()
                .corrosion()
                .operations()
                .snapshot(Optional.of(asked.process().node().actorId()));
        world.run(Duration.ofSeconds(5));
        return asker.snapshotsInstalled() > 0;
    }
}
