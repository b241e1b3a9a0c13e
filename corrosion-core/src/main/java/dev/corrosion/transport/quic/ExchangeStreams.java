package dev.corrosion.transport.quic;

import dev.corrosion.internal.NodeLog;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.quic.frame.ByteBudget;
import dev.corrosion.transport.quic.frame.FrameReader;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import dev.corrosion.transport.quic.socket.ErrorCode;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The exchanges of a link in both directions, each on a separate stream. Event loop only. */
final class ExchangeStreams {

    private static final NodeLog log = new NodeLog(ExchangeStreams.class);

    /**
     * Allowed incoming exchanges for each outgoing one. The requester's stream closes slightly earlier than the
     * responder's, so it may already have sent its next request.
     */
    private static final int INCOMING_PER_OUTGOING = 2;

    /**
     * Number of reset streams after which the link is replaced, because Netty 4.2.17 keeps a channel object for each of
     * them until the connection is closed.
     */
    static final int MAX_RESETS = 1_000;

    /** Maximum memory for incomplete requests of a link: two of maximum size. */
    static final long MAX_REQUEST_BYTES = 2L * Transport.MAX_FRAME_BYTES;

    private final ByteBudget incompleteRequests = new ByteBudget(MAX_REQUEST_BYTES);
    private final LocalNode node;
    private final QuicChannel channel;
    private final Runnable onTooManyResets;
    private final Runnable onIdle;
    private final Set<OutgoingExchange> outgoing = new HashSet<>();

    /** Streams that arrived before the peer's greeting and are read after it. */
    private final List<QuicStreamChannel> early = new ArrayList<>();

    private @Nullable Peer peer;
    private int incoming;
    private int resets;

    /**
     * @param onTooManyResets called when the link should be replaced
     * @param onIdle called whenever the last exchange has ended
     */
    ExchangeStreams(LocalNode node, QuicChannel channel, Runnable onTooManyResets, Runnable onIdle) {
        this.node = node;
        this.channel = channel;
        this.onTooManyResets = onTooManyResets;
        this.onIdle = onIdle;
    }

    /** Starts an exchange. */
    void open(byte[] request, ExchangeHandler handler) {
        OutgoingExchange exchange = new OutgoingExchange(node, handler);
        if (outgoing.size() >= node.limits().exchangesPerLink()) {
            exchange.fail(new IOException(
                    "too many exchanges with this peer are open (" + outgoing.size() + "): try again later"));
            return;
        }
        outgoing.add(exchange);
        ChannelOperations.openStream(
                        channel, QuicStreamType.BIDIRECTIONAL, new FrameReader(exchange, Transport.MAX_FRAME_BYTES))
                .addListener((Future<QuicStreamChannel> opened) -> begin(exchange, request, opened));
    }

    private void begin(OutgoingExchange exchange, byte[] request, Future<QuicStreamChannel> opened) {
        if (!opened.isSuccess()) {
            outgoing.remove(exchange);
            exchange.fail(new IOException(
                    "cannot open a stream for an exchange: " + opened.cause().getMessage(), opened.cause()));
            return;
        }
        QuicStreamChannel stream = opened.getNow();
        stream.closeFuture().addListener(closed -> {
            outgoing.remove(exchange);
            closed(stream);
        });
        exchange.start(stream, request, Objects.requireNonNull(peer, "exchanges need the peer's greeting"));
    }

    /** Accepts a stream that the peer has opened, before it is read. */
    void accept(QuicStreamChannel stream) {
        if (incoming >= INCOMING_PER_OUTGOING * node.limits().exchangesPerLink()) {
            log.debug("Refusing an exchange, because {} are open", incoming);
            ChannelOperations.reset(stream, ErrorCode.BUSY);
            return;
        }
        incoming++;
        stream.closeFuture().addListener(closed -> {
            incoming--;
            closed(stream);
        });
        if (peer == null) {
            early.add(stream);
        } else {
            serve(stream, peer);
        }
    }

    /** Sets the peer after its greeting. From now on requests can be sent. */
    void setPeer(Peer peer) {
        this.peer = peer;
    }

    /** Starts to handle requests, including those that arrived before the greeting. */
    void start() {
        Peer requester = Objects.requireNonNull(peer);
        List<QuicStreamChannel> waiting = new ArrayList<>(early);
        early.clear();
        for (QuicStreamChannel stream : waiting) {
            serve(stream, requester);
            stream.read();
        }
    }

    /** Fails all open exchanges because the link is closed. */
    void close(Throwable cause) {
        List<OutgoingExchange> failed = new ArrayList<>(outgoing);
        outgoing.clear();
        failed.forEach(exchange -> exchange.fail(cause));
    }

    /** Returns whether no exchange is open. */
    boolean isIdle() {
        return outgoing.isEmpty() && incoming == 0;
    }

    private void closed(QuicStreamChannel stream) {
        if (ChannelOperations.wasReset(stream) && ++resets == MAX_RESETS) {
            onTooManyResets.run();
        }
        if (isIdle()) {
            onIdle.run();
        }
    }

    private void serve(QuicStreamChannel stream, Peer requester) {
        IncomingExchange exchange = new IncomingExchange(node, requester, stream);
        stream.pipeline().addLast(new FrameReader(exchange, Transport.MAX_FRAME_BYTES, incompleteRequests));
    }
}
