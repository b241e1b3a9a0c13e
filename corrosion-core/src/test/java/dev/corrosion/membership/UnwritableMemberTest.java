package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.Member;
import dev.corrosion.feature.Software;
import dev.corrosion.membership.SwimWorld.Node;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class UnwritableMemberTest {

    private final SwimWorld world = new SwimWorld(1);

    @ParameterizedTest
    @ValueSource(ints = {0, 15})
    void spreadsEachChangeAlsoAmongEarlierVersions(int earlier) {
        List<Node> nodes = world.cluster(30);
        nodes.subList(0, earlier).forEach(node -> node.software = Software.UNANNOUNCED);
        Node member = nodes.get(29);
        for (boolean canWrite : List.of(false, true, false, true)) {
            member.announceWritable(canWrite);
            world.run(Duration.ofSeconds(2));
            assertThat(nodes.subList(earlier, 29))
                    .allMatch(node -> record(node, member).canWrite() == canWrite);
        }
    }

    @Test
    void keepsMarkWhenEarlierVersionSuspectsMember() {
        List<Node> nodes = world.cluster(3);
        Node member = nodes.get(2);
        member.announceWritable(false);
        world.run(Duration.ofSeconds(1));
        tell(
                nodes.get(0),
                nodes.get(1),
                member.swim.self().with(Member.State.SUSPECT).writable(true));
        assertThat(record(nodes.get(1), member).canWrite()).isFalse();
    }

    @Test
    void findsDroppedMarkByComparingViews() {
        List<Node> nodes = world.cluster(3);
        Node observer = nodes.get(1);
        Node member = nodes.get(2);
        world.cut((from, to) -> from == member && to == observer);
        observer.software = Software.UNANNOUNCED;
        member.announceWritable(false);
        world.run(Duration.ofSeconds(2));
        assertThat(record(observer, member).canWrite()).isTrue();

        observer.software = Software.current();
        world.run(Duration.ofMinutes(2));
        assertThat(record(observer, member).canWrite()).isFalse();
    }

    @Test
    void refutesFalseMark() {
        List<Node> nodes = world.cluster(3);
        Node member = nodes.get(2);
        tell(nodes.get(0), nodes.get(1), member.swim.self().writable(false));
        assertThat(record(nodes.get(1), member).canWrite()).isFalse();
        world.run(Duration.ofMinutes(2));
        assertThat(record(nodes.get(1), member).canWrite()).isTrue();
    }

    private static void tell(Node from, Node to, MemberRecord rumor) {
        to.on(new SwimEvent.PacketReceived(
                new SwimPacket(from.swim.self(), new SwimPacket.Gossip(), List.of(new Rumor(rumor)))));
    }

    private static MemberRecord record(Node observer, Node member) {
        return observer.swim.members().stream()
                .filter(known -> known.id().equals(member.id()))
                .findFirst()
                .orElseThrow();
    }
}
