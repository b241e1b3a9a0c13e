package dev.corrosion.membership;

import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Effect requested by the state machine. */
public sealed interface SwimEffect {

    /** Send a datagram. */
    record Send(InetSocketAddress to, SwimPacket packet) implements SwimEffect {}

    /**
     * Send a ping on a stream, which is not lost. An ack is returned as {@link SwimEvent.PacketReceived}; silence and
     * failure need not be reported.
     */
    record StreamPing(InetSocketAddress to, SwimPacket packet) implements SwimEffect {}

    /** Exchange views on a stream; the reply is returned as {@link SwimEvent.ViewReceived}. */
    record Exchange(InetSocketAddress with, PushPull view) implements SwimEffect {}

    /**
     * Reply to the request on a stream that caused this event, and end the stream. Without this effect, end it without
     * a reply.
     */
    record Answer(Message message) implements SwimEffect {}

    /** Measure the round trip to an address without opening a link; the result is returned as {@link SwimEvent.Measured}. */
    record Measure(InetSocketAddress address) implements SwimEffect {}

    /** Replace the link to a member if that link is dead, although the member answers at its address. */
    record CheckLink(InetSocketAddress to) implements SwimEffect {}

    /** Start a timer. */
    record StartTimer(SwimTimer timer, Duration delay) implements SwimEffect {}

    /** A timer has no effect any more, so the node need not wake up for it. */
    record CancelTimer(SwimTimer timer) implements SwimEffect {}

    /** Resolve the seed nodes; the result is returned as {@link SwimEvent.SeedsResolved}. */
    record ResolveSeeds() implements SwimEffect {}

    /**
     * A member appeared or changed.
     *
     * @param before null if the member is new
     */
    record MemberChanged(@Nullable MemberRecord before, MemberRecord after) implements SwimEffect {}

    /** A member has been removed after being gone for too long. */
    record MemberForgotten(MemberRecord member) implements SwimEffect {}

    /** The record of this node has changed: it started, refuted, found a region, has another address, or leaves. */
    record SelfChanged(MemberRecord self) implements SwimEffect {}

    /** A live node at that address has the same identity: one of the two databases is a copy of the other. */
    record IdentityConflict(InetSocketAddress address) implements SwimEffect {}
}
