package dev.corrosion.dns.server;

import dev.corrosion.dns.message.Query;
import dev.corrosion.dns.message.QueryReader;
import dev.corrosion.dns.server.Responder.Limits;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers the queries of a TCP connection. */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the connection
final class TcpHandler extends SimpleChannelInboundHandler<ByteBuf> {

    private static final Logger log = LoggerFactory.getLogger(TcpHandler.class);

    private static final int BUFFER_BYTES = 1024;

    private final DnsServerOptions options;
    private final Responder responder;
    private final Forwarder forwarder;

    TcpHandler(DnsServerOptions options, Responder responder, Forwarder forwarder) {
        this.options = options;
        this.responder = responder;
        this.forwarder = forwarder;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf message) {
        Query query = QueryReader.read(message);
        if (query == null) {
            context.close();
            return;
        }
        InetSocketAddress client = (InetSocketAddress) context.channel().remoteAddress();
        Limits limits =
                new Limits(TcpFrames.MAX_BYTES, Integer.MAX_VALUE, false, options.forwardsFor(client.getAddress()));
        ByteBuf out = context.alloc().buffer(BUFFER_BYTES).writeZero(TcpFrames.LENGTH_BYTES);
        if (responder.respond(query, limits, out)) {
            context.write(out.setShort(0, out.readableBytes() - TcpFrames.LENGTH_BYTES));
        } else {
            out.release();
            forwarder.forward(query, message, true, response -> context.writeAndFlush(TcpFrames.withLength(response)));
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    /** Reads no queries from a client that does not read its responses. */
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(context.channel().isWritable());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("Closing the DNS connection {}", context.channel(), cause);
        context.close();
    }
}
