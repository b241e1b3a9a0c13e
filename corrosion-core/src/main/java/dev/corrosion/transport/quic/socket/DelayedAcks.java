package dev.corrosion.transport.quic.socket;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Lets QUIC's acknowledgement of a request travel in the packet of the reply. The codec acknowledges when a read is complete, which is
 * before the event loop has run the tasks that produce the reply. This handler passes that event on after those tasks, without a timer.
 */
final class DelayedAcks extends ChannelInboundHandlerAdapter {

    /** A reply takes up to three tasks: the node handles the request, the transport queues the reply, and the stream writes it. */
    private static final int TURNS = 3;

    private boolean waiting;

    @Override
    public void channelReadComplete(ChannelHandlerContext socket) {
        if (!waiting) {
            waiting = true;
            completeAfter(socket, TURNS);
        }
    }

    private void completeAfter(ChannelHandlerContext socket, int turns) {
        if (turns == 0 || !EventLoops.submit(socket.channel().eventLoop(), () -> completeAfter(socket, turns - 1))) {
            waiting = false;
            socket.fireChannelReadComplete();
        }
    }
}
