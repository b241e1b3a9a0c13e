package dev.corrosion.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Detects by the first bytes whether a client without TLS uses HTTP/2 (RFC 9113, section 3.3) or HTTP/1.1. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class PrefaceDetector extends ByteToMessageDecoder {

    private static final ByteBuf PREFACE = Http2CodecUtil.connectionPrefaceBuf().asReadOnly();

    private final Connections connections;
    private final Duration timeout;
    private @Nullable Future<?> deadline;

    /** @param timeout maximum time until the client has sent enough bytes */
    PrefaceDetector(Connections connections, Duration timeout) {
        this.connections = connections;
        this.timeout = timeout;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        deadline = context.executor().schedule(() -> context.close(), timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (deadline != null) {
            deadline.cancel(false);
        }
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
        int compared = Math.min(in.readableBytes(), PREFACE.readableBytes());
        boolean same = ByteBufUtil.equals(in, in.readerIndex(), PREFACE, PREFACE.readerIndex(), compared);
        if (same && compared < PREFACE.readableBytes()) {
            return; // more bytes are needed
        }
        if (same) {
            connections.http2(context.pipeline());
        } else {
            connections.http1(context.pipeline());
        }
        context.pipeline().remove(this); // passes the received bytes on to the following handlers
    }
}
