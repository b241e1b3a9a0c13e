package dev.corrosion.simulation.scenarios;

import static dev.corrosion.node.SimulatedNode.HANDED_OVER;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Statement;
import dev.corrosion.WriteResult;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that stops in order may lose its disk, unless it reports how many transactions it could not hand over. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class HandOverTest {

    private static final String SCHEMA = "CREATE TABLE t (k INTEGER PRIMARY KEY NOT NULL, v);";
    private static final String COUNT = "SELECT count(*) FROM t";

    /** Too large to be pushed. */
    private static final String LARGE =
            "WITH RECURSIVE n(k) AS (SELECT 1 UNION ALL SELECT k + 1 FROM n WHERE k < 500) INSERT INTO t SELECT k, zeroblob(200) FROM n";

    private static final String SMALL = "INSERT INTO t VALUES (1000, 1)";

    @AutoClose
    private final ScriptedCluster cluster;

    private final World world;
    private final Machine a;
    private final Machine b;
    private final Machine job;
    private Duration took = Duration.ZERO;

    HandOverTest(@TempDir Path directory) {
        cluster = new ScriptedCluster(directory);
        world = cluster.world;
        a = cluster.a;
        b = cluster.b;
        job = cluster.c;
        job.schema = SCHEMA;
    }

    /** Stops nodes at the same time, and returns the results of their hand-overs. */
    private List<String> stop(Machine... machines) {
        List<NodeRun> runs = Stream.of(machines).map(Machine::process).toList();
        long begun = world.time.now();
        Stream.of(machines).forEach(Machine::leave);
        assertThat(world.runUntil(() -> runs.stream().allMatch(NodeRun::isDead), Duration.ofMinutes(1)))
                .isTrue();
        took = Duration.ofNanos(world.time.now() - begun);
        return runs.stream().map(run -> run.node().handOver()).toList();
    }

    @Test
    void handsOverLargeTransactionThatSmallOneHasOvertakenToTheDiskOfAMember() {
        cluster.start(SCHEMA, a, job);
        a.flushTime = Duration.ofMillis(300);
        world.write(job, LARGE, SMALL);

        assertThat(stop(job)).containsOnly(HANDED_OVER);

        a.crash(0);
        a.start();
        cluster.assertEverywhere(COUNT, "[501]");
    }

    @Test
    void handsOverWritesThatStillWaitForTheWriter() {
        cluster.start(SCHEMA, a, job);
        job.process().occupyWriter(Duration.ofSeconds(8));
        CompletableFuture<WriteResult> written = job.process().node().write(List.of(Statement.of(LARGE)));

        assertThat(stop(job)).containsOnly(HANDED_OVER);

        assertThat(written).isCompleted();
        cluster.assertEverywhere(COUNT, "[500]");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void handsOverBeforeItHasJoined(boolean tombstonesWereCollected) {
        cluster.start(SCHEMA, a, b);
        if (tombstonesWereCollected) {
            cluster.write(a, SMALL, "DELETE FROM t");
            cluster.passRetention();
            assertThat(cluster.tombstones(a)).isZero();
        }
        world.cutOff(job);
        job.start();
        world.write(job, LARGE);
        world.links.heal();

        assertThat(stop(job)).containsOnly(HANDED_OVER);

        assertThat(took).isLessThan(Duration.ofSeconds(2));
        world.run(Duration.ofSeconds(5));
        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void passesOnWhatItHasTakenOverToAMemberThatWasDown() {
        cluster.start(SCHEMA, a, b, job);
        world.cutOff(a);
        world.run(Duration.ofSeconds(8));
        world.write(job, LARGE);
        assertThat(stop(job)).containsOnly(HANDED_OVER);
        world.links.heal();

        assertThat(stop(b)).containsOnly(HANDED_OVER);

        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void waitsForAMemberThatNeedsLongToApply() {
        cluster.start(SCHEMA, a, job);
        a.process().occupyWriter(Duration.ofSeconds(15));
        world.write(job, LARGE);

        assertThat(stop(job)).containsOnly(HANDED_OVER);

        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void givesUpAtTheLimit() {
        cluster.start(SCHEMA, a, job);
        a.process().occupyWriter(Duration.ofSeconds(15));
        NodeInternals.of(job.process().node().corrosion()).limitHandOver(Duration.ofSeconds(3));
        world.write(job, LARGE);

        assertThat(stop(job)).containsOnly("TIMED_OUT 1");
        assertThat(took).isLessThan(Duration.ofMillis(3100));
    }

    @Test
    void givesUpIfTheDiskOfTheOnlyMemberIsFull() {
        cluster.start(SCHEMA, a, job);
        a.diskFull = true;
        world.write(job, LARGE, SMALL);

        assertThat(stop(job)).containsOnly("NOT_STORED 2");
        assertThat(took).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    void findsTheOneMemberThatStays() {
        Machine[] others = Stream.generate(world::add).limit(18).toArray(Machine[]::new);
        cluster.start(SCHEMA, a);
        cluster.start(SCHEMA, others);
        world.run(Duration.ofSeconds(5));
        world.write(others[0], LARGE);

        assertThat(stop(others)).containsOnly(HANDED_OVER);

        assertThat(took).isLessThan(Duration.ofSeconds(1));
        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void nodesThatStopTogetherNeitherWaitForNorRelyOnEachOther() {
        cluster.start(SCHEMA, a, b, job);
        cluster.write(job, LARGE, SMALL);

        assertThat(stop(a, b, job)).containsOnly("LAST_NODE 2");
        assertThat(took).isLessThan(Duration.ofMillis(100));
    }

    /** The application has got its signal, and finishes its work before it closes the node. */
    private static void finish(Machine... machines) {
        for (Machine machine : machines) {
            NodeInternals.of(machine.process().node().corrosion()).supervise(() -> {}, () -> true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void staysForTheWritesOfAMemberThatFinishesItsWork(boolean hasVersions) {
        cluster.start(SCHEMA, a, b, job);
        if (hasVersions) {
            cluster.write(a, SMALL, "DELETE FROM t");
        }
        finish(a, b, job);
        a.leave();
        b.leave();
        world.run(Duration.ofSeconds(12));
        world.write(job, LARGE, SMALL);

        stop(job);

        assertThat(took).isLessThan(Duration.ofSeconds(1));
        world.run(Duration.ofMillis(300));
        assertThat(a.running()).isNull();
        assertThat(b.running()).isNull();
        a.start();
        cluster.assertEverywhere(COUNT, "[501]");
    }

    @Test
    void staysWhileAMemberHandsOver() {
        cluster.start(SCHEMA, a, job);
        a.process().occupyWriter(Duration.ofSeconds(8));
        world.write(job, LARGE);

        assertThat(stop(a, job)).last().isEqualTo("LAST_NODE 1");

        assertThat(took).isLessThan(Duration.ofSeconds(9));
        a.start();
        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void nodesThatStopTogetherGetTheLastWritesOfEachOther() {
        cluster.start(SCHEMA, a, b);
        world.cutOff(b);
        world.write(a, LARGE);
        world.write(b, SMALL);
        Stream.of(a, b).forEach(machine -> machine.process().occupyWriter(Duration.ofSeconds(2)));
        world.links.heal();

        stop(a, b);

        assertThat(took).isLessThan(Duration.ofSeconds(3));
        for (Machine alone : List.of(a, b)) {
            alone.start();
            cluster.assertEverywhere(COUNT, "[501]");
            alone.crash(1);
        }
    }

    @Test
    void doesNotStayIfAMemberKeepsRunning() {
        Machine[] finishing = Stream.generate(world::add).limit(18).toArray(Machine[]::new);
        cluster.start(SCHEMA, a, b);
        cluster.start(SCHEMA, finishing);
        world.run(Duration.ofSeconds(5));
        cluster.write(a, LARGE);
        finish(finishing);

        assertThat(stop(a)).containsOnly(HANDED_OVER);
        assertThat(took).isLessThan(Duration.ofMillis(500));
    }

    @Test
    void staysOnlyUntilAnotherMemberHasJoined() {
        cluster.start(SCHEMA, a, job);
        cluster.write(a, LARGE);
        finish(job);
        a.leave();
        world.run(Duration.ofSeconds(10));
        assertThat(a.running()).isNotNull();

        b.schema = SCHEMA;
        b.start();

        assertThat(world.runUntil(() -> a.running() == null, Duration.ofSeconds(3)))
                .isTrue();
    }

    @Test
    void staysAtMostForTheTimeOfItsStop() {
        cluster.start(SCHEMA, a, job);
        cluster.write(a, SMALL);
        NodeInternals.of(a.process().node().corrosion()).limitHandOver(Duration.ofSeconds(10));
        finish(job);

        assertThat(stop(a)).as("the member passes its versions on").containsOnly(HANDED_OVER);
        assertThat(took).isBetween(Duration.ofSeconds(10), Duration.ofMillis(10_100));
    }

    @Test
    void doesNotStayForAMemberThatWasKilled() {
        cluster.start(SCHEMA, a, job);
        finish(job);
        a.leave();
        world.run(Duration.ofSeconds(1));
        job.crash(1);

        assertThat(world.runUntil(() -> a.running() == null, Duration.ofSeconds(7)))
                .isTrue();
    }

    @Test
    void nodesThatCannotStoreTheWritesOfEachOtherDoNotWaitUntilTheLimit() {
        cluster.start(SCHEMA, a, b);
        world.cutOff(b);
        world.write(a, LARGE);
        world.write(b, SMALL);
        a.diskFull = true;
        b.diskFull = true;
        world.links.heal();

        assertThat(stop(a, b)).doesNotContain(HANDED_OVER);
        assertThat(took).isLessThan(Duration.ofSeconds(10));
    }

    @Test
    void stopsAtOnceIfAMemberHasEverything() {
        cluster.start(SCHEMA, a, b, job);
        cluster.write(job, LARGE);
        b.crash(1);

        assertThat(stop(job)).containsOnly(HANDED_OVER);
        assertThat(took).isLessThan(Duration.ofMillis(20));
    }

    @Test
    void countsTheTransactionsSinceItWasCutOff() {
        cluster.start(SCHEMA, a, job);
        cluster.write(job, LARGE);
        world.cutOff(job);
        cluster.write(job, SMALL, "UPDATE t SET v = 2", "UPDATE t SET v = 3");
        world.run(Duration.ofSeconds(3)); // the member is down

        assertThat(stop(job)).containsOnly("UNREACHABLE 3");
        assertThat(took).isLessThan(Duration.ofMillis(600));
    }

    @Test
    void waitsForAMemberThatIsPaused() {
        cluster.start(SCHEMA, a, job);
        a.pausedUntil = world.time.now() + Duration.ofSeconds(2).toNanos();
        world.write(job, LARGE);

        assertThat(stop(job)).containsOnly(HANDED_OVER);

        cluster.assertEverywhere(COUNT, "[500]");
    }

    @Test
    void doesNotWaitForSeedNodesThatAreNotRunning() {
        job.start();
        world.write(job, SMALL);

        assertThat(stop(job)).containsOnly("UNREACHABLE 1");
        assertThat(took).isLessThan(Duration.ofMillis(600));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void passesOverMembersWithStalledDisks(boolean known) {
        Machine[] stalled = Stream.generate(world::add).limit(6).toArray(Machine[]::new);
        cluster.start(SCHEMA, a, job);
        cluster.start(SCHEMA, stalled);
        Stream.of(stalled).forEach(Machine::stallDisk);
        world.write(job, LARGE);
        world.run(Duration.ofSeconds(known ? 25 : 1));
        world.write(job, "UPDATE t SET v = zeroblob(201)");

        assertThat(stop(job)).containsOnly(HANDED_OVER);
        assertThat(took).isLessThan(Duration.ofMillis(known ? 150 : 25_000));
    }
}
