package dev.corrosion.transport.quic;

import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.ExchangeResponder;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.quic.frame.FrameSink;
import dev.corrosion.transport.quic.frame.FrameWriter;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import dev.corrosion.transport.quic.socket.ErrorCode;
import dev.corrosion.transport.quic.socket.EventLoops;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.EOFException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Exchange that was opened by the peer: receives the request and sends the response. The methods of {@link
 * ExchangeResponder} are thread-safe; all others must be called on the event loop.
 */
final class IncomingExchange implements FrameSink, ExchangeResponder {

    private static final QueuedLog log = new QueuedLog(IncomingExchange.class);

    private final LocalNode node;
    private final Peer peer;
    private final QuicStreamChannel stream;
    private final FrameWriter writer;
    private final InactivityTimer timer;
    private boolean requested;

    IncomingExchange(LocalNode node, Peer peer, QuicStreamChannel stream) {
        this.node = node;
        this.peer = peer;
        this.stream = stream;
        this.timer = new InactivityTimer(
                stream.eventLoop(), node.nanoTime(), node.limits().exchangeTimeout(), this::timeOut);
        this.writer = new FrameWriter(stream, node.limits().queuedBytes(), timer::touch);
        stream.closeFuture().addListener(closed -> timer.stop());
    }

    @Override
    public CompletionStage<?> onFrame(byte[] request) {
        timer.touch();
        if (requested) {
            ChannelOperations.reset(stream, ErrorCode.PROTOCOL);
            return CompletableFuture.completedFuture(null);
        }
        requested = true;
        try {
            node.listener().onExchange(peer, request, this);
        } catch (RuntimeException e) {
            log.error("Failed to handle a request", e);
            writer.abort();
        }
        return CompletableFuture.completedFuture(null);
    }

    /** The requester has received the whole response. */
    @Override
    public void onEnd() {
        if (!writer.hasEnded()) {
            ChannelOperations.reset(stream, ErrorCode.PROTOCOL);
        }
    }

    @Override
    public void onAborted(Throwable cause) {
        if (!requested && cause instanceof EOFException) {
            // A ping of LinkMonitor. A reset would count towards ExchangeStreams.MAX_RESETS.
            ChannelOperations.logFailure("answering a ping", stream.close());
            return;
        }
        log.debug("Exchange opened by {} was aborted: {}", peer.address(), cause.toString());
        ChannelOperations.reset(stream, ErrorCode.PROTOCOL);
    }

    @Override
    public CompletionStage<Void> send(byte[] frame) {
        if (frame.length > Transport.MAX_FRAME_BYTES) {
            throw new IllegalArgumentException(
                    "a frame must have at most " + Transport.MAX_FRAME_BYTES + " bytes, not " + frame.length);
        }
        CompletableFuture<Void> written = new CompletableFuture<>();
        // Always submitted, to stay behind frames that other threads have submitted before.
        if (!EventLoops.submit(stream.eventLoop(), () -> write(frame, written))) {
            written.completeExceptionally(new IOException("the transport is closed"));
        }
        return written;
    }

    @Override
    public void end() {
        EventLoops.submit(stream.eventLoop(), writer::end);
    }

    @Override
    public void fail() {
        EventLoops.submit(stream.eventLoop(), writer::abort);
    }

    private void write(byte[] frame, CompletableFuture<Void> written) {
        timer.touch();
        if (!writer.offer(frame, written)) {
            // Aborts, since the requester would otherwise take a later end for a complete response.
            writer.abort();
            written.completeExceptionally(new IOException(
                    stream.isOpen()
                            ? "too many frames are queued: wait until the previous one has been sent"
                            : "the requester is no longer waiting"));
        }
    }

    private void timeOut() {
        log.debug("Aborting the exchange opened by {}, which makes no progress", peer.address());
        ChannelOperations.reset(stream, ErrorCode.TIMEOUT);
    }
}
