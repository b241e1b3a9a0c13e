package dev.corrosion.simulation.scenarios;

import dev.corrosion.SyncState;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.simulation.simulator.World;
import dev.corrosion.store.DiskDamage;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/** Two machines, of which the first has its files changed. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
abstract class DamageFixture {

    final ScriptedCluster cluster;
    final World world;
    final Machine a;
    final Machine b;
    final Path wal;
    final Path aside;

    DamageFixture(Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        world.machines.remove(cluster.c);
        wal = DiskDamage.beside(a.file(), "-wal");
        aside = DiskDamage.beside(a.file(), "-damaged-1");
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** Opens the network, and restarts the nodes that ask for it. A simulated start cannot wait for a member itself. */
    void heal() {
        new Operator(world).start();
        cluster.healAndAgree();
    }

    /** Returns whether the first node has asked to be reopened since this call. */
    AtomicBoolean watchReopening() {
        AtomicBoolean reopened = new AtomicBoolean();
        ((NodeInternals) a.process().node().corrosion()).supervise(() -> reopened.set(true), () -> false);
        return reopened;
    }

    SyncState state() {
        return a.process().node().syncState();
    }

    String problems() {
        return String.join("\n", a.process().node().status().problems());
    }

    String warnings() {
        return String.join("\n", a.process().node().status().warnings());
    }
}
