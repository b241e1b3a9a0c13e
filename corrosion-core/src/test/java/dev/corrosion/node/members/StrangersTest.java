package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.node.runtime.VirtualEventLoop;
import dev.corrosion.protocol.membership.MemberRecord;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class StrangersTest {

    private static final InetSocketAddress POD = new InetSocketAddress(InetAddress.getLoopbackAddress(), 8787);
    private static final ActorId STRANGER = actor(3);
    private static final MemberRecord MEMBER = new MemberRecord(actor(2), "pod", "", POD, 1, 1, Member.State.ALIVE);

    private final VirtualEventLoop loop = new VirtualEventLoop();
    private final MemberList members = new MemberList();
    private final List<ActorId> replaced = new ArrayList<>();
    private final Strangers strangers = new Strangers(actor(1), loop, members, address -> false, replaced::add);

    private static ActorId actor(int number) {
        return new ActorId(new UUID(0, number));
    }

    private void change(MemberRecord member) {
        MemberRecord before = members.find(member.id());
        members.put(member, null);
        strangers.memberChanged(before, member);
        loop.advance(Duration.ZERO);
    }

    @Test
    void seedNameVouchesForTheAddressOfAMemberOnlyWhenCachesHaveExpired() {
        strangers.seedsResolved(List.of(POD));
        assertThat(strangers.accepts(POD, MEMBER.id())).isTrue();
        change(MEMBER);
        assertThat(strangers.accepts(POD, STRANGER)).isFalse();

        change(MEMBER.with(Member.State.DOWN));
        strangers.seedsResolved(List.of(POD));
        loop.advance(Strangers.STALE_LOOKUPS);
        assertThat(strangers.accepts(POD, STRANGER)).isFalse();
        assertThat(replaced).containsExactly(MEMBER.id());

        strangers.seedsResolved(List.of(POD));
        assertThat(strangers.accepts(POD, STRANGER)).isTrue();
    }

    @Test
    void memberOfTheLastRunDoesNotDelayJoining() {
        change(MEMBER.with(Member.State.SUSPECT, 0));
        strangers.seedsResolved(List.of(POD));

        assertThat(strangers.accepts(POD, STRANGER)).isTrue();
    }

    @Test
    void newNodeThatIntroducesItselfIsNoStranger() {
        change(MEMBER);
        assertThat(strangers.accepts(POD, STRANGER)).isFalse();

        change(new MemberRecord(STRANGER, "next", "", POD, 2, 2, Member.State.ALIVE));
        change(MEMBER.with(Member.State.DOWN));

        assertThat(strangers.accepts(POD, STRANGER)).isTrue();
        assertThat(replaced).isEmpty();
    }
}
