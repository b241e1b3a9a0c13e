package dev.corrosion.http.server;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.CoalescingBufferQueue;
import java.nio.channels.ClosedChannelException;

/**
 * Passes a large buffer to the socket one slice at a time. Netty would copy all of it to direct memory, which buildpacks limit to
 * 10 MB. The bytes that wait here count for the writability of the channel.
 */
@SuppressWarnings("FutureReturnValueIgnored") // the promises have listeners
final class SlicedWrites extends ChannelOutboundHandlerAdapter {

    static final int SLICE_BYTES = 64 << 10;

    private final CoalescingBufferQueue waiting;
    private boolean writing;

    SlicedWrites(Channel channel) {
        this.waiting = new CoalescingBufferQueue(channel, 1, true);
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (message instanceof ByteBuf bytes && (!waiting.isEmpty() || bytes.readableBytes() > SLICE_BYTES)) {
            waiting.add(bytes, promise);
        } else {
            context.write(message, promise);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        if (!writing && !waiting.isEmpty()) {
            writing = true;
            ChannelPromise written = context.newPromise();
            context.write(waiting.remove(SLICE_BYTES, written), written).addListener(done -> {
                writing = false;
                if (!done.isSuccess()) {
                    waiting.releaseAndFailAll(context, done.cause());
                } else if (!waiting.isEmpty()) {
                    flush(context);
                }
            });
        }
        context.flush();
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        if (!waiting.isEmpty()) {
            waiting.releaseAndFailAll(context, new ClosedChannelException());
        }
    }
}
