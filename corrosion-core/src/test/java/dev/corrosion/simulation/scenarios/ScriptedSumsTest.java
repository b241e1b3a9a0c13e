package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.build.DiskClone;
import dev.corrosion.simulation.invariants.NoDivergence;
import dev.corrosion.simulation.invariants.SameClocks;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Operator;
import dev.corrosion.simulation.simulator.World;
import dev.corrosion.store.DiskDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Increments add up in histories that random faults seldom give. Each digit of a sum counts the increments of one writer or phase. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ScriptedSumsTest {

    private static final String SCHEMA = "CREATE TABLE t (k TEXT PRIMARY KEY, n INTEGER);";

    private final ScriptedCluster cluster;
    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine c;

    ScriptedSumsTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        c = cluster.c;
        new Operator(world).start();
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private void add(Machine machine, int times, int amount) {
        add(world, machine, times, amount);
    }

    private static void add(World world, Machine machine, int times, int amount) {
        for (int i = 0; i < times; i++) {
            world.write(
                    machine,
                    "INSERT INTO t VALUES ('sum', " + amount + ") ON CONFLICT DO UPDATE SET n = n + excluded.n");
        }
        world.run(Duration.ofSeconds(2));
    }

    /** Also requires that all nodes can go on counting. */
    private void assertSum(int sum) {
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT n FROM t WHERE k = 'sum'", "[" + sum + "]");
        new SameClocks().check(world);
        world.machines.forEach(world::cutOff);
        world.machines.forEach(machine -> add(machine, 1, 1_000_000));
        cluster.healAndAgree();
        cluster.assertEverywhere("SELECT n FROM t WHERE k = 'sum'", "[" + (sum + 3_000_000) + "]");
        new SameClocks().check(world);
    }

    /** The ledgers may agree before a copy is found. */
    private void awaitNewIdentity(Machine machine, ActorId shared) {
        world.links.heal();
        assertThat(world.runUntil(
                        () -> machine.running() != null
                                && !machine.process().node().actorId().equals(shared),
                        Duration.ofMinutes(5)))
                .isTrue();
        world.run(Duration.ofSeconds(20));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 1", "1, 2", "4, 4"})
    void clonesWithOneActorIdAddUp(int runsOfOriginal, int runsOfCopy) throws IOException {
        cluster.start(SCHEMA, a, b);
        add(b, 2, 1);
        ActorId shared = b.process().node().actorId();
        cluster.stop(b);
        DiskClone.copy(b.file(), c.file());
        world.cutOff(c);
        for (int run = 0; run < Math.max(runsOfOriginal, runsOfCopy); run++) {
            if (run < runsOfOriginal) {
                cluster.start(SCHEMA, b);
                add(b, 2, 10);
            }
            if (run < runsOfCopy) {
                cluster.start(SCHEMA, c);
                add(c, 3, 100);
            }
        }
        assertThat(c.process().node().actorId()).isEqualTo(shared);
        add(a, 1, 1000);

        awaitNewIdentity(c, shared);

        assertSum(1002 + 20 * runsOfOriginal + 300 * runsOfCopy);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "true, 1", "true, 2", "false, 2"})
    void diskThatIsSetBackWithItsActorFileLosesNothingThatOthersHave(boolean takenWhileRunning, int runsAlone) {
        cluster.start(SCHEMA, a, b, c);
        add(a, 2, 1);
        ActorId shared = a.process().node().actorId();
        if (!takenWhileRunning) {
            cluster.stop(a);
        }
        List<Machine.Backup> snapshot = a.backUp();
        a.start();
        cluster.healAndAgree();
        add(a, 2, 10);
        add(b, 1, 1000);
        cluster.stop(a);

        a.rollBack(snapshot);
        world.cutOff(a);
        for (int run = 0; run < runsAlone; run++) {
            cluster.start(SCHEMA, a);
            add(a, 3, 100);
        }
        a.start();
        awaitNewIdentity(a, shared);

        assertSum(1022 + 300 * runsAlone);
    }

    @ParameterizedTest
    @ValueSource(strings = {"__corrosion_heads", "__corrosion_member"})
    void healingCarriesOverTheIncrementsThatOnlyTheDamagedDiskHad(String damaged) throws SQLException {
        cluster.start(SCHEMA, a, b, c);
        add(a, 2, 1);
        world.cutOff(a);
        add(a, 2, 10);
        add(b, 3, 100);
        cluster.stop(a);
        DiskDamage.zeroLeaf(a.file(), damaged);

        a.start();

        assertSum(322);
    }

    /** Both nodes hold the version that the records of their sums name. */
    @Test
    void verificationTakesAMissingShareForADelay(@TempDir Path directory) {
        try (ScriptedCluster verifying = new ScriptedCluster(directory, Duration.ofSeconds(2))) {
            World slow = verifying.world;
            verifying.start(SCHEMA, verifying.a, verifying.b, verifying.c);
            verifying.write(verifying.a, "INSERT INTO t VALUES ('sum', 0)");
            slow.machines.forEach(slow::cutOff);
            add(slow, verifying.a, 3, 1);
            add(slow, verifying.b, 1, 10);
            add(slow, verifying.c, 1, 100);
            slow.links.heal();
            slow.cutOff(verifying.c);
            slow.run(Duration.ofSeconds(10));
            verifying.b.diskFull = true;
            slow.links.heal();

            slow.run(Duration.ofSeconds(40));

            new NoDivergence().check(slow);
            assertThat(verifying.b.process().node().query("SELECT 1 FROM t WHERE n = 13"))
                    .hasSize(1);
            verifying.b.diskFull = false;
            verifying.healAndAgree();
            verifying.assertEverywhere("SELECT n FROM t", "[113]");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3})
    void freshNodeKeepsItsIncrementsWhenItsRowIsRaised(int ofOthers) {
        cluster.start(SCHEMA, a, b);
        cluster.write(a, "INSERT INTO t VALUES ('collected', 0)", "DELETE FROM t");
        cluster.passRetention();
        add(a, ofOthers, 100);
        world.cutOff(c);
        cluster.start(SCHEMA, c);
        add(c, 2, 1);

        assertSum(2 + 100 * ofOthers);
        cluster.assertEverywhere("SELECT DISTINCT cl FROM corrosion_changes WHERE cl % 2 = 1", "[3]");
        cluster.assertEverywhere("SELECT count(*) FROM __corrosion_parked", "[3]");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void nodeThatHasMissedCollectedDeletionsBringsItsIncrements(int before) {
        cluster.start(SCHEMA, a, b, c);
        cluster.write(a, "INSERT INTO t VALUES ('collected', 0)");
        add(c, before, 1);
        world.cutOff(c);
        cluster.write(c, "UPDATE t SET n = n + 1 WHERE k = 'collected'");
        add(c, 2, 10);
        add(a, before, 100);
        cluster.write(a, "DELETE FROM t WHERE k = 'collected'");
        cluster.passRetention();
        assertThat(cluster.tombstones(a)).isZero();

        assertSum(20 + 101 * before);
        assertThat(c.snapshotsInstalled()).isPositive();
        cluster.assertEverywhere("SELECT k FROM t", "[sum]");
        cluster.assertEverywhere("SELECT count(*) FROM __corrosion_parked", "[3]");
    }
}
