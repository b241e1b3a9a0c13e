package dev.corrosion.transport.quic.socket;

import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.NodeLog;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.Future;

/** Asynchronous operations on channels. */
public final class ChannelOperations {

    private static final NodeLog log = new NodeLog(ChannelOperations.class);

    private static final AttributeKey<Boolean> RESET = AttributeKey.valueOf(ChannelOperations.class, "reset");

    private ChannelOperations() {}

    public static void logFailure(String what, Future<?> operation) {
        operation.addListener(done -> {
            if (!done.isSuccess()) {
                log.debug("Error while {}: {}", what, String.valueOf(done.cause()));
            }
        });
    }

    /** Opens a stream. It would not inherit the allocator of its connection. */
    public static Future<QuicStreamChannel> openStream(
            QuicChannel channel, QuicStreamType type, ChannelHandler handler) {
        return channel.newStreamBootstrap()
                .type(type)
                .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .handler(handler)
                .create();
    }

    /** Aborts a stream in both directions. */
    public static void reset(QuicStreamChannel stream, ErrorCode code) {
        if (stream.isOpen()) {
            stream.attr(RESET).set(true);
            logFailure("resetting a stream", stream.shutdown(code.code()));
            logFailure("closing a stream", stream.close());
        }
    }

    public static boolean wasReset(QuicStreamChannel stream) {
        return stream.hasAttr(RESET);
    }
}
