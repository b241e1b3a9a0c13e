package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.membership.SwimWorld.Node;
import dev.corrosion.protocol.membership.MemberRecord;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class UnwritableMemberTest {

    private final SwimWorld world = new SwimWorld(1);

    @Test
    void spreadsEachChange() {
        List<Node> nodes = world.cluster(30);
        Node member = nodes.get(29);
        for (boolean canWrite : List.of(false, true, false, true)) {
            member.announceWritable(canWrite);
            world.run(Duration.ofSeconds(2));
            assertThat(nodes.subList(0, 29))
                    .allMatch(node -> record(node, member).canWrite() == canWrite);
        }
    }

    private static MemberRecord record(Node observer, Node member) {
        return observer.swim.members().stream()
                .filter(known -> known.id().equals(member.id()))
                .findFirst()
                .orElseThrow();
    }
}
