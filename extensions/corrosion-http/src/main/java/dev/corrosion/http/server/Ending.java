package dev.corrosion.http.server;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.DefaultHttp2ResetFrame;
import io.netty.handler.codec.http2.Http2Error;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** How the end of a response body without a length is signalled, and how such a response is aborted. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
public enum Ending {

    /** End of an HTTP/2 stream. */
    STREAM {
        @Override
        public void breakOff(Channel channel) {
            // hyper takes CANCEL and NO_ERROR for a regular end. REFUSED_STREAM would mean that the request was not
            // processed.
            reset(channel, Http2Error.INTERNAL_ERROR);
        }
    },

    /** Last chunk of HTTP/1.1. */
    LAST_CHUNK {
        @Override
        public void breakOff(Channel channel) {
            ChannelHandlerContext codec = channel.pipeline().context(HttpServerCodec.class);
            if (codec == null) {
                channel.close();
                return;
            }
            // Python's readline() takes a closed connection for a regular end between two chunks, but not within a
            // chunk.
            codec.writeAndFlush(Unpooled.copiedBuffer("1\r\n", StandardCharsets.US_ASCII))
                    .addListener(ChannelFutureListener.CLOSE);
            channel.eventLoop().schedule(() -> channel.close(), PATIENCE_MILLIS, TimeUnit.MILLISECONDS);
        }
    },

    /** End of the connection, for HTTP/1.0. Only a TCP reset shows that the body is incomplete. */
    CONNECTION {
        @Override
        public void breakOff(Channel channel) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.close();
        }
    };

    /** Maximum time for the client to receive what was written before. */
    private static final long PATIENCE_MILLIS = 1000;

    /**
     * Aborts a response whose headers have been written, so that clients notice that it is incomplete. Called on the event loop.
     */
    public abstract void breakOff(Channel channel);

    /** Ends an HTTP/2 stream whose response is complete, without waiting for the rest of the request (RFC 9113, section 8.1). */
    static void stopUpload(Channel channel) {
        reset(channel, Http2Error.NO_ERROR);
    }

    private static void reset(Channel channel, Http2Error error) {
        channel.writeAndFlush(new DefaultHttp2ResetFrame(error)).addListener(ChannelFutureListener.CLOSE);
    }
}
