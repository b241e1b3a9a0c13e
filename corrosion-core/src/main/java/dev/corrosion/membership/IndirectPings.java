package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.SwimPacket.Ack;
import dev.corrosion.protocol.membership.SwimPacket.Nack;
import dev.corrosion.protocol.membership.SwimPacket.Ping;
import dev.corrosion.protocol.membership.SwimPacket.PingRequest;
import java.util.HashMap;
import java.util.Map;

/** Pings members on behalf of others: forwards the ack, or sends a nack in time if there is none yet. */
final class IndirectPings {

    /** Pings in progress; further requests are ignored. */
    private static final int MAX_OPEN = 256;

    /** Time of the nack, in percent of the probe timeout. */
    private static final int NACK_PERCENT = 80;

    private static final class Relay {
        private final MemberRecord asker;
        private final PingRequest request;
        private boolean late;

        Relay(MemberRecord asker, PingRequest request) {
            this.asker = asker;
            this.request = request;
        }
    }

    private final SwimConfig config;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final RoundTrips roundTrips;
    private final EffectCollector outbox;
    private final Map<Long, Relay> open = new HashMap<>();
    private long numbers;

    /** @param firstNumber number of the first ping; numbers count down, so that they differ from those of probes */
    IndirectPings(
            SwimConfig config,
            MemberTable members,
            Neighbours neighbours,
            RoundTrips roundTrips,
            EffectCollector outbox,
            long firstNumber) {
        this.config = config;
        this.members = members;
        this.neighbours = neighbours;
        this.roundTrips = roundTrips;
        this.outbox = outbox;
        this.numbers = firstNumber;
    }

    void asked(MemberRecord asker, PingRequest request) {
        if (open.size() >= MAX_OPEN || !neighbours.mayProbe(request.target())) {
            return;
        }
        long timeout = config.probeTimeoutNanos(roundTrips.nanosTo(request.address()));
        long number = --numbers;
        open.put(number, new Relay(asker, request));
        Ping ping = new Ping(number, request.target());
        MemberRecord target = members.get(request.target());
        if (target != null && target.address().equals(request.address())) {
            outbox.send(target, ping);
        } else {
            outbox.send(request.address(), ping);
        }
        outbox.timer(new SwimTimer.RelayTimeout(number), timeout * NACK_PERCENT / 100);
    }

    void answered(Ack ack) {
        Relay relay = open.get(ack.probe());
        if (relay != null && isSubject(relay, ack.subject())) {
            open.remove(ack.probe());
            outbox.send(relay.asker, new Ack(relay.request.probe(), ack.subject()));
        }
    }

    void timeoutDue(SwimTimer.RelayTimeout timer) {
        Relay relay = open.get(timer.relay());
        if (relay == null) {
            return;
        }
        if (relay.late) {
            open.remove(timer.relay());
            return;
        }
        relay.late = true;

        outbox.send(relay.asker, new Nack(relay.request.probe(), relay.request.target()));

        outbox.timer(timer, config.options().maxProbeTimeout().toNanos());
    }

    private static boolean isSubject(Relay relay, ActorId subject) {
        return relay.request.target().equals(subject);
    }
}
