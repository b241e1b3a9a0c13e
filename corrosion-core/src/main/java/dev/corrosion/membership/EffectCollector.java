package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.protocol.SwimCodec;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.Rumor;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Collects the effects of one event, and schedules the rounds of rumors. */
final class EffectCollector {

    private final SwimConfig config;
    private final LocalMember self;
    private final MemberTable members;
    private final Neighbours neighbours;
    private final RumorFlood flood;
    private List<SwimEffect> effects = new ArrayList<>();
    private SwimTimer.@Nullable FloodRound nextRound;

    EffectCollector(
            SwimConfig config, LocalMember self, MemberTable members, Neighbours neighbours, LocalHealth health) {
        this.config = config;
        this.self = self;
        this.members = members;
        this.neighbours = neighbours;
        this.flood = new RumorFlood(config.options().gossipInterval(), neighbours, health);
    }

    /** Returns and clears the collected effects, in order. */
    List<SwimEffect> drain(long now) {
        // A new neighbour may not have heard of this node yet.
        neighbours.added().forEach(neighbour -> send(neighbour, new SwimPacket.Gossip()));
        floodSoon(now);
        if (effects.isEmpty()) {
            return List.of();
        }
        List<SwimEffect> drained = effects;
        effects = new ArrayList<>();
        return drained;
    }

    void add(SwimEffect effect) {
        effects.add(effect);
    }

    void timer(SwimTimer timer, long nanos) {
        effects.add(new SwimEffect.StartTimer(timer, Duration.ofNanos(Math.max(0, nanos))));
    }

    void send(MemberRecord to, SwimPacket.Body body) {
        effects.add(new SwimEffect.Send(to.address(), packet(to, body)));
    }

    void send(InetSocketAddress to, SwimPacket.Body body) {
        effects.add(new SwimEffect.Send(to, packet(null, body)));
    }

    /** Queues an update for gossip, at the speed that suspicions and refutations need. */
    void tell(Rumor rumor) {
        tell(rumor, true);
    }

    /** @param urgent false if the update may wait for others */
    void tell(Rumor rumor, boolean urgent) {
        flood.add(rumor, urgent);
    }

    /** Records that a member has sent a rumor, and so does not need it. */
    void knownBy(ActorId member, Rumor rumor) {
        flood.knownBy(member, rumor);
    }

    /** Returns the nanoseconds for which a node may hold a rumor. */
    long longestPause() {
        return flood.slowPause();
    }

    /** Sends a member the refutations of its accusations. They pass each link once, so a member that missed them would get no other. */
    void correct(SwimPacket packet) {
        List<Rumor> refutations = new ArrayList<>();
        int room = room();
        for (Rumor rumor : packet.gossip()) {
            MemberRecord held = members.get(rumor.member().id());
            if (held != null
                    && held.state() == Member.State.ALIVE
                    && rumor.member().state() != Member.State.ALIVE
                    && held.supersedes(rumor.member())
                    && !flood.contains(new Rumor(held))
                    && SwimCodec.size(held) <= room) {
                room -= SwimCodec.size(held);
                refutations.add(new Rumor(held));
            }
        }
        if (!refutations.isEmpty()) {
            sendRumors(packet.from(), refutations);
        }
    }

    private void sendRumors(MemberRecord to, List<Rumor> rumors) {
        add(new SwimEffect.Send(to.address(), new SwimPacket(self.record(), new SwimPacket.Gossip(), rumors)));
    }

    void roundDue(SwimTimer.FloodRound timer, long now) {
        if (timer.equals(nextRound)) {
            nextRound = null;
            flood(now);
        }
    }

    /** Sends the waiting rumors. */
    void flood(long now) {
        flood.send(this::isCurrent, room() - SwimCodec.SOFTWARE_BYTES, this::sendRumors, now);
    }

    private boolean isCurrent(MemberRecord told) {
        MemberRecord held = members.get(told.id());
        return held == null || !held.supersedes(told);
    }

    private void floodSoon(long now) {
        if (flood.isEmpty()) {
            return;
        }
        long due = now + flood.delay(now);
        if (nextRound == null || due - nextRound.due() < 0) {
            nextRound = new SwimTimer.FloodRound(due);
            timer(nextRound, due - now);
        }
    }

    private int room() {
        return config.maxPacketBytes() - SwimCodec.MAX_PACKET_OVERHEAD - self.bytes();
    }

    /** Creates a packet. It tells the receiver its own state if the receiver should know that. */
    SwimPacket packet(@Nullable MemberRecord to, SwimPacket.Body body) {
        MemberRecord held = to == null ? null : members.get(to.id());
        return new SwimPacket(
                self.record(),
                body,
                to != null && held != null && contradicts(held, to) ? List.of(new Rumor(held)) : List.of());
    }

    /**
     * Copies of a database may have the same incarnation. Then neither record supersedes the other, the digests of all views
     * agree, and only the address shows that there are two (V9).
     */
    private static boolean contradicts(MemberRecord held, MemberRecord own) {
        return held.state() != Member.State.ALIVE
                || held.supersedes(own)
                || !held.address().equals(own.address());
    }
}
