package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.MembershipOptions;
import dev.corrosion.named.ExistingTables;
import dev.corrosion.simulation.scenarios.FleetFindings.Check;
import dev.corrosion.simulation.scenarios.OperatorOracle.RowKey;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.PlantedBug;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** Short histories in which the oracle of the operator must tell a loss from what only looks like one. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class OperatorOracleTest {

    private static final Duration RETENTION = Duration.ofSeconds(45);

    private final World world;
    private final OperatedCluster cluster;
    private final Machine a;
    private final Machine b;
    private final RowKey lease;

    OperatorOracleTest(@TempDir Path directory) {
        world = new World(1, ScriptedCluster.settings(2, Duration.ofHours(1)), directory, PlantedBug.NONE, null);
        world.membership = MembershipOptions.builder().retention(RETENTION).build();
        cluster = new OperatedCluster(world, new Random(1), directory);
        cluster.machines.addAll(world.machines);
        a = world.machines.get(0);
        b = world.machines.get(1);
        cluster.settle();
        lease = cluster.workload.lease(cluster.node(a), 3600);
        cluster.settle();
    }

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void agentTakesOverValueThatADestroyedVolumeHadWrittenToo() {
        cluster.stop(a, false);
        cluster.workload.renew(cluster.node(b), lease);
        cluster.stop(b, true);
        cluster.wipe(b);
        cluster.startAgent();
        cluster.settle();
        cluster.stop(b, false);

        cluster.workload.renew(cluster.node(a), lease);
        cluster.stop(a, false);

        assertThat(cluster.findings.all()).isEmpty();
    }

    @Test
    void agentOwesNothingOfMovedTables() {
        stopBesideAgent();
        cluster.beginMove();
        cluster.endMove();

        assertThat(cluster.findings.all()).isEmpty();
        assertThat(world.machines)
                .filteredOn(machine -> !cluster.oracle.owedBy(machine).isEmpty())
                .containsExactly(a, b);
    }

    @Test
    void moveMustCopyWhatOnlyTheAgentHas() {
        stopBesideAgent();
        cluster.machines.forEach(cluster::wipe);
        cluster.firstHasSeeds = true;
        cluster.beginMove();
        cluster.existingTables = ExistingTables.IGNORE;
        cluster.endMove();

        assertThat(cluster.findings.all()).containsOnlyKeys(Check.NOTHING_LOST);
    }

    @Test
    void refusedMoveLeavesNothingToHandOver() {
        cluster.stop(a, false);
        cluster.workload.renew(cluster.node(b), lease);
        cluster.stop(b, false);
        cluster.beginMove();

        cluster.start(b);
        assertThat(cluster.awaitReady(b, Duration.ofMinutes(1))).isFalse();
        cluster.endMove();

        assertThat(cluster.findings.all()).isEmpty();
    }

    @Test
    void timeWithoutMembersAddsUpOverRestarts() {
        RowKey renewed = cluster.workload.lease(cluster.node(a), 85);
        cluster.settle();
        cluster.separate(List.of(b));
        cluster.workload.renew(cluster.node(b), renewed);
        world.run(RETENTION.multipliedBy(2));

        cluster.stop(a, false);
        cluster.start(a);
        world.run(Duration.ofSeconds(20));

        assertThat(cluster.findings.all()).isEmpty();
        assertThat(cluster.oracle.summary()).contains("CLUSTER_OF_ONE=1");
    }

    private void stopBesideAgent() {
        cluster.startAgent();
        cluster.settle();
        cluster.machines.forEach(machine -> cluster.stop(machine, false));
    }
}
