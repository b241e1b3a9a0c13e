package dev.corrosion.transport.quic.frame;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.quic.socket.EventLoops;
import io.netty.buffer.ByteBuf;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads frames from a stream and passes them to a sink one after the other. Reads no further until the sink is ready
 * for the next frame, so that QUIC's flow control stops the sender.
 */
public final class FrameReader extends ChannelInboundHandlerAdapter {

    private static final QueuedLog log = new QueuedLog(FrameReader.class);

    /** A read stays in direct memory while the sink is busy, so it is smaller than Netty's default. */
    private static final RecvByteBufAllocator READS = new AdaptiveRecvByteBufAllocator(64, 2048, 16 << 10);

    private final FrameSink sink;
    private final FrameDecoder decoder;

    /** Received but not decoded yet. Bounded by a single read, since nothing is read while this is not empty. */
    private final ArrayDeque<ByteBuf> pending = new ArrayDeque<>();

    private boolean delivering;
    private boolean draining;
    private boolean inputEnded;
    private boolean finished;

    public FrameReader(FrameSink sink, int maxFrameBytes) {
        this(sink, maxFrameBytes, ByteBudget.unlimited());
    }

    /** @param budget budget for incomplete frames, shared with other streams */
    public FrameReader(FrameSink sink, int maxFrameBytes, ByteBudget budget) {
        this.sink = sink;
        this.decoder = new FrameDecoder(maxFrameBytes, budget);
    }

    /** Sets the maximum size, beginning with the next frame. */
    public void maxFrameBytes(int bytes) {
        decoder.maxFrameBytes(bytes);
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(false).setRecvByteBufAllocator(READS);
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.read();
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (finished || !(message instanceof ByteBuf bytes)) {
            ReferenceCountUtil.release(message);
            return;
        }
        pending.add(bytes);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        drain(context);
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownReadComplete) {
            inputEnded = true;
            drain(context);
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        abort(new EOFException("the link was closed"));
        context.fireChannelInactive();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Errors.note(cause);
        abort(cause);
    }

    private void drain(ChannelHandlerContext context) {
        if (draining) {
            return;
        }
        draining = true;
        try {
            while (!delivering && !finished && !pending.isEmpty()) {
                step(context, pending.element());
            }
        } finally {
            draining = false;
        }
        if (finished || !delivering) {
            if (inputEnded) {
                abort(new EOFException("the stream ended without its end marker"));
            } else {
                context.read();
            }
        }
    }

    private void step(ChannelHandlerContext context, ByteBuf input) {
        FrameDecoder.Item item = decoder.decode(input);
        if (!input.isReadable()) {
            pending.remove().release();
        }
        switch (item) {
            case NEED_MORE -> {}
            case FRAME -> deliver(context, decoder.frame());
            case END -> {
                finish();
                sink.onEnd();
            }
            case ABORT -> abort(new IOException("the peer aborted the stream"));
            case TOO_LARGE -> abort(new FrameTooLargeException(decoder.announced()));
            case OVER_BUDGET -> abort(new IOException("the incomplete frames of the peer take too much memory"));
        }
    }

    private void deliver(ChannelHandlerContext context, byte[] frame) {
        delivering = true;
        CompletionStage<?> ready;
        try {
            ready = sink.onFrame(frame);
        } catch (RuntimeException e) {
            ready = CompletableFuture.failedFuture(e);
        }
        ready.whenComplete((ignored, failure) -> {
            if (failure != null) {
                log.error("Failed to handle a frame, continuing with the next one", failure);
            }
            if (context.executor().inEventLoop() && draining) {
                delivering = false;
            } else { // a task of the node on this thread must not get the next frame while it completes the last
                EventLoops.submit(context.executor(), () -> delivered(context));
            }
        });
    }

    private void delivered(ChannelHandlerContext context) {
        delivering = false;
        drain(context);
    }

    private void abort(Throwable cause) {
        if (!finished) {
            finish();
            sink.onAborted(cause);
        }
    }

    private void finish() {
        finished = true;
        decoder.release();
        pending.forEach(ByteBuf::release);
        pending.clear();
    }
}
