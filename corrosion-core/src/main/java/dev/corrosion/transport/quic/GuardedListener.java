package dev.corrosion.transport.quic;

import dev.corrosion.ActorId;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.TransportListener;
import dev.corrosion.transport.quic.frame.FrameReader;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletionStage;

/** Catches and logs exceptions of a listener, so that they do not reach the event loop. */
final class GuardedListener implements TransportListener {

    private static final QueuedLog log = new QueuedLog(GuardedListener.class);

    private final TransportListener target;

    GuardedListener(TransportListener target) {
        this.target = target;
    }

    @Override
    public void onDatagram(Peer from, byte[] payload) {
        guard("a datagram", () -> target.onDatagram(from, payload));
    }

    /** Not guarded: {@link FrameReader} handles exceptions like a failed stage. */
    @Override
    public CompletionStage<?> onFrame(Peer from, byte[] frame) {
        return target.onFrame(from, frame);
    }

    /** Not guarded: {@link IncomingExchange} aborts the exchange on an exception. */
    @Override
    public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
        target.onExchange(from, request, responder);
    }

    @Override
    public boolean accepts(InetSocketAddress address, ActorId node) {
        return target.accepts(address, node);
    }

    @Override
    public boolean hasData() {
        return target.hasData();
    }

    @Override
    public void onGreetedWithData(Peer peer) {
        guard("a greeting", () -> target.onGreetedWithData(peer));
    }

    @Override
    public void onShed(InetSocketAddress to) {
        guard("a dropped frame", () -> target.onShed(to));
    }

    @Override
    public void onRefused(InetSocketAddress address, String reason) {
        guard("a refusal", () -> target.onRefused(address, reason));
    }

    @Override
    public void onLinked(Peer peer, InetSocketAddress at) {
        guard("a link", () -> target.onLinked(peer, at));
    }

    @Override
    public void onLinkSilent(Peer peer) {
        guard("a silent link", () -> target.onLinkSilent(peer));
    }

    @Override
    public void onLinkReplaced(Peer peer) {
        guard("a replaced link", () -> target.onLinkReplaced(peer));
    }

    @Override
    public void onMoved(InetSocketAddress address) {
        guard("a changed address", () -> target.onMoved(address));
    }

    private static void guard(String what, Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            log.error("Listener failed to handle {}", what, e);
        }
    }
}
