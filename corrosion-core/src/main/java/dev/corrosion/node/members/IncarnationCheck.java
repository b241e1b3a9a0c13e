package dev.corrosion.node.members;

import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.time.Clock;
import java.time.Duration;

/**
 * Rejects implausible incarnations. An incarnation starts with the start time in milliseconds and grows by one with
 * each refutation. A forged incarnation from the far future could not be refuted, because the number range ends. The
 * limit moves with the clock, so a refutation of the highest accepted incarnation is within it a millisecond later.
 */
final class IncarnationCheck {

    /** Tolerated difference between clocks. */
    static final Duration MAX_AHEAD = Duration.ofDays(3650);

    private final Clock clock;

    IncarnationCheck(Clock clock) {
        this.clock = clock;
    }

    boolean isTrueOf(SwimPacket packet) {
        for (Rumor rumor : packet.gossip()) {
            if (!isTrueOf(rumor.member())) {
                return false;
            }
        }
        return isTrueOf(packet.from());
    }

    boolean isTrueOf(PushPull view) {
        return isTrueOf(view.from()) && view.members().stream().allMatch(this::isTrueOf);
    }

    boolean isTrueOf(MemberRecord member) {
        return member.incarnation() <= clock.millis() + MAX_AHEAD.toMillis();
    }
}
