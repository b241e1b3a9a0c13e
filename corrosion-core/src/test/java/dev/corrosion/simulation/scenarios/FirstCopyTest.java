package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.SyncState;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Pods;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A new node that waits for the data serves only a copy of it, or begins a cluster as a seed node that all others have answered. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class FirstCopyTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration LONG = Duration.ofSeconds(70);

    @AutoClose
    private final Crowd crowd;

    private final Machine a;
    private final Machine b;
    private final Machine c;
    private final Machine d;

    FirstCopyTest(@TempDir Path directory) {
        crowd = new Crowd(directory, 4, 1);
        List<Machine> all = crowd.world.machines;
        all.forEach(machine -> machine.waitForSync = TIMEOUT);
        a = all.get(0);
        b = all.get(1);
        c = all.get(2);
        d = all.get(3);
    }

    private void seeds(Machine... seeds) {
        crowd.world.machines.forEach(machine -> machine.seeds = addresses(seeds));
    }

    private static List<String> addresses(Machine... machines) {
        return Stream.of(machines)
                .map(machine -> "127.0.0.1:" + machine.address.getPort())
                .toList();
    }

    private static void start(Machine... machines) {
        Stream.of(machines).filter(machine -> machine.running() == null).forEach(Machine::start);
    }

    private void becomeReady(int seconds, Machine... machines) {
        start(machines);
        crowd.await("are ready", List.of(machines), Pods::isReady, Duration.ofSeconds(seconds));
    }

    private void stayUnready(Machine... machines) {
        stayUnreadyFor(LONG, machines);
    }

    private void stayUnreadyFor(Duration time, Machine... machines) {
        start(machines);
        crowd.hold("are not ready", List.of(machines), machine -> !Pods.isReady(machine), time);
    }

    private void deployWithRow(Machine... machines) {
        becomeReady(12, machines);
        crowd.insert(machines[0]);
        crowd.awaitNotes(Duration.ofSeconds(20));
        crowd.world.run(Duration.ofSeconds(20));
    }

    private void becomeReadyWithRow(Machine... machines) {
        becomeReadyWithRow(Duration.ofSeconds(40), machines);
    }

    private void becomeReadyWithRow(Duration limit, Machine... machines) {
        start(machines);
        crowd.await(
                "are ready",
                List.of(machines),
                machine -> {
                    assertThat(!Pods.isReady(machine) || Crowd.count(machine, "note") == 1)
                            .as("%s is ready only with the row", machine)
                            .isTrue();
                    return Pods.isReady(machine);
                },
                limit);
    }

    @Test
    void newNodesWaitForTheSeedNodeThatIsMissingAndNameIt() {
        seeds(a, b);
        deployWithRow(a, b);
        a.crash(1);
        b.crash(1);
        b.wipe();

        stayUnready(b, c);
        assertThat(List.of(b, c))
                .allSatisfy(machine -> assertThat(Pods.state(machine).reason())
                        .contains("the seed node " + addresses(a).get(0), "empty corrosion.cluster.bootstrap"));
        becomeReadyWithRow(a, b, c);
    }

    @Test
    void nodeThatIsNoSeedDoesNotBeginWithASeedNodeThatWaits() {
        seeds(a, b);
        c.seeds = addresses(b);

        stayUnready(b, c);
        assertThat(Pods.state(c).reason()).contains("until one of the seed nodes");
        becomeReady(12, a, b, c);
    }

    @Test
    void nameThatDoesNotResolveIsAMissingSeedNode() {
        crowd.world.names = (name, port) -> {
            if (name.equals("late")) {
                throw new UnknownHostException(name);
            }
            return List.of(a.address);
        };
        a.seeds = List.of("early", "late");

        stayUnready(a);
        assertThat(Pods.state(a).reason()).contains("late (the name cannot be resolved)");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeThatHasStoppedWaitingIsNoEvidence(boolean restarted) {
        seeds(a);
        deployWithRow(a);
        a.crash(1);
        b.waitForSync = null;
        c.waitForSync = null;
        c.seeds = addresses(a, b);
        d.seeds = addresses(a, c, d);
        becomeReady(40, b, c);
        if (restarted) {
            crowd.world.run(Duration.ofSeconds(5));
            c.crash(1);
            becomeReady(1, c);
        }

        stayUnready(d);
        becomeReadyWithRow(a, d);
    }

    @Test
    void seedNodesThatHaveStoppedWaitingBeginTheClusterOnceAllHaveAnswered() {
        seeds(a, b);
        a.waitForSync = null;
        b.waitForSync = null;
        becomeReady(6, a);

        stayUnready(c);
        becomeReady(12, b, c);
    }

    @Test
    void nodeWithOnlyDiscoveryStillStopsWaiting() {
        seeds(a);
        b.schemaName = BuiltInSchemas.DISCOVERY;

        becomeReady(31, b);
    }

    @Test
    void nodesThatListOnlyEachOtherBeginACluster() {
        a.seeds = addresses(b);
        b.seeds = addresses(a);

        becomeReady(12, a, b);
    }

    @Test
    void nodeWithoutSeedNodesBeginsTheClusterForTheOthers() {
        seeds(a, b, c);
        stayUnready(a, b);

        a.crash(1);
        a.seeds = List.of();
        becomeReady(15, a, b);

        a.crash(1);
        b.crash(1);
        seeds(a, b, c);
        becomeReady(6, a);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2, 4, 6, 8, 10, 47, 600})
    void onlySeedNodeThatHasLostItsVolumeCopiesFromTheOthers(int secondsDown) {
        seeds(a);
        deployWithRow(a, b, c);
        a.crash(1);
        a.wipe();
        crowd.world.run(Duration.ofSeconds(secondsDown));

        becomeReadyWithRow(a);
    }

    private void loseTheOnlySeedNodeThatIsGivenByName() {
        crowd.world.names = (name, port) -> List.of(a.address);
        crowd.world.machines.forEach(machine -> machine.seeds = List.of("node-1"));
        deployWithRow(a, b);
        a.crash(1);
        a.wipe();
    }

    /** The member waits for the caches of DNS to expire, which takes longer than the timeout of the seed node. */
    @ParameterizedTest
    @ValueSource(ints = {0, 20})
    void onlySeedNodeThatIsGivenByNameCopiesFromTheOthers(int secondsDown) {
        loseTheOnlySeedNodeThatIsGivenByName();
        crowd.world.run(Duration.ofSeconds(secondsDown));

        stayUnreadyFor(TIMEOUT, a);
        assertThat(Pods.state(a).waitEndsByItself()).isTrue();
        becomeReadyWithRow(Duration.ofSeconds(60), a);
    }

    @Test
    void seedNodeThatAMemberWithDataHasGreetedWaitsForItHoweverLong() {
        loseTheOnlySeedNodeThatIsGivenByName();
        start(a);
        crowd.world.run(Duration.ofSeconds(9));
        b.crash(1);

        stayUnready(a);
        stayUnready(a);
        assertThat(Pods.state(a).reason()).contains(addresses(b).get(0), "corrosion.cluster.id");
        assertThat(Pods.state(a).waitEndsByItself()).isFalse();
        becomeReadyWithRow(a, b);
    }

    @Test
    void seedNodeWithoutAWaitThatAMemberHasGreetedIsNoEvidenceAndNotAlone() {
        loseTheOnlySeedNodeThatIsGivenByName();
        a.waitForSync = null;
        start(a);
        crowd.world.run(Duration.ofSeconds(15));

        assertThat(Pods.state(a).hasCaughtUp()).isFalse();
        stayUnreadyFor(Duration.ofSeconds(20), c);
        becomeReadyWithRow(Duration.ofSeconds(60), c);
    }

    @Test
    void greetingOfANodeWithoutDataDoesNotKeepASeedNodeFromBeginning() {
        crowd.world.names = (name, port) -> List.of(a.address);
        crowd.world.machines.forEach(machine -> machine.seeds = List.of("node-1"));
        start(a, b);
        crowd.world.run(Duration.ofSeconds(5));
        a.crash(1);
        a.wipe();
        start(a);
        crowd.world.run(Duration.ofSeconds(5));
        b.crash(1);

        becomeReady(7, a);
    }

    @Test
    void restartedNodeThatCannotStoreWhatItHasMissedServesItsCopy() {
        seeds(a, b);
        becomeReady(12, a, b);
        b.crash(1);
        crowd.insert(a);
        b.start();
        b.diskFull = true;

        crowd.await(
                "answer",
                List.of(b),
                machine -> Pods.state(machine).unavailable().isEmpty(),
                TIMEOUT);
        assertThat(Pods.state(b).phase()).isEqualTo(SyncState.Phase.UNWRITABLE);
    }

    @Test
    void newNodeThatCannotStoreItsCopySaysSoAndLetsTheTimeoutRun() {
        seeds(a);
        deployWithRow(a);
        b.start();
        b.diskFull = true;

        stayUnready(b);
        assertThat(Pods.state(b).reason()).contains("cannot write");
        assertThat(Pods.state(b).waitEndsByItself()).isFalse();
        b.diskFull = false;
        becomeReadyWithRow(b);
    }

    @Test
    void restartedNodeCatchesUpFirstButServesItsCopyIfItReachesNobody() {
        seeds(a, b);
        becomeReady(12, a, b);
        b.crash(1);
        crowd.insert(a);
        crowd.world.run(Duration.ofSeconds(20));
        becomeReadyWithRow(b);

        crowd.world.run(Duration.ofSeconds(2));
        a.crash(1);
        b.crash(1);
        becomeReady(6, b);
    }
}
