package dev.corrosion.node;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.membership.SwimEvent;
import dev.corrosion.node.runtime.NodeCounters;
import dev.corrosion.node.runtime.RateLimitedLog;
import dev.corrosion.protocol.KnownTables;
import dev.corrosion.protocol.ProtocolException;
import dev.corrosion.protocol.Wire;
import dev.corrosion.protocol.broadcast.AwaitVersion;
import dev.corrosion.protocol.membership.PushPull;
import dev.corrosion.protocol.membership.SwimPacket;
import dev.corrosion.protocol.message.ClockReading;
import dev.corrosion.protocol.message.Message;
import dev.corrosion.protocol.sync.FetchNotice;
import dev.corrosion.protocol.sync.HandOverRequest;
import dev.corrosion.protocol.sync.LookupMessage;
import dev.corrosion.protocol.sync.SyncDigest;
import dev.corrosion.protocol.sync.SyncMessage;
import dev.corrosion.protocol.sync.SyncRequest;
import dev.corrosion.protocol.sync.VerifyMessage;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Decodes the messages of peers and dispatches them to the components of the node. */
final class PeerMessageRouter implements TransportListener {

    private static final QueuedLog log = new QueuedLog(PeerMessageRouter.class);

    private final NodeParts parts;
    private final NodeCounters counters;
    private final RateLimitedLog warnings;

    PeerMessageRouter(NodeParts parts) {
        this.parts = parts;
        this.counters = parts.context().counters();
        this.warnings = new RateLimitedLog(
                log, RateLimitedLog.MAX_WARNINGS, parts.context().loop()::now);
    }

    @Override
    public void onDatagram(Peer from, byte[] payload) {
        try {
            parts.membership().onDatagram(from, payload);
        } catch (ProtocolException e) {
            reject(from, e);
        }
    }

    @Override
    public CompletionStage<?> onFrame(Peer from, byte[] frame) {
        try {
            Message message = Wire.decode(frame);
            return message instanceof FetchNotice notice
                    ? parts.antiEntropy().client().onNotice(from.actorId(), notice)
                    : parts.replication().broadcaster().onFrame(from, message);
        } catch (ProtocolException e) {
            reject(from, e);
            return CompletableFuture.completedFuture(null);
        }
    }

    @Override
    public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
        try {
            Message message = Wire.decode(request);
            if (message instanceof PushPull view) {
                parts.membership().onExchange(from, view, responder);
            } else if (message instanceof AwaitVersion await) {
                parts.replication().acknowledgements().answer(from, await, responder);
            } else if (message instanceof HandOverRequest handOver) {
                parts.handOver().answer(from, handOver, responder);
            } else if (message instanceof SwimPacket ping) {
                parts.membership().onExchange(from, ping, responder);
            } else if (message instanceof KnownTables tables) {
                parts.antiEntropy().tables().serve(from, tables, responder);
            } else if (message instanceof ClockReading) {
                parts.clocks().answer(from, responder);
            } else if (parts.damage().isDamaged()) {
                responder.fail(); // its rows may be wrong, and its versions incomplete
            } else if (!(message instanceof SyncDigest || message instanceof SyncRequest)
                    && !parts.antiEntropy().tables().mayExchangeWith(from.actorId())) {
                responder.fail(); // a comparison shows no rows, and leads the peer to tell its tables
            } else if (message instanceof LookupMessage.Request lookup) {
                parts.lookups().serve(from, lookup, responder);
            } else if (message instanceof VerifyMessage question) {
                parts.verifier().serve(from, question, responder);
            } else if (message instanceof SyncMessage sync) {
                parts.antiEntropy().server().serve(from, sync, responder);
            } else {
                throw new ProtocolException(
                        "not a request: " + message.getClass().getSimpleName());
            }
        } catch (ProtocolException e) {
            reject(from, e);
            responder.fail();
        }
    }

    @Override
    public boolean accepts(InetSocketAddress address, ActorId node) {
        return parts.membership().accepts(address, node);
    }

    @Override
    public boolean hasData() {
        return parts.antiEntropy().progress().hasData();
    }

    @Override
    public void onGreetedWithData(Peer peer) {
        parts.membership().seeds().greetedWithData(peer.actorId(), peer.address());
    }

    @Override
    public void onShed(InetSocketAddress to) {
        counters.framesShed.increment();
        parts.replication().broadcaster().shed(to);
    }

    @Override
    public void onRefused(InetSocketAddress address, String reason) {
        counters.linksRefused.increment();
        parts.membership().connectivity().refused(address, reason);
    }

    @Override
    public void onLinked(Peer peer, InetSocketAddress at) {
        parts.membership().connectivity().linked(peer, at);
        parts.membership().seeds().linked(peer.actorId(), at);
        parts.membership().submit(new SwimEvent.Linked(peer.actorId()));
        parts.antiEntropy().linked(peer.actorId());
    }

    @Override
    public void onLinkSilent(Peer peer) {
        parts.membership().submit(new SwimEvent.LinkSilent(peer.actorId()));
    }

    @Override
    public void onLinkReplaced(Peer peer) {
        // Announced versions go on along the tree, whereas those that a comparison finds would stay with the peer.
        parts.replication().broadcaster().linkReplaced(peer.address());
        parts.antiEntropy().linked(peer.actorId()); // a request may have failed since the new link has opened
    }

    @Override
    public void onMoved(InetSocketAddress address) {
        parts.membership().submit(new SwimEvent.Moved(address));
        parts.membership().rejoin(); // the known addresses of members may be as wrong as this node's was
    }

    private void reject(Peer from, ProtocolException e) {
        counters.messagesRejected.increment();
        warnings.warn("Dropped an invalid message from {}: {}", from, String.valueOf(e.getMessage()));
    }
}
