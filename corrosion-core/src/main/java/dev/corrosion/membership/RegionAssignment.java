package dev.corrosion.membership;

import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rumor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/** Determines the region of this node if none is configured, and announces it. */
final class RegionAssignment {

    /** A round trip includes up to this many waits for a processor. */
    private static final int WAITS = 4;

    private final LocalMember self;
    private final LocalHealth health;
    private final MemberTable members;
    private final EffectCollector outbox;
    private final RegionFinder finder;
    private final boolean isConfigured;

    /** Answers to the pings of the last check. */
    private final Map<InetSocketAddress, Long> readings = new HashMap<>();

    RegionAssignment(
            LocalMember self, MemberTable members, LocalHealth health, EffectCollector outbox, RandomGenerator random) {

        this.self = self;
        this.health = health;
        this.members = members;
        this.outbox = outbox;
        this.finder = new RegionFinder(
                self.id(),
                RegionOptions.DEFAULT,
                address -> readings.getOrDefault(address, RoundTrips.UNKNOWN),
                random);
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

    void measured(InetSocketAddress address, long nanos) {
        if (nanos > RegionOptions.DEFAULT.radius().toNanos() && nanos < WAITS * health.meanDelay()) {
            finder.repeat(address);
        } else {
            readings.put(address, nanos);
        }
    }

    /** @param hasRoom false if the network is congested: pings would add to that, and would measure the queue */
    void periodDue(boolean hasRoom, long now) {
        if (!hasRoom) {
            lookAfter(RegionOptions.DEFAULT.period());
            return;
        }
        String before = self.record().region();
        RegionFinder.Look look = finder.look(before, members.present(), now);
        readings.clear();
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
