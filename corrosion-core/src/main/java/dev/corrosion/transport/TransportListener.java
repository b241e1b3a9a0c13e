package dev.corrosion.transport;

import dev.corrosion.ActorId;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

/** Receives messages and events of a transport. Called on the transport's threads; implementations must not block. */
public interface TransportListener {

    void onDatagram(Peer from, byte[] payload);

    /**
     * Handles a frame.
     *
     * @return completes when the next frame of this peer may be delivered, which applies back-pressure. A failure is
     *     logged and does not affect later frames
     */
    CompletionStage<?> onFrame(Peer from, byte[] frame);

    /** Handles a request. The responder must be ended or failed. */
    void onExchange(Peer from, byte[] request, ExchangeResponder responder);

    /**
     * Returns whether the node that answers at an address may get the messages for that address. If not, they are dropped, and exchanges
     * fail. Called for each message, and for a node there that has another cluster ID.
     */
    default boolean accepts(InetSocketAddress address, ActorId node) {
        return true;
    }

    /** Returns whether this node has the data of its cluster, or is copying it. Its greeting tells that to each node that it reaches. */
    default boolean hasData() {
        return false;
    }

    /** Called when the greeting of a node says that it {@linkplain #hasData has data}. That node may send nothing else. */
    default void onGreetedWithData(Peer peer) {}

    /** Called when one or more frames to a peer were dropped. */
    void onShed(InetSocketAddress to);

    /**
     * Called when this node or the peer refused a link, for example because of its certificate. Called at most once a
     * minute for each address.
     *
     * @param address listening address of the peer, or the source address of its packets if that is unknown
     * @param reason cause and remedy, for the operator
     */
    void onRefused(InetSocketAddress address, String reason);

    /**
     * Called when a link to a peer was opened.
     *
     * @param at address at which this node reached the peer or, if the peer opened the link, the source address of its
     *     packets
     */
    default void onLinked(Peer peer, InetSocketAddress at) {}

    /** Called once when the packets of a link have gone unanswered for a moment; see {@link Transport#checkLink}. */
    default void onLinkSilent(Peer peer) {}

    /** Called when a dead link has been closed while another to the same peer is open. Its exchanges have failed, and its last frames may be lost. */
    default void onLinkReplaced(Peer peer) {}

    /** Called when the advertised address of this node has changed. */
    default void onMoved(InetSocketAddress address) {}
}
