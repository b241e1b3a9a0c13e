package dev.corrosion.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/** Event handled by the state machine. */
public sealed interface SwimEvent {

    /** Start, with the members of the previous run. */
    record Start(List<MemberRecord> remembered) implements SwimEvent {}

    /** A datagram, or the reply to a {@link SwimEffect.StreamPing}. The sender's identity has been checked. */
    record PacketReceived(SwimPacket packet) implements SwimEvent {}

    /** A peer pings on a stream and waits for a {@link SwimEffect.Answer}. */
    record StreamPinged(SwimPacket packet) implements SwimEvent {}

    /** A peer requests this node's view and waits for a {@link SwimEffect.Answer}. */
    record ViewRequested(PushPull view) implements SwimEvent {}

    /** Reply to an {@link SwimEffect.Exchange}. */
    record ViewReceived(PushPull view) implements SwimEvent {}

    /** Result of a {@link SwimEffect.Measure}. */
    record Measured(InetSocketAddress address, long nanos) implements SwimEvent {}

    /** A link to a node has opened. */
    record Linked(ActorId member) implements SwimEvent {}

    /** The packets on the link to a node go unanswered. */
    record LinkSilent(ActorId member) implements SwimEvent {}

    /** A timer has fired. */
    record TimerFired(SwimTimer timer) implements SwimEvent {}

    /** Current addresses of the seed nodes. */
    record SeedsResolved(List<InetSocketAddress> addresses) implements SwimEvent {}

    /** Replaces the set of banned members, whatever others say about them. */
    record Banned(Set<ActorId> ids) implements SwimEvent {}

    /** A node of another cluster answers at the address of a member. If that member is down, it has ended and is not just cut off. */
    record Replaced(ActorId member) implements SwimEvent {}

    /** This node is reachable at another address. */
    record Moved(InetSocketAddress address) implements SwimEvent {}

    /** This node can no longer write its database, or can again. */
    record Writable(boolean canWrite) implements SwimEvent {}

    /** Leave the cluster. */
    record Leave() implements SwimEvent {}
}
