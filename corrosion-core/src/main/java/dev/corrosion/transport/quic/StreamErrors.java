package dev.corrosion.transport.quic;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/** Logs errors of a stream that is only written. The writer is notified by its futures. */
final class StreamErrors extends ChannelInboundHandlerAdapter {

    private static final NodeLog log = new NodeLog(StreamErrors.class);

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Errors.note(cause);
        log.debug("Error on stream {}: {}", context.channel(), cause.toString());
    }
}
