package dev.corrosion.node.runtime;

import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Listens for a transport that only asks. Others try again, as they would if this node had not started yet. */
public final class DeafListener implements TransportListener {

    @Override
    public void onDatagram(Peer from, byte[] payload) {}

    @Override
    public CompletionStage<?> onFrame(Peer from, byte[] frame) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void onExchange(Peer from, byte[] request, ExchangeResponder responder) {
        responder.fail();
    }

    @Override
    public void onShed(InetSocketAddress to) {}

    @Override
    public void onRefused(InetSocketAddress address, String reason) {}
}
