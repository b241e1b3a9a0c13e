package dev.corrosion.http.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.ApplicationProtocolNegotiationHandler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the pipeline for the protocol negotiated by ALPN; for HTTP/1.1 if the client does not support ALPN. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class AlpnHandler extends ApplicationProtocolNegotiationHandler {

    private static final Logger log = LoggerFactory.getLogger(AlpnHandler.class);

    private final Connections connections;

    AlpnHandler(Connections connections) {
        super(ApplicationProtocolNames.HTTP_1_1);
        this.connections = connections;
    }

    @Override
    protected void configurePipeline(ChannelHandlerContext context, String protocol) {
        if (protocol.equals(ApplicationProtocolNames.HTTP_2)) {
            connections.http2(context.pipeline());
        } else {
            connections.http1(context.pipeline());
        }
    }

    /** Logged at debug level, since any client can cause it. */
    @Override
    protected void handshakeFailure(ChannelHandlerContext context, Throwable cause) {
        log.debug("TLS handshake failed on {}: {}", context.channel(), cause.toString());
        context.close();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("Closing connection {}: {}", context.channel(), cause.toString());
        context.close();
    }
}
