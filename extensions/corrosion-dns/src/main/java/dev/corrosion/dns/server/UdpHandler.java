package dev.corrosion.dns.server;

import dev.corrosion.dns.message.Query;
import dev.corrosion.dns.message.QueryReader;
import dev.corrosion.dns.server.Responder.Limits;
import dev.corrosion.internal.Errors;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Answers queries that arrive by UDP. */
@SuppressWarnings("FutureReturnValueIgnored") // packets may be lost
@ChannelHandler.Sharable // each attempt to bind a port has its own channel
final class UdpHandler extends SimpleChannelInboundHandler<DatagramPacket> {

    private static final Logger log = LoggerFactory.getLogger(UdpHandler.class);

    /** Maximum size of a response, which every common network transports in one piece. */
    private static final int MAX_BYTES = 1232;

    private final DnsServerOptions options;
    private final Responder responder;
    private final Forwarder forwarder;

    UdpHandler(DnsServerOptions options, Responder responder, Forwarder forwarder) {
        this.options = options;
        this.responder = responder;
        this.forwarder = forwarder;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, DatagramPacket packet) {
        Query query = QueryReader.read(packet.content());
        InetSocketAddress client = packet.sender();
        if (query == null || client.getPort() == 0 || !context.channel().isWritable()) {
            return;
        }
        int bytes = Math.min(query.edns().payloadBytes(), MAX_BYTES);
        Limits limits = new Limits(
                bytes,
                bytes == Query.Edns.MIN_PAYLOAD_BYTES ? options.udpAnswers() : Integer.MAX_VALUE,
                true,
                options.forwardsFor(client.getAddress()));
        ByteBuf out = context.alloc().directBuffer(bytes);
        if (responder.respond(query, limits, out)) {
            context.write(new DatagramPacket(out, client), context.voidPromise());
        } else {
            out.release();
            forwarder.forward(query, packet.content(), false, response -> send(context, client, response));
        }
    }

    private static void send(ChannelHandlerContext context, InetSocketAddress client, ByteBuf response) {
        context.writeAndFlush(new DatagramPacket(response, client), context.voidPromise());
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.flush();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, @Nullable Throwable cause) {
        Errors.note(cause);
        log.debug("A DNS packet could not be received or sent", cause);
    }
}
