package dev.corrosion.membership;

import dev.corrosion.protocol.MemberRecord;
import dev.corrosion.protocol.Rumor;
import dev.corrosion.protocol.SwimPacket;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/** Determines the region of this node if none is configured, and announces it. */
final class RegionAssignment {

    

    private final LocalMember self;
    private final MemberTable members;
    private final EffectCollector outbox;
    private final RegionFinder finder;
    private final boolean isConfigured;

    RegionAssignment(
            LocalMember self,
            MemberTable members,
            RoundTrips roundTrips,
            EffectCollector outbox,
            RandomGenerator random) {
        this.self = self;
        this.members = members;
        this.outbox = outbox;
        this.finder = new RegionFinder(RegionOptions.DEFAULT, roundTrips, random);
        this.isConfigured = !self.record().region().isEmpty();
    }

    /** Starts with the region of the previous run. */
    void start(List<MemberRecord> remembered) {
        if (isConfigured) {
            return;
        }
        for (MemberRecord member : remembered) {
            if (member.id().equals(self.id()) && RegionFinder.isFound(member.region())) {
                self.moveTo(member.region());
            }
        }
        lookAfter(RegionOptions.DEFAULT.period());
    }

    void periodDue(long now) {
        String before = self.record().region();
        RegionFinder.Look look = finder.look(before, members.present(), now);
        for (MemberRecord member : look.pings()) {
            outbox.add(new SwimEffect.Measure(member.address()));
        }
        if (!look.region().equals(before)) {
            self.moveTo(look.region());
            outbox.tell(new Rumor(self.record()), false);
            outbox.add(new SwimEffect.SelfChanged(self.record()));
        }
        lookAfter(look.next());
    }

    private void lookAfter(Duration pause) {
        outbox.timer(new SwimTimer.RegionPeriod(), pause.toNanos());
    }
}
