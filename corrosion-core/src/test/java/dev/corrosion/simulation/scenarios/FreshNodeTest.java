package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.simulation.simulator.Link;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fresh node raises its rows when it learns its first horizon (G2), which must not undo what a peer has done to them. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class FreshNodeTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY);";
    private static final String EARLY_ROW = "SELECT k FROM t WHERE k = 'early'";
    private static final String HORIZON = "SELECT 1 FROM __corrosion_horizon";

    private final ScriptedCluster cluster;
    private final World world;

    FreshNodeTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void earlyRowStaysDeletedIfANodeWithoutAHorizonDeletesIt() {
        Machine current = cluster.a;
        Machine returning = cluster.b;
        Machine fresh = cluster.c;
        cluster.start(SCHEMA, current, returning);
        cluster.write(current, "INSERT INTO t VALUES ('kept'), ('collected')");
        cluster.stop(returning);
        cluster.write(current, "DELETE FROM t WHERE k = 'collected'");
        cluster.passRetention();
        world.separate(current, returning);
        world.separate(current, fresh);
        cluster.start(SCHEMA, returning);

        // The fresh node learns of the returning one, and writes before that has compared their versions.
        fresh.schema = SCHEMA;
        fresh.start();
        assertThat(world.runUntil(() -> !fresh.process().node().members().isEmpty(), Scenario.CONVERGENCE))
                .isTrue();
        world.links.change(returning.address, fresh.address, Link::broken);
        cluster.write(fresh, "INSERT INTO t VALUES ('early')");
        boolean wasDeleted = finds(returning, EARLY_ROW);
        cluster.write(returning, "DELETE FROM t WHERE k = 'early'");

        world.links.heal();
        world.separate(returning, current);
        world.separate(returning, fresh);
        assertThat(world.runUntil(() -> finds(fresh, HORIZON), Scenario.CONVERGENCE))
                .isTrue();
        // The returning node merges a snapshot that lacks the raised row.
        world.links.heal();
        world.cutOff(fresh);
        assertThat(world.runUntil(() -> finds(returning, HORIZON), Scenario.CONVERGENCE))
                .isTrue();
        cluster.healAndAgree();

        cluster.assertEverywhere(EARLY_ROW, wasDeleted ? new String[0] : new String[] {"[early]"});
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void rowOfAnEarlyBackupStaysDeleted(boolean restarts, @TempDir Path backups) throws SQLException, IOException {
        Machine current = cluster.a;
        Machine restored = cluster.b;
        Machine fresh = cluster.c;
        cluster.start(SCHEMA, current, restored);
        cluster.write(current, "INSERT INTO t VALUES ('collected')", "DELETE FROM t");
        cluster.passRetention();
        cluster.stop(restored);
        world.cutOff(fresh);
        cluster.start(SCHEMA, fresh);
        cluster.write(fresh, "INSERT INTO t VALUES ('early'), ('kept')");
        Path backup = backups.resolve("early.db");
        fresh.process().node().backingUp();
        fresh.process().database().copy(backup, (written, expected) -> true);
        world.run(Duration.ofSeconds(2));
        if (restarts) {
            cluster.start(SCHEMA, fresh);
        }

        // The cluster gets the row from the backup, and deletes it before it has anything of the fresh node.
        world.links.heal();
        assertThat(world.runUntil(() -> finds(fresh, HORIZON), Scenario.CONVERGENCE))
                .isTrue();
        world.cutOff(fresh);
        restored.wipe();
        Files.copy(backup, restored.file());
        cluster.start(SCHEMA, restored);
        assertThat(world.runUntil(() -> finds(current, EARLY_ROW), Scenario.CONVERGENCE))
                .isTrue();
        cluster.write(current, "DELETE FROM t WHERE k = 'early'");
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT k FROM t", "[kept]");
    }

    /** The write may be pushed as soon as it is on disk, so the node must not count as fresh until then either. */
    @Test
    void nodeThatAPeerHasComparedWithRaisesNoRowThatAwaitsItsFlush() {
        Machine current = cluster.a;
        Machine peer = cluster.b;
        Machine writer = cluster.c;
        cluster.start(SCHEMA, current, peer);
        cluster.write(current, "INSERT INTO t VALUES ('collected')", "DELETE FROM t");
        cluster.passRetention();
        cluster.stop(peer);
        peer.wipe();
        world.separate(current, peer);
        world.separate(current, writer);
        cluster.start(SCHEMA, peer, writer);
        world.run(Duration.ofSeconds(10));

        writer.hangDisk();
        world.write(writer, "INSERT INTO t VALUES ('early')");
        world.links.heal();
        world.run(Duration.ofSeconds(20));
        writer.resumeDisk();
        world.run(Duration.ofSeconds(20));
        cluster.healAndAgree();

        cluster.assertEverywhere("SELECT DISTINCT cl FROM corrosion_changes WHERE cl % 2 = 1", "[1]");
    }

    private static boolean finds(Machine machine, String query) {
        return !machine.process().node().query(query).isEmpty();
    }
}
