package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.SwimPacket.Ack;
import dev.corrosion.protocol.membership.SwimPacket.Nack;
import dev.corrosion.protocol.membership.SwimPacket.Ping;
import dev.corrosion.protocol.membership.SwimPacket.PingRequest;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Probes one member after the other: a ping, then indirect pings and one on a stream, then an accusation. The timeouts
 * follow from the round-trip time to the member and from this node's own health.
 *
 * <p>In a small cluster, a node probes all members in turn. In a large one, it probes its successor, so that each member is watched all
 * the time. If the successor fails, the node goes on to the next, whose watcher it has lost. So any number of adjacent deaths is found.
 */
final class Prober {

    /** One of this many probes goes to the predecessor, whose own watcher may be too slow to accuse anybody. */
    private static final int PREDECESSOR_TURN = 16;

    /** On a busy machine, an answer may wait for a processor many times longer than a timer does. */
    private static final int LAG_FACTOR = 16;

    /** False alarms that a healthy cluster may have without a change of the probes. */
    private static final int USUAL_FALSE_ALARMS = 3;

    /** Most periods by which false alarms delay an accusation. */
    private static final int MAX_EXTRA_PERIODS = 32;

    private static final class Probe {
        private final long number;
        private final MemberRecord target;
        private int helpers;
        private int nacks;

        Probe(long number, MemberRecord target) {
            this.number = number;
            this.target = target;
        }

        boolean isAbout(long number, ActorId subject) {
            return this.number == number && target.id().equals(subject);
        }
    }

    private final SwimConfig config;
    private final Lifeguard lifeguard;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final Suspicions suspicions;
    private final MembershipUpdates news;
    private final LocalHealth health;
    private final RoundTrips roundTrips;
    private final EffectCollector outbox;
    private @Nullable Probe probe;
    private @Nullable ActorId watched;
    private long numbers;
    private long periodEnd;

    /** When the next probe of a large cluster is due if the present one is answered in time. */
    private @Nullable Long restEnd;

    /** @param firstNumber number of the first probe */
    Prober(
            SwimConfig config,
            Lifeguard lifeguard,
            MemberTable members,
            Neighbours neighbours,
            Suspicions suspicions,
            MembershipUpdates news,
            LocalHealth health,
            RoundTrips roundTrips,
            EffectCollector outbox,
            long firstNumber) {
        this.config = config;
        this.lifeguard = lifeguard;
        this.members = members;
        this.neighbours = neighbours;
        this.suspicions = suspicions;
        this.news = news;
        this.health = health;
        this.roundTrips = roundTrips;
        this.outbox = outbox;
        this.numbers = firstNumber;
    }

    /** Starts after a delay, so that nodes started together do not probe in step. */
    void start(long delay, long now) {
        startPeriod(delay, now);
    }

    void periodDue(long now) {
        int size = members.clusterSize();
        long period = config.probePeriodNanos(size);
        health.fires(now, periodEnd, period / 2, config.suspicionNanos(size));
        health.late(now - periodEnd);
        conclude(now);
        MemberRecord target = nextTarget();
        if (target == null) {
            startPeriod(period, now);
            return;
        }
        long timeout = health.multiplier() * config.probeTimeoutNanos(roundTrips.nanosTo(target.address()));
        if (members.isLarge()) {
            // The successor depends on this node, so a slow node must not watch it arbitrarily slowly.
            timeout = Math.min(
                    timeout + LAG_FACTOR * health.lag(),
                    config.options().maxProbeTimeout().toNanos());
        }
        probe = new Probe(++numbers, target);
        outbox.send(target, new Ping(probe.number, target.id()));
        outbox.timer(new SwimTimer.ProbeTimeout(probe.number), timeout);
        // An indirect ping takes twice as long.
        long length = Math.max(health.multiplier() * period, 2 * timeout);
        if (members.isLarge()) {
            periodEnd = now + length + patience(target, now);
            restEnd = now + Math.max(length, rest());
        } else {
            startPeriod(length, now);
        }
    }

    /**
     * Returns how much longer this node waits for an answer. Every member processes each accusation and its refutation. On busy
     * machines that work delays further answers, so false alarms would sustain themselves unless each one made all members more patient.
     */
    private long patience(MemberRecord target, long now) {
        if (!lifeguard.isOn()) {
            return 0;
        }
        int size = members.clusterSize();
        double periods = Math.min(Math.max(0, suspicions.falseAlarms(now) - USUAL_FALSE_ALARMS), MAX_EXTRA_PERIODS);
        return (long) (periods * config.probePeriodNanos(size))
                + (target.state() == Member.State.ALIVE ? config.accusationDelayNanos(size) : 0);
    }

    /** Returns the time from an answered probe to the next. The probe of the predecessor lies between two of the successor. */
    private long rest() {
        if (unconfirmedNeighbour().isPresent()) {
            return 0;
        }
        long rest = config.watchNanos() + Math.min(2 * LAG_FACTOR * health.lag(), 2 * config.watchNanos());
        return numbers % PREDECESSOR_TURN <= 1 ? rest / 2 : rest;
    }

    void timeoutDue(SwimTimer.ProbeTimeout timer, long now) {
        Probe late = probe;
        if (restEnd != null && timer.probe() == numbers) {
            startPeriod(periodEnd - now, now);
            restEnd = null;
        }
        if (late == null || late.number != timer.probe()) {
            return;
        }
        MemberRecord target = late.target;
        List<MemberRecord> helpers =
                neighbours.helpers(config.options().indirectProbes(), target.id(), lifeguard.isOn());
        late.helpers = helpers.size();
        for (MemberRecord helper : helpers) {
            outbox.send(helper, new PingRequest(late.number, target.id(), target.address()));
        }
        if (lifeguard.isOn()) {
            Ping ping = new Ping(late.number, target.id());
            outbox.add(new SwimEffect.StreamPing(target.address(), outbox.packet(target, ping)));
        }
    }

    void answered(Ack ack, long now) {
        if (probe != null && probe.isAbout(ack.probe(), ack.subject())) {
            probe = null;
            health.better();
            if (restEnd != null) {
                outbox.add(new SwimEffect.CancelTimer(new SwimTimer.ProbeTimeout(numbers)));
                startPeriod(restEnd - now, now);
                restEnd = null;
            }
        }
    }

    /** Records that a helper is alive but did not reach the member. */
    void notReached(Nack nack) {
        if (probe != null && probe.isAbout(nack.probe(), nack.subject())) {
            probe.nacks = Math.min(probe.nacks + 1, probe.helpers);
        }
    }

    private void conclude(long now) {
        Probe failed = probe;
        probe = null;
        if (failed == null || health.isRecovering(now)) {
            return;
        }
        // Helpers that do not answer at all indicate that this node itself is slow or isolated.
        if (!members.isLarge()) {
            health.worse(failed.helpers == 0 ? 1 : failed.helpers - failed.nacks);
        } else if (failed.helpers > 0 && failed.nacks == 0) {
            // The few helpers in a large cluster may have died with the target, and most suspects have none.
            health.worse(1);
        }
        news.accuse(failed.target.id(), now);
    }

    private @Nullable MemberRecord nextTarget() {
        MemberRecord successor = members.isLarge() ? neighbours.successor(suspicions::isProbed) : null;
        if (successor != null && !successor.id().equals(watched)) {
            // Nobody else would accuse a new successor, whereas a suspect has other neighbours.
            watched = successor.id();
            return successor;
        }
        ActorId suspect = suspicions.nextToVerify();
        if (suspect != null) {
            return members.get(suspect);
        }
        return successor == null
                ? members.nextToProbe()
                : unconfirmedNeighbour().orElse(numbers % PREDECESSOR_TURN == 0 ? neighbours.predecessor() : successor);
    }

    private Optional<MemberRecord> unconfirmedNeighbour() {
        return neighbours.all().stream()
                .filter(member ->
                        lifeguard.isOn() && member.state() == Member.State.SUSPECT && !suspicions.isProbed(member.id()))
                .findFirst();
    }

    private void startPeriod(long length, long now) {
        periodEnd = now + length;
        outbox.timer(new SwimTimer.ProbePeriod(), length);
    }
}
