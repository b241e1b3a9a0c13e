package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.message.Message;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;

/**
 * A membership packet, sent as a datagram, or on a stream for a ping and its ack.
 *
 * @param from the sender's own record, which also counts as gossip
 * @param body request or answer
 * @param gossip as many rumors as fit, the most urgent first
 * @param software versions of the software that members in the rumors run
 */
public record SwimPacket(MemberRecord from, Body body, List<Rumor> gossip, Map<ActorId, String> software)
        implements Message {

    public SwimPacket {
        gossip = List.copyOf(gossip);
        software = Map.copyOf(software);
    }

    public SwimPacket(MemberRecord from, Body body, List<Rumor> gossip) {
        this(from, body, gossip, Map.of());
    }

    /** The request or answer in a packet. */
    public sealed interface Body {}

    /** No request: the packet only carries gossip. */
    public record Gossip() implements Body {}

    /**
     * Request for an {@link Ack}.
     *
     * @param probe number chosen by the sender, repeated in the answer
     * @param target member that must answer; another node at the same address must not
     */
    public record Ping(long probe, ActorId target) implements Body {}

    /**
     * Answer to a {@link Ping}, or to a {@link PingRequest} whose target has answered.
     *
     * @param probe number of the request
     * @param subject member that is alive
     */
    public record Ack(long probe, ActorId subject) implements Body {}

    /**
     * Answer to a {@link PingRequest} whose target has not answered yet.
     *
     * @param probe number of the request
     * @param subject member that has not answered
     */
    public record Nack(long probe, ActorId subject) implements Body {}

    /** Request to ping another member on behalf of the sender. */
    public record PingRequest(long probe, ActorId target, InetSocketAddress address) implements Body {}
}
