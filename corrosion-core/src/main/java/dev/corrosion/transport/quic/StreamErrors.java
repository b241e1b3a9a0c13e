package dev.corrosion.transport.quic;

import dev.corrosion.internal.Errors;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs errors of a stream that is only written. The writer is notified by its futures. */
final class StreamErrors extends ChannelInboundHandlerAdapter {

    private static final Logger log = LoggerFactory.getLogger(StreamErrors.class);

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Errors.note(cause);
        log.debug("Error on stream {}: {}", context.channel(), cause.toString());
    }
}
