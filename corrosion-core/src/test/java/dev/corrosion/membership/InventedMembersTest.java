package dev.corrosion.membership;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.MembershipOptions;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the limits for a member that reports many members that do not exist. */
class InventedMembersTest {

    private static final int CAPACITY = MembershipUpdates.MAX_MEMBERS - MembershipUpdates.RESERVED;

    private final MemberRecord sender = member(1, Member.State.ALIVE);
    private final Swim swim = new Swim(
            new SwimConfig(MembershipOptions.DEFAULT, 1100),
            member(0, Member.State.ALIVE),
            to -> RoundTrips.UNKNOWN,
            new Random(1));
    private int nextNumber = 1000;

    @Test
    void limitsReportedMembersButAcceptsDirectContacts() {
        receiveView(fakeMembers(CAPACITY + 5000, Member.State.ALIVE));
        assertThat(swim.members()).hasSize(CAPACITY);

        MemberRecord honest = member(2, Member.State.ALIVE);
        swim.on(new SwimEvent.PacketReceived(new SwimPacket(honest, new SwimPacket.Gossip(), List.of())), 1);
        assertThat(swim.members()).hasSize(CAPACITY + 1).contains(honest);
    }

    @Test
    void evictsDepartedMembersForNewOnes() {
        List<MemberRecord> first = fakeMembers(CAPACITY - 1, Member.State.ALIVE);
        receiveView(first);
        receiveView(first.stream().map(member -> member.with(Member.State.LEFT)).toList());

        List<SwimEffect> effects = receiveView(fakeMembers(5000, Member.State.ALIVE));

        assertThat(swim.members()).hasSize(CAPACITY);
        assertThat(forgotten(effects)).hasSize(5000).allMatch(member -> member.state() == Member.State.LEFT);
    }

    @Test
    void keepsPresentMembersWhenDownMembersAreReported() {
        List<MemberRecord> present = fakeMembers(100, Member.State.ALIVE);
        receiveView(present);

        List<SwimEffect> effects = receiveView(fakeMembers(CAPACITY + 5000, Member.State.DOWN));

        assertThat(swim.members()).hasSize(CAPACITY).containsAll(present);
        assertThat(forgotten(effects)).isEmpty();
    }

    private List<SwimEffect> receiveView(List<MemberRecord> members) {
        return swim.on(new SwimEvent.ViewReceived(new PushPull(sender, 0, members)), 1);
    }

    private List<MemberRecord> fakeMembers(int count, Member.State state) {
        List<MemberRecord> members = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            members.add(member(nextNumber++, state));
        }
        return members;
    }

    private static Stream<MemberRecord> forgotten(List<SwimEffect> effects) {
        return effects.stream()
                .filter(SwimEffect.MemberForgotten.class::isInstance)
                .map(effect -> ((SwimEffect.MemberForgotten) effect).member());
    }

    private static MemberRecord member(int number, Member.State state) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1 + number % 60_000);
        return new MemberRecord(new ActorId(new UUID(7, number)), "m" + number, "", address, 1, 1, state);
    }
}
