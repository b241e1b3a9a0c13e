package dev.corrosion.transport.quic;

import dev.corrosion.internal.Errors;
import dev.corrosion.internal.NodeLog;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;

/** Passes events of a QUIC connection to its link. */
final class LinkEvents extends ChannelInboundHandlerAdapter {

    private static final NodeLog log = new NodeLog(LinkEvents.class);

    private final QuicLink link;

    LinkEvents(QuicLink link) {
        this.link = link;
    }

    QuicLink link() {
        return link;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        link.onActive();
        context.fireChannelActive();
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof ByteBuf datagram) {
            try {
                link.onDatagram(datagram);
            } finally {
                datagram.release();
            }
        } else {
            // A new stream, which is initialized by the last handler of the pipeline.
            context.fireChannelRead(message);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            link.onHandshakeFailed(handshake.cause());
        } else if (event instanceof QuicConnectionCloseEvent close) {
            link.onPeerClosed(close.isApplicationClose(), close.error(), reason(close));
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Errors.note(cause);
        log.debug("Error on the link to {}: {}", link.remote(), cause.toString());
    }

    private static byte[] reason(QuicConnectionCloseEvent close) {
        try {
            return close.reason();
        } catch (NullPointerException e) {
            // Netty 4.2.17 fails if the peer has not given a reason.
            return new byte[0];
        }
    }
}
