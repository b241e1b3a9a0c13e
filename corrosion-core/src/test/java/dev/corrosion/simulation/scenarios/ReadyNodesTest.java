package dev.corrosion.simulation.scenarios;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member;
import dev.corrosion.SyncState;
import dev.corrosion.internal.BuiltInSchemas;
import dev.corrosion.internal.NodeInternals;
import dev.corrosion.node.runtime.NameLookup;
import dev.corrosion.simulation.simulator.Crowd;
import dev.corrosion.simulation.simulator.LogsDisabled;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.Pods;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node with a list of ready nodes is ready when it has caught up with one of them, or when there is none. */
@Tag("medium")
@ExtendWith(LogsDisabled.class)
class ReadyNodesTest {

    private static final String GOOD = "good";
    private static final String WRONG = "wrong";

    @AutoClose
    private final Pods pods;

    private final Crowd crowd;

    ReadyNodesTest(@TempDir Path directory) {
        pods = new Pods(directory);
        crowd = pods.crowd;
    }

    private void becomeReady(int seconds, Machine... starting) {
        Stream.of(starting).forEach(Machine::start);
        crowd.await(
                "are ready",
                List.of(starting),
                pod -> Pods.isReady(pod) && Pods.state(pod).may(SyncState.Permission.STOP_WAITING),
                Duration.ofSeconds(seconds));
    }

    private void stayUnready(Machine... starting) {
        Stream.of(starting).forEach(Machine::start);
        crowd.hold("are not ready", List.of(starting), pod -> !Pods.isReady(pod), Duration.ofSeconds(70));
    }

    private static Machine withOnlyDiscovery(Machine pod) {
        pod.schemaName = BuiltInSchemas.DISCOVERY;
        return pod;
    }

    @Test
    void emptyPodWaitsForOneThatHasNotStartedWithoutATimeout() {
        Machine slow = pods.create(GOOD);
        Machine empty = pods.create(GOOD);

        stayUnready(empty);
        assertThat(Pods.state(empty).waitEndsByItself()).isTrue();
        assertThat(Pods.state(empty).reason()).contains(":" + slow.address.getPort());
        becomeReady(5, slow);
        assertThat(Pods.isReady(empty)).isTrue();
    }

    @Test
    void podsWithoutVolumesWaitForThePodThatTheirSeedNodesName() throws IOException {
        NameLookup dns = pods.world.names;
        AtomicReference<@Nullable Machine> stateful =
                new AtomicReference<>(pods.deploy(1, GOOD).get(0));
        Machine old = Objects.requireNonNull(stateful.getAndSet(null));
        pods.world.names = (name, port) -> {
            Machine pod = stateful.get();
            return name.equals("stock-0.all") && pod != null ? List.of(pod.address) : dns.resolve(name, port);
        };
        pods.delete(old);
        pods.clearCache();
        Machine[] empty = {pods.create(GOOD), withOnlyDiscovery(pods.create(GOOD))};
        Stream.of(empty).forEach(pod -> pod.seeds = List.of("all", "stock-0.all"));

        empty[1].start();
        stayUnready(empty[0]);
        assertThat(Pods.isReady(empty[1])).isTrue();
        assertThat(Pods.state(empty[0]).reason()).contains("stock-0.all");
        assertThat(Pods.state(empty[0]).waitEndsByItself()).isTrue();

        Machine returned = pods.recreate(old);
        stateful.set(returned);
        returned.start();
        crowd.await("are ready", List.of(empty), Pods::isReady, Duration.ofSeconds(10));
        assertThat(Crowd.count(empty[0], "note")).isOne();
    }

    @Test
    void podsWithAReplacedSecretDoNotFormASecondCluster() throws IOException {
        Machine replaced = pods.deploy(4, GOOD).get(3);
        pods.delete(replaced);
        Machine withVolume = pods.recreate(replaced);
        withVolume.clusterId = WRONG;
        Machine empty = pods.create(WRONG);
        pods.clearCache();

        stayUnready(withVolume, empty);
        withVolume.crash(1);
        stayUnready(withVolume, empty);

        assertThat(List.of(withVolume, empty))
                .allSatisfy(pod -> assertThat(Pods.state(pod).reason()).contains("rotate it"));
        for (Machine pod : List.of(withVolume, empty)) {
            pod.crash(1);
            pod.clusterId = GOOD;
        }
        becomeReady(6, withVolume, empty);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void emptyAnswerThatDnsHasKeptFromAColdStartLetsNoRolloutPass(boolean wrongSecret) throws IOException {
        Machine[] old = {pods.create(GOOD), pods.create(GOOD), pods.create(GOOD)};
        becomeReady(3, old);
        pods.delete(old[2]);
        Machine[] starting = {pods.recreate(old[2]), pods.create(GOOD)};
        if (wrongSecret) {
            Stream.of(starting).forEach(pod -> pod.clusterId = WRONG);
        } else {
            crowd.divide(List.of(starting));
        }

        stayUnready(starting);
    }

    @Test
    void emptyPodWithOnlyDiscoveryOutlastsItsTimeoutBesideOneThatNeverStarts() {
        pods.create(GOOD);
        Machine empty = withOnlyDiscovery(pods.create(GOOD));
        empty.start();
        pods.world.run(Duration.ofSeconds(1));

        crowd.hold(
                "wait without a timeout",
                List.of(empty),
                pod -> Pods.state(pod).waitEndsByItself(),
                Duration.ofSeconds(30));
        becomeReady(5, empty);
    }

    @Test
    void podsThatReachOnlyEachOtherWaitForTheFirewall() throws IOException {
        Machine replaced = pods.deploy(3, GOOD).get(2);
        pods.delete(replaced);
        crowd.insert(crowd.running().get(0));
        Machine[] starting = {pods.recreate(replaced), pods.create(GOOD)};
        crowd.divide(List.of(starting));
        pods.clearCache();

        stayUnready(starting);
        assertThat(Pods.state(starting[1]).reason()).contains("allow UDP");

        pods.world.links.heal();
        becomeReady(12, starting);
        crowd.awaitNotes(Duration.ZERO);
    }

    @Test
    void allPodsRestartWhileDnsListsTheOldOnes() throws IOException {
        List<Machine> old = pods.deploy(2, GOOD);
        pods.fillCache();
        pods.delete(old.get(0), old.get(1));
        pods.world.run(Duration.ofSeconds(5));

        becomeReady(29, pods.recreate(old.get(0)), pods.create(GOOD));
        crowd.awaitNotes(Duration.ZERO);
    }

    @Test
    void podThatNeverStartsDelaysOneWithAVolumeBriefly() throws IOException {
        Machine old = pods.deploy(1, GOOD).get(0);
        pods.create(GOOD);
        pods.delete(old);
        pods.clearCache();

        becomeReady(6, pods.recreate(old));
    }

    @Test
    void emptyPodWaitsForAStartingOneWithAVolume() throws IOException {
        Machine old = pods.deploy(1, GOOD).get(0);
        pods.delete(old);
        Machine slow = pods.recreate(old);
        Machine empty = pods.create(GOOD);
        empty.start();
        crowd.hold("wait", List.of(empty), pod -> !Pods.isReady(pod), Duration.ofSeconds(15));
        pods.clearCache();

        becomeReady(3, slow, empty);
        crowd.awaitNotes(Duration.ZERO);
    }

    @Test
    void onlyPodServesAtOnceAlthoughDnsHasItsFormerAddress() throws IOException {
        Machine old = pods.deploy(1, GOOD).get(0);
        pods.fillCache();
        pods.delete(old);

        becomeReady(1, pods.recreate(old));
    }

    @Test
    void outageOfDnsIsNoProofThatNobodyIsReady() {
        Machine member = pods.deploy(3, GOOD).get(0);
        pods.dnsWorks = false;
        member.crash(1);

        becomeReady(6, member);
        stayUnready(pods.create(GOOD));
    }

    @Test
    void wrongPodDoesNotTakeThePlaceOfARestartingCluster() {
        Machine old = pods.deploy(1, GOOD).get(0);
        Machine wrong = pods.create(WRONG);
        stayUnready(wrong);
        wrong.crash(1);
        pods.delete(old);
        Machine slow = withOnlyDiscovery(pods.create(GOOD));

        stayUnready(wrong);
        becomeReady(80, slow);
        stayUnready(wrong);
    }

    @Test
    void wrongPodThatIsReadyDoesNotStopOneWithAVolume() throws IOException {
        Machine old = pods.deploy(1, GOOD).get(0);
        pods.delete(old);
        pods.clearCache();
        pods.deploy(1, WRONG);

        becomeReady(6, pods.recreate(old));
    }

    @Test
    void wrongPodThatWinsAFirstDeploymentDoesNotStopOthersWithOnlyDiscovery() {
        Machine good = withOnlyDiscovery(pods.create(GOOD));
        withOnlyDiscovery(pods.create(WRONG)).start();
        pods.world.run(Duration.ofSeconds(15));

        becomeReady(80, good);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void fewerPodsAreCurrentAfterAStopOfAll(boolean atTheSameMoment) throws IOException {
        List<Machine> old = pods.deploy(4, GOOD);
        if (atTheSameMoment) {
            pods.delete(old.toArray(Machine[]::new));
        } else {
            old.forEach(pods::delete);
        }
        Machine[] fewer = {pods.recreate(old.get(0)), pods.create(GOOD)};
        if (atTheSameMoment) { // the hand-over alone has told enough
            Stream.of(fewer).forEach(pod -> pod.readyNodes = null);
        }
        pods.clearCache();

        becomeReady(15, fewer);
        crowd.awaitWhole(Duration.ofSeconds(20));
        assertThat(fewer[0].process().node().members())
                .filteredOn(member -> member.state() == Member.State.LEFT)
                .hasSize(3);
    }

    @Test
    void nameThatNeverListsANodeIsReported() {
        Machine pod = pods.create(GOOD);
        pod.readyNodes = "misspelled";
        becomeReady(3, pod);
        pods.world.run(Duration.ofSeconds(95));

        assertThat(pod.process().node().status().warnings())
                .anyMatch(warning -> warning.contains("misspelled has never listed"));
    }

    @Test
    void warningOfAMissingNameLastsUntilItsServiceIsCreated() {
        Machine pod = pods.create(GOOD);
        pod.readyNodes = "late";
        NameLookup dns = pods.world.names;
        AtomicBoolean created = new AtomicBoolean();
        pods.world.names = (name, port) -> dns.resolve(created.get() && name.equals("late") ? "ready" : name, port);
        Machine other = pods.create(GOOD);
        becomeReady(45, pod, other);
        pods.world.run(Duration.ofMinutes(10));
        assertThat(pod.process().node().status().warnings()).anyMatch(text -> text.contains("late has never listed"));

        created.set(true);
        pods.world.run(Duration.ofSeconds(90));
        assertThat(pod.process().node().status().warnings()).isEmpty();
    }

    @Test
    void jobThatFindsOnlyItselfUnderASeedNameMustWarnAtItsStop() {
        Machine job = pods.deploy(1, GOOD).get(0);

        assertThat(NodeInternals.of(job.process().node().corrosion()).facts().mayStopLast())
                .isFalse();
    }

    @Test
    void seedNodeThatReturnsEmptyUnderItsNameIsFoundSoonInAClusterWithAnId() {
        List<Machine> all = List.of(pods.create(GOOD), pods.create(GOOD), pods.create(GOOD));
        Machine seed = all.get(0);
        pods.world.names = (name, port) -> List.of(seed.address);
        all.forEach(machine -> machine.seeds = List.of("seed"));
        all.forEach(machine -> machine.readyNodes = null);
        crowd.form();
        crowd.insert(seed);
        pods.world.run(Duration.ofSeconds(5));
        seed.crash(1);
        seed.wipe();
        seed.start();

        crowd.awaitNotes(Duration.ofSeconds(20));
    }
}
