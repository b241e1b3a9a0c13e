package dev.corrosion.test.network;

import dev.corrosion.feature.Payload;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Transport;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Request with a stream of response frames. Confined to the thread of the network, except for the methods of the
 * responder.
 */
final class InMemoryExchange implements ExchangeResponder {

    private final Wires wires;
    private final Port sender;
    private final InetSocketAddress to;
    private final ExchangeHandler handler;
    private final Channel requests;
    private final Channel responses;

    /** Responses that have not been processed yet. Their senders wait for completion, which limits their number. */
    private final Queue<CompletableFuture<Void>> pending = new ArrayDeque<>();

    private boolean closed;

    InMemoryExchange(Wires wires, Port sender, InetSocketAddress to, ExchangeHandler handler) {
        this.wires = wires;
        this.sender = sender;
        this.to = to;
        this.handler = handler;
        this.requests = new Channel(wires, new Way(sender.address(), to), this::unreachable);
        this.responses = new Channel(wires, new Way(to, sender.address()), this::unreachable);
    }

    void begin(Payload request) {
        requests.send(() -> {
            Port port = wires.at(to);
            byte[] understood = port == null ? null : port.understood(request);
            if (port == null) {
                unreachable();
            } else if (understood == null) {
                abort("Peer " + to + " runs a version that does not understand the request");
            } else {
                handler.onPeer(port.peer());
                port.tell(listener -> listener.onExchange(sender.peer(), understood, this));
            }
            return done();
        });
        watch();
    }

    /** Detects an interrupted connection even if nothing is being sent. */
    private void watch() {
        wires.in(Wires.UNREACHABLE_AFTER.toNanos(), () -> {
            if (!closed) {
                if (requests.isOpen() && responses.isOpen()) {
                    watch();
                } else {
                    unreachable();
                }
            }
        });
    }

    private static CompletableFuture<Void> done() {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> send(byte[] frame) {
        if (frame.length > Transport.MAX_FRAME_BYTES) {
            throw new IllegalArgumentException(
                    "A response frame must have at most " + Transport.MAX_FRAME_BYTES + " bytes, not " + frame.length);
        }
        CompletableFuture<Void> sent = new CompletableFuture<>();
        wires.run(() -> {
            if (closed) {
                sent.completeExceptionally(new IOException("The requester is no longer waiting for a response"));
            } else {
                pending.add(sent);
                responses.send(() -> deliver(frame, sent));
            }
        });
        return sent;
    }

    private CompletionStage<?> deliver(byte[] frame, CompletableFuture<Void> sent) {
        return handler.onFrame(frame)
                .whenComplete((taken, failure) -> wires.run(() -> {
                    pending.poll(); // responses are processed in order
                    if (failure == null) {
                        sent.complete(null);
                    } else {
                        sent.completeExceptionally(failure);
                        abort(failure.toString());
                    }
                }));
    }

    @Override
    public void end() {
        wires.run(() -> responses.send(() -> {
            if (!closed) {
                closed = true;
                handler.onEnd();
            }
            return done();
        }));
    }

    @Override
    public void fail() {
        wires.run(() -> responses.send(() -> {
            abort("The peer aborted the response");
            return done();
        }));
    }

    private void unreachable() {
        abort("Failed to reach " + to);
    }

    private void abort(String reason) {
        if (closed) {
            return;
        }
        closed = true;
        requests.drop();
        responses.drop();
        IOException failure = new IOException(reason);
        pending.forEach(sent -> sent.completeExceptionally(failure));
        pending.clear();
        handler.onFailure(failure);
    }
}
