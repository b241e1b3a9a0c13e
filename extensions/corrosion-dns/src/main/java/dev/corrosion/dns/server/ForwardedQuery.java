package dev.corrosion.dns.server;

import dev.corrosion.dns.message.Query;
import dev.corrosion.internal.NettyLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A query to another server, with a socket of its own, until its response or a timeout. */
@SuppressWarnings("FutureReturnValueIgnored") // failures close the channel
final class ForwardedQuery extends SimpleChannelInboundHandler<Object> {

    /** Position of the answer's bit in the third byte. */
    private static final int RESPONSE = 0x80;

    private final int id;
    private final Query query;
    private final ByteBuf message;
    private final Consumer<@Nullable ByteBuf> result;
    private @Nullable Future<?> timeout;
    private boolean ended;

    /**
     * @param id ID of the forwarded query
     * @param query the client's query
     * @param message what is sent
     * @param result called once on the event loop, with the response to the client, or null if there is none
     */
    ForwardedQuery(int id, Query query, ByteBuf message, Consumer<@Nullable ByteBuf> result) {
        this.id = id;
        this.query = query;
        this.message = message;
        this.result = result;
    }

    void start(EventLoopGroup eventLoop, InetSocketAddress server, boolean byTcp, Duration maxTime) {
        Bootstrap bootstrap = new Bootstrap().group(eventLoop).option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR);
        if (byTcp) {
            bootstrap.channel(NioSocketChannel.class).handler(new ChannelInitializer<Channel>() {
                @Override
                protected void initChannel(Channel channel) {
                    channel.pipeline().addLast(TcpFrames.decoder(), ForwardedQuery.this);
                }
            });
        } else {
            bootstrap
                    .channel(NioDatagramChannel.class)
                    .option(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(TcpFrames.MAX_BYTES))
                    .handler(this);
        }
        ChannelFuture connecting = bootstrap.connect(server);
        Channel channel = connecting.channel();
        timeout = eventLoop.schedule(() -> channel.close(), maxTime.toMillis(), TimeUnit.MILLISECONDS);
        connecting.addListener(done -> {
            if (done.isSuccess()) {
                channel.closeFuture().addListener(closed -> end(null));
            } else {
                eventLoop.execute(() -> end(null)); // not on the event loop if there are too many open files
            }
        });
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.writeAndFlush(message);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, Object received) {
        ByteBuf response = received instanceof ByteBufHolder packet ? packet.content() : (ByteBuf) received;
        if (answers(response)) {
            end(Unpooled.copiedBuffer(response).setShort(0, query.id()));
            context.close();
        }
    }

    /** Returns whether a message is the response, not one that somebody else sent. */
    private boolean answers(ByteBuf response) {
        int questionEnd = Query.HEADER_BYTES + query.question().length;
        return response.readableBytes() >= questionEnd
                && response.getUnsignedShort(response.readerIndex()) == id
                && (response.getByte(response.readerIndex() + 2) & RESPONSE) != 0
                && Arrays.equals(
                        query.question(),
                        ByteBufUtil.getBytes(
                                response, response.readerIndex() + Query.HEADER_BYTES, query.question().length));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        context.close(); // such as an unreachable port
    }

    private void end(@Nullable ByteBuf response) {
        if (!ended) {
            ended = true;
            if (timeout != null) {
                timeout.cancel(false);
            }
            result.accept(response);
        }
    }
}
