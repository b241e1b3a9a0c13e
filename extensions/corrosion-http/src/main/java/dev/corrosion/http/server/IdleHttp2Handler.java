package dev.corrosion.http.server;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.DefaultHttp2PingFrame;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.util.ReferenceCountUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes idle HTTP/2 connections. A connection without streams is closed after the idle timeout. With open streams, a PING is sent,
 * and the connection is closed if the client does not answer within another idle timeout.
 */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class IdleHttp2Handler extends ChannelDuplexHandler {

    private static final Logger log = LoggerFactory.getLogger(IdleHttp2Handler.class);

    /** Payload of the PING; arbitrary. */
    private static final long PING = 1;

    private final Http2FrameCodec codec;

    IdleHttp2Handler(Http2FrameCodec codec) {
        this.codec = codec;
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) throws Exception {
        if (event instanceof IdleStateEvent idle) {
            boolean unanswered = !idle.isFirst(); // nothing was received since the last event
            if (unanswered || codec.connection().numActiveStreams() == 0) {
                context.close();
            } else {
                context.writeAndFlush(new DefaultHttp2PingFrame(PING));
            }
        } else {
            super.userEventTriggered(context, event);
        }
    }

    /** Releases connection-level frames, such as SETTINGS, which the codec has already processed. */
    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        ReferenceCountUtil.release(frame);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("Closing connection {}: {}", context.channel(), cause.toString());
        context.close();
    }
}
