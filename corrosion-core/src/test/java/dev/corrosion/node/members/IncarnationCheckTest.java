package dev.corrosion.node.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class IncarnationCheckTest {

    private static final Instant NOW = Instant.parse("2030-01-01T00:00:00Z");

    private final IncarnationCheck check = new IncarnationCheck(Clock.fixed(NOW, ZoneOffset.UTC));

    @Test
    void rejectsIncarnationsFarInTheFuture() {
        MemberRecord now = member(NOW.toEpochMilli());
        MemberRecord far = member(1L << 60);

        assertThat(check.isTrueOf(packet(now, now))).isTrue();
        assertThat(check.isTrueOf(packet(now, far))).isFalse();
        assertThat(check.isTrueOf(packet(far, now))).isFalse();
        assertThat(check.isTrueOf(new PushPull(now, 0, List.of(now)))).isTrue();
        assertThat(check.isTrueOf(new PushPull(now, 0, List.of(now, far)))).isFalse();
    }

    @Test
    void allowsRefutationOfHighestAcceptedIncarnation() {
        long highest = NOW.plus(IncarnationCheck.MAX_AHEAD).toEpochMilli();
        IncarnationCheck later = new IncarnationCheck(Clock.fixed(NOW.plusMillis(1), ZoneOffset.UTC));

        assertThat(check.isTrueOf(packet(member(0), member(highest)))).isTrue();
        assertThat(check.isTrueOf(packet(member(0), member(highest + 1)))).isFalse();
        assertThat(later.isTrueOf(packet(member(highest + 1), member(0)))).isTrue();
    }

    private static SwimPacket packet(MemberRecord from, MemberRecord about) {
        return new SwimPacket(from, new SwimPacket.Gossip(), List.of(new Rumor(about)));
    }

    private static MemberRecord member(long incarnation) {
        return new MemberRecord(
                new ActorId(new UUID(0, 1)), "a", "", new InetSocketAddress(1), 1, incarnation, Member.State.ALIVE);
    }
}
