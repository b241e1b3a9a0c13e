package dev.corrosion.transport;

import dev.corrosion.ActorId;
import dev.corrosion.NodeStatus;
import dev.corrosion.feature.Payload;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Sends messages to other nodes, identified by their listening addresses. Links are opened on demand, used for all
 * messages to and from a peer, and closed when idle.
 *
 * <p>Thread-safe. Methods neither block nor throw exceptions if a peer is unreachable.
 */
public interface Transport extends AutoCloseable {

    /** Maximum payload of a datagram in bytes, so that it fits into a QUIC packet of 1200 bytes. */
    int MAX_DATAGRAM_BYTES = 1100;

    /** What an operator must know if small packets pass but those of nodes do not. */
    String PACKET_SIZE = "QUIC sends UDP packets of 1200 bytes, which needs an MTU of at least 1228, or 1280 with IPv6";

    /** Maximum size of a frame in bytes. Links on which a larger one is announced are closed. */
    int MAX_FRAME_BYTES = 16 << 20;

    /**
     * Returns the address that this node advertises to others. Changes are reported to {@link
     * TransportListener#onMoved}.
     */
    InetSocketAddress address();

    /** Advertises this address of the machine from now on. Has no effect if the transport is bound to a configured address. */
    default void moveTo(InetAddress address) {}

    /** Starts to deliver messages. Must be called once, before anything is sent. */
    void start(TransportListener listener);

    /**
     * Sends a datagram, which may be lost without notice. It is not sent if the peer does not understand it.
     *
     * @throws IllegalArgumentException if it is larger than {@link #MAX_DATAGRAM_BYTES}
     */
    void sendDatagram(InetSocketAddress to, Payload payload);

    /**
     * Sends a frame. Frames to the same peer arrive in order. If the peer is unreachable or too many bytes are queued
     * for it, the frame is dropped and {@link TransportListener#onShed(InetSocketAddress)} is called. If the peer does
     * not understand the frame, it is dropped silently.
     *
     * @throws IllegalArgumentException if it is larger than {@link #MAX_FRAME_BYTES}
     */
    void sendFrame(InetSocketAddress to, Payload frame);

    /**
     * Sends a request on a separate stream and passes the response to the handler. Fails if the peer does not
     * understand the request.
     */
    void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler);

    /** Returns whether a link to this address is open, so that a message needs no handshake. */
    default boolean hasLink(InetSocketAddress to) {
        return false;
    }

    /**
     * Returns the last measured round-trip time to a node, also after its link was closed; empty if it was not
     * measured.
     */
    default Optional<Duration> roundTrip(InetSocketAddress to) {
        return Optional.empty();
    }

    /** Probes an address with the patience that a node without load needs. */
    default CompletableFuture<Contact> probe(InetSocketAddress address) {
        return probe(address, Duration.ofMillis(1500));
    }

    /**
     * Checks whether a node answers at an address within this time, without opening a link. Transports that cannot
     * check assume that it does.
     */
    default CompletableFuture<Contact> probe(InetSocketAddress address, Duration patience) {
        return CompletableFuture.completedFuture(Contact.ANSWERED);
    }

    /**
     * Replaces the link to a node if the node answers at this address, but not on that link. Costs a probe, and a handshake only
     * for such a link.
     */
    default void checkLink(InetSocketAddress to) {}

    /**
     * Returns the identity with which this node authenticates itself; empty if the transport does not use certificates.
     */
    default Optional<NodeIdentity> identity() {
        return Optional.empty();
    }

    /**
     * Replaces the identity. New links use it at once; existing links are replaced one after the other, without losing
     * messages in transit.
     */
    default void renew(NodeIdentity identity) {}

    /** Replaces the set of revoked nodes and certificates. Links to revoked nodes are closed. */
    default void revoke(Revocations revocations) {}

    /**
     * Returns the last certificate of each peer that was connected or refused as revoked. The oldest ones may be
     * missing.
     */
    default Map<ActorId, NodeStatus.Certificate> peerCertificates() {
        return Map.of();
    }

    /** Returns the numbers of open, opened and failed links. */
    default TransportLinks links() {
        return TransportLinks.NONE;
    }

    /** Sends queued messages for a short time, then closes all links. */
    @Override
    void close();
}
