package dev.corrosion.transport.quic;

import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.quic.frame.FrameSink;
import dev.corrosion.transport.quic.frame.FrameWriter;
import dev.corrosion.transport.quic.socket.ChannelOperations;
import dev.corrosion.transport.quic.socket.ErrorCode;
import dev.corrosion.transport.quic.socket.EventLoops;
import io.netty.handler.codec.quic.QuicStreamChannel;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Exchange that was opened by this node: sends the request, receives the response, then ends the stream. Until then
 * this side of the stream stays open, since a reset is the only cancellation that the codec reports to the peer at
 * once. Event loop only.
 */
final class OutgoingExchange implements FrameSink {

    private static final QueuedLog log = new QueuedLog(OutgoingExchange.class);

    private final LocalNode node;
    private final ExchangeHandler handler;
    private @Nullable QuicStreamChannel stream;
    private @Nullable InactivityTimer timer;
    private @Nullable FrameWriter writer;
    private boolean ended;

    OutgoingExchange(LocalNode node, ExchangeHandler handler) {
        this.node = node;
        this.handler = handler;
    }

    /** Sends the request on a stream opened for it. */
    void start(QuicStreamChannel opened, byte[] request, Peer peer) {
        stream = opened;
        handler.onPeer(peer);
        InactivityTimer inactivity = new InactivityTimer(
                opened.eventLoop(), node.nanoTime(), node.limits().exchangeTimeout(), this::timeOut);
        opened.closeFuture().addListener(closed -> inactivity.stop());
        timer = inactivity;
        writer = new FrameWriter(opened, node.limits().queuedBytes(), inactivity::touch);
        writer.offer(request, null);
    }

    /** Reports that the exchange failed. */
    void fail(Throwable cause) {
        if (finish()) {
            guarded(() -> handler.onFailure(cause));
        }
    }

    @Override
    public CompletionStage<?> onFrame(byte[] frame) {
        touch();
        CompletionStage<?> ready;
        try {
            ready = handler.onFrame(frame);
        } catch (RuntimeException e) {
            ready = CompletableFuture.failedFuture(e);
        }
        return ready.handle((ignored, failure) -> {
            if (stream != null) {
                EventLoops.run(stream.eventLoop(), failure == null ? this::touch : () -> cancel(failure));
            }
            return null;
        });
    }

    @Override
    public void onEnd() {
        if (writer != null) {
            writer.end();
        }
        if (finish()) {
            guarded(handler::onEnd);
        }
    }

    @Override
    public void onAborted(Throwable cause) {
        fail(cause);
        reset(ErrorCode.PROTOCOL);
    }

    private void timeOut() {
        fail(new IOException(
                "the exchange timed out: no progress for " + node.limits().exchangeTimeout()));
        reset(ErrorCode.TIMEOUT);
    }

    /** Aborts the exchange because the handler failed. */
    private void cancel(Throwable cause) {
        fail(cause);
        reset(ErrorCode.CANCELLED);
    }

    private void reset(ErrorCode code) {
        if (stream != null) {
            ChannelOperations.reset(stream, code);
        }
    }

    private void touch() {
        if (timer != null) {
            timer.touch();
        }
    }

    private boolean finish() {
        if (ended) {
            return false;
        }
        ended = true;
        return true;
    }

    private static void guarded(Runnable callback) {
        try {
            callback.run();
        } catch (RuntimeException e) {
            log.error("Handler of an exchange failed", e);
        }
    }
}
