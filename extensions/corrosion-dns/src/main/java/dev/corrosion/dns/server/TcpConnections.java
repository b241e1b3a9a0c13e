package dev.corrosion.dns.server;

import io.netty.channel.ChannelInitializer;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.IdleStateHandler;
import java.util.concurrent.TimeUnit;

/** Prepares TCP connections and limits their number. */
@SuppressWarnings("FutureReturnValueIgnored") // nothing follows the end of a connection
final class TcpConnections extends ChannelInitializer<SocketChannel> {

    private final DnsServerOptions options;
    private final Responder responder;
    private final Forwarder forwarder;
    private int open;

    TcpConnections(DnsServerOptions options, Responder responder, Forwarder forwarder) {
        this.options = options;
        this.responder = responder;
        this.forwarder = forwarder;
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        if (open >= options.maxConnections()) {
            channel.close();
            return;
        }
        open++;
        channel.closeFuture().addListener(closed -> open--);
        channel.pipeline()
                .addLast(
                        TcpFrames.decoder(),
                        // Behind the decoder, so that incomplete queries do not count.
                        new IdleStateHandler(options.idleTimeout().toMillis(), 0, 0, TimeUnit.MILLISECONDS),
                        new TcpHandler(options, responder, forwarder));
    }
}
