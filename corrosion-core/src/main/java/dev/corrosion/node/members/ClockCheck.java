package dev.corrosion.node.members;

import dev.corrosion.ActorId;
import dev.corrosion.node.runtime.ActiveWarnings;
import dev.corrosion.protocol.membership.MemberRecord;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Warns of present members whose start lies in the future of this node. Event loop only. */
final class ClockCheck {

    private static final Duration TOLERANCE = Duration.ofMinutes(5);

    private record Ahead(ActorId member) {}

    private final Clock clock;
    private final ActiveWarnings warnings;
    private Set<Ahead> reported = Set.of();

    ClockCheck(Clock clock, ActiveWarnings warnings) {
        this.clock = clock;
        this.warnings = warnings;
    }

    void check(List<MemberRecord> members) {
        long latest = clock.millis() + TOLERANCE.toMillis();
        Set<Ahead> found = new HashSet<>();
        for (MemberRecord member : members) {
            if (member.isPresent() && member.startedAt() > latest) {
                Ahead ahead = new Ahead(member.id());
                found.add(ahead);
                warnings.begin(
                        ahead,
                        member.name() + " (" + member.id().shortId() + ") started at "
                                + Instant.ofEpochMilli(member.startedAt())
                                + ", which is in the future for this node: check the clocks of both machines. If they are right"
                                + " by now, a restart of that member ends this warning");
            }
        }
        reported.stream().filter(ahead -> !found.contains(ahead)).forEach(warnings::end);
        reported = found;
    }
}
