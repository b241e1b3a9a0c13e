package dev.corrosion.membership;

import static dev.corrosion.Member.State.ALIVE;
import static dev.corrosion.Member.State.DOWN;
import static dev.corrosion.Member.State.LEFT;
import static dev.corrosion.Member.State.SUSPECT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.membership.SwimWorld.Node;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SwimTest {

    @ParameterizedTest
    @ValueSource(ints = {2, 3, 10, 50})
    void discoversAllMembersThroughOneSeed(int size) {
        List<Node> nodes = new SwimWorld(size).cluster(size);
        assertAllSee(nodes, ALIVE);
    }

    @Test
    void detectsCrashWithinFiveSeconds() {
        SwimWorld world = new SwimWorld(1);
        List<Node> nodes = world.cluster(5);
        Node crashed = nodes.get(3);
        crashed.crash();
        world.run(Duration.ofSeconds(5));
        others(nodes, crashed).forEach(node -> assertThat(node.viewOf(crashed)).isEqualTo(DOWN));
        assertAllSee(others(nodes, crashed), ALIVE);
    }

    @Test
    void forgetsBannedMemberAndIgnoresRumorsAboutIt() {
        SwimWorld world = new SwimWorld(4);
        List<Node> nodes = world.cluster(4);
        Node banned = nodes.get(3);
        nodes.get(0).ban(banned);
        nodes.get(1).ban(banned);
        assertThat(nodes.get(0).viewOf(banned)).isNull();
        // The third node keeps gossiping about the banned one, which keeps sending packets.
        world.run(Duration.ofMinutes(1));
        assertThat(nodes.get(0).viewOf(banned)).isNull();
        assertThat(nodes.get(1).viewOf(banned)).isNull();
        assertThat(nodes.get(2).viewOf(banned)).isEqualTo(ALIVE);
        assertAllSee(nodes.subList(0, 3), ALIVE);
    }

    @Test
    void probesUnreachableMemberThroughOthers() {
        SwimWorld world = new SwimWorld(2);
        List<Node> nodes = world.cluster(4);
        Node a = nodes.get(1);
        Node b = nodes.get(2);
        world.cut((from, to) -> (from == a && to == b) || (from == b && to == a));
        for (int second = 0; second < 60; second++) {
            world.run(Duration.ofSeconds(1));
            assertThat(a.viewOf(b)).isEqualTo(ALIVE);
            assertThat(b.viewOf(a)).isEqualTo(ALIVE);
        }
    }

    @Test
    void refutesSuspicionAndStaysAlive() {
        SwimWorld world = new SwimWorld(3);
        List<Node> nodes = world.cluster(3);
        Node isolated = nodes.get(2);
        world.cut((from, to) -> to == isolated || from == isolated);
        world.run(Duration.ofMillis(1600));
        assertThat(nodes.stream().filter(node -> node != isolated).map(node -> node.viewOf(isolated)))
                .contains(SUSPECT);
        world.heal();
        world.run(Duration.ofSeconds(3));
        assertAllSee(nodes, ALIVE);
        assertThat(isolated.swim.self().incarnation())
                .isGreaterThan(isolated.swim.self().startedAt());
    }

    /**
     * If clocks were set back, each node remembers the other as DOWN, with a higher incarnation than the other has now.
     */
    @Test
    void findsMembersRememberedAsDown() {
        SwimWorld world = new SwimWorld(5);
        List<Node> nodes = world.cluster(2);
        MemberRecord a = nodes.get(0).swim.self();
        MemberRecord b = nodes.get(1).swim.self();
        nodes.forEach(Node::crash);
        Node restartedA = world.start(a.id(), List.of(b.with(DOWN, 2 * b.incarnation())));
        Node restartedB = world.start(b.id(), List.of(a.with(DOWN, 2 * a.incarnation())), restartedA);
        world.run(Duration.ofSeconds(5));
        assertAllSee(List.of(restartedA, restartedB), ALIVE);
    }

    @Test
    void declaresNobodyDownDespitePacketLoss() {
        SwimWorld world = new SwimWorld(4);
        List<Node> nodes = world.cluster(10);
        world.lose(0.05);
        for (int minute = 0; minute < 30; minute++) {
            world.run(Duration.ofMinutes(1));
            nodes.forEach(node -> others(nodes, node)
                    .forEach(other -> assertThat(node.viewOf(other)).isNotEqualTo(DOWN)));
        }
    }

    @Test
    void marksLeavingMemberAsLeft() {
        SwimWorld world = new SwimWorld(5);
        List<Node> nodes = world.cluster(5);
        Node left = nodes.get(4);
        left.leave();
        world.run(Duration.ofMillis(5));
        others(nodes, left).forEach(node -> assertThat(node.viewOf(left)).isEqualTo(LEFT));
        world.run(Duration.ofMinutes(1));
        others(nodes, left).forEach(node -> assertThat(node.viewOf(left)).isEqualTo(LEFT));
    }

    @Test
    void reunitesBothHalvesOfPartition() {
        SwimWorld world = new SwimWorld(6);
        List<Node> nodes = world.cluster(6);
        List<Node> half = nodes.subList(0, 3);
        world.cut((from, to) -> half.contains(from) != half.contains(to));
        world.run(Duration.ofMinutes(10));
        assertThat(nodes.get(0).viewOf(nodes.get(5))).isEqualTo(DOWN);
        assertThat(nodes.get(5).viewOf(nodes.get(0))).isEqualTo(DOWN);
        world.heal();
        world.run(Duration.ofMinutes(1));
        assertAllSee(nodes, ALIVE);
    }

    @Test
    void recognizesRestartedMemberAtNewAddress() {
        SwimWorld world = new SwimWorld(7);
        List<Node> nodes = world.cluster(3);
        Node crashed = nodes.get(2);
        crashed.crash();
        world.run(Duration.ofSeconds(10));
        Node restarted = world.start(crashed.id(), List.copyOf(crashed.swim.members()));
        world.run(Duration.ofSeconds(2));
        List<Node> present = List.of(nodes.get(0), nodes.get(1), restarted);
        assertAllSee(present, ALIVE);
        present.forEach(node -> assertThat(node.conflicts).isEmpty());
        assertThat(memberOf(nodes.get(0), restarted).address()).isEqualTo(restarted.address);
    }

    @Test
    void keepsMemberAliveWhenItsAddressChanges() {
        SwimWorld world = new SwimWorld(7);
        List<Node> nodes = world.cluster(5);
        Node moved = nodes.get(3);
        moved.move();
        for (int i = 0; i < 100; i++) {
            world.run(Duration.ofMillis(100));
            others(nodes, moved).forEach(node -> assertThat(node.viewOf(moved)).isNotEqualTo(DOWN));
        }
        assertAllSee(nodes, ALIVE);
        nodes.forEach(node -> assertThat(node.conflicts).isEmpty());
        others(nodes, moved)
                .forEach(node -> assertThat(memberOf(node, moved).address()).isEqualTo(moved.address));
    }

    @Test
    void detectsDownMembersAfterRestart() {
        SwimWorld world = new SwimWorld(8);
        List<Node> nodes = world.cluster(3);
        nodes.forEach(Node::crash);
        Node restarted =
                world.start(nodes.get(0).id(), List.copyOf(nodes.get(0).swim.members()));
        assertThat(restarted.viewOf(nodes.get(1))).isEqualTo(SUSPECT);
        world.run(Duration.ofSeconds(10));
        assertThat(restarted.viewOf(nodes.get(1))).isEqualTo(DOWN);
        assertThat(restarted.viewOf(nodes.get(2))).isEqualTo(DOWN);
    }

    @Test
    void reportsTwoNodesWithSameIdentity() {
        SwimWorld world = new SwimWorld(9);
        List<Node> nodes = world.cluster(3);
        Node original = nodes.get(1);
        Node copy = world.start(original.id(), List.of(), nodes.get(0));
        world.run(Duration.ofSeconds(10));
        assertThat(original.conflicts).isNotEmpty().allMatch(conflict -> conflict.address()
                .equals(copy.address));
        assertThat(copy.conflicts).isNotEmpty().allMatch(conflict -> conflict.address()
                .equals(original.address));
        assertThat(nodes.get(0).conflicts).isEmpty();
    }

    /** Each peer keeps the record that it has heard first, and all digests agree. */
    @Test
    void reportsTwoNodesWithSameIdentityAndIncarnation() {
        SwimWorld world = new SwimWorld(9);
        List<Node> peers = world.cluster(2);
        Node original = world.start(peers.get(0));
        Node copy = world.start(original.id(), List.of(), peers.get(1));
        assertThat(copy.swim.self().incarnation())
                .isEqualTo(original.swim.self().incarnation());
        List<Node> side = List.of(original, peers.get(0));
        world.cut((from, to) -> side.contains(from) != side.contains(to));
        world.run(Duration.ofMillis(200));

        world.heal();
        world.run(Duration.ofSeconds(3));

        assertThat(original.conflicts).isNotEmpty();
        assertThat(copy.conflicts).isNotEmpty();
    }

    @Test
    void findsSeedThatStartsLater() {
        SwimWorld world = new SwimWorld(10);
        Node seed = world.start();
        Node early = world.start(seed);
        world.cut((from, to) -> true);
        world.run(Duration.ofMinutes(5));
        assertThat(early.viewOf(seed)).isNull();
        world.heal();
        world.run(Duration.ofSeconds(15));
        assertAllSee(List.of(seed, early), ALIVE);
    }

    @Test
    void joinsSeparateClustersThroughSeeds() {
        SwimWorld world = new SwimWorld(12);
        Node firstSeed = world.start();
        Node secondSeed = world.start(firstSeed);
        List<Node> nodes = new ArrayList<>(List.of(firstSeed, secondSeed));
        world.cut((from, to) -> isEven(nodes, from) != isEven(nodes, to));
        nodes.add(world.start(firstSeed, secondSeed));
        nodes.add(world.start(firstSeed, secondSeed));
        world.run(Duration.ofMinutes(5));
        assertThat(nodes.get(0).viewOf(nodes.get(2))).isEqualTo(ALIVE);
        assertThat(nodes.get(0).viewOf(nodes.get(3))).isNull();
        world.heal();
        world.run(Duration.ofMinutes(1));
        assertAllSee(nodes, ALIVE);
    }

    @Tag("medium")
    @Test
    void joinsForgottenMembersThroughSeeds() {
        SwimWorld world = new SwimWorld(13);
        List<Node> nodes = world.cluster(3);
        Node seed = nodes.get(0);
        world.cut((from, to) -> (from == seed) != (to == seed));
        world.run(Duration.ofHours(26));
        assertThat(nodes.get(1).viewOf(seed)).isNull();
        world.heal();
        world.run(Duration.ofMinutes(1));
        assertAllSee(nodes, ALIVE);
    }

    @Tag("medium")
    @Test
    void declaresMemberDownThatOnlyItsNeighboursHaveBanned() {
        SwimWorld world = new SwimWorld(12);
        List<Node> nodes = world.cluster(40);
        world.run(Duration.ofMinutes(1));
        Node revoked = nodes.remove(20);
        List<ActorId> neighbours =
                revoked.swim.neighbours().stream().map(MemberRecord::id).toList();
        revoked.crash();
        nodes.stream().filter(node -> neighbours.contains(node.id())).forEach(node -> node.ban(revoked));
        world.run(Duration.ofMinutes(1));

        assertThat(nodes)
                .filteredOn(node -> !neighbours.contains(node.id()))
                .isNotEmpty()
                .allMatch(node -> node.viewOf(revoked) == DOWN);
    }

    @Tag("medium")
    @Test
    void forgetsDownMembersAfterADay() {
        SwimWorld world = new SwimWorld(11);
        List<Node> nodes = world.cluster(3);
        nodes.get(2).crash();
        world.run(Duration.ofHours(23));
        assertThat(nodes.get(0).viewOf(nodes.get(2))).isEqualTo(DOWN);
        world.run(Duration.ofHours(2));
        assertThat(nodes.get(0).viewOf(nodes.get(2))).isNull();
        assertAllSee(nodes.subList(0, 2), ALIVE);
    }

    @Test
    void findsAndAnnouncesOneRegionPerSite() {
        SwimWorld world = new SwimWorld(8);
        world.reportRoundTrips((from, to) -> (from.getPort() % 2 == to.getPort() % 2 ? 1 : 80) * 1_000_000L);
        List<Node> nodes = world.cluster(20);
        world.run(Duration.ofMinutes(3));
        Map<Integer, Set<String>> regionsBySite = new HashMap<>();
        nodes.forEach(node -> regionsBySite
                .computeIfAbsent(node.address.getPort() % 2, site -> new HashSet<>())
                .add(node.swim.self().region()));
        assertThat(regionsBySite.get(0)).hasSize(1).noneMatch(String::isEmpty).isNotEqualTo(regionsBySite.get(1));
        assertThat(regionsBySite.get(1)).hasSize(1).noneMatch(String::isEmpty);
        for (Node node : nodes) {
            node.swim.members().forEach(member -> assertThat(
                            regionsBySite.get(member.address().getPort() % 2))
                    .containsExactly(member.region()));
        }
    }

    @Test
    void restoresFoundRegionAfterRestart() {
        SwimWorld world = new SwimWorld(9);
        ActorId id = new ActorId(new UUID(1, 2));
        MemberRecord before =
                new MemberRecord(id, "n", "~home", new InetSocketAddress("10.0.0.9", 1), 1, 1, Member.State.ALIVE);
        assertThat(world.start(id, List.of(before)).swim.self().region()).isEqualTo("~home");
        MemberRecord configured =
                new MemberRecord(id, "n", "fra", new InetSocketAddress("10.0.0.9", 1), 1, 1, Member.State.ALIVE);
        assertThat(world.start(id, List.of(configured)).swim.self().region()).isEmpty();
    }

    private static boolean isEven(List<Node> nodes, Node node) {
        return nodes.indexOf(node) % 2 == 0;
    }

    private static MemberRecord memberOf(Node node, Node other) {
        return node.swim.members().stream()
                .filter(member -> member.id().equals(other.id()))
                .findFirst()
                .orElseThrow();
    }

    private static List<Node> others(List<Node> nodes, Node except) {
        List<Node> others = new ArrayList<>(nodes);
        others.remove(except);
        return others;
    }

    private static void assertAllSee(List<Node> nodes, Member.State state) {
        for (Node node : nodes) {
            for (Node other : others(nodes, node)) {
                assertThat(node.viewOf(other))
                        .as("%s of %s", node.address, other.address)
                        .isEqualTo(state);
            }
        }
    }
}
