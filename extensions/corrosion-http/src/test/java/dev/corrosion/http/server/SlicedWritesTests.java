package dev.corrosion.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SlicedWritesTests {

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Queue<ChannelPromise> unaccepted = new ArrayDeque<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
    private final byte[] bytes = new byte[3 * SlicedWrites.SLICE_BYTES + 10];

    @BeforeEach
    void connectToSlowSocket() {
        new Random(1).nextBytes(bytes);
        ChannelOutboundHandlerAdapter socket = new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                sent.writeBytes(ByteBufUtil.getBytes((ByteBuf) message));
                ((ByteBuf) message).release();
                unaccepted.add(promise);
            }
        };
        channel.pipeline().addLast(socket, new SlicedWrites(channel));
    }

    @Test
    void nextSliceWaitsForTheSocketAndLaterWritesKeepTheirOrder() {
        int split = bytes.length - 5;
        ChannelFuture large = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, 0, split));
        ChannelFuture small = channel.writeAndFlush(Unpooled.wrappedBuffer(bytes, split, 5));
        ChannelFuture empty = channel.writeAndFlush(Unpooled.EMPTY_BUFFER);
        assertThat(channel.isWritable()).isFalse();

        for (int slice = 1; slice <= 3; slice++) {
            assertThat(sent.size()).isEqualTo(slice * SlicedWrites.SLICE_BYTES);
            unaccepted.remove().setSuccess();
        }
        assertThat(large.isDone()).isFalse();
        unaccepted.remove().setSuccess();

        assertThat(sent.toByteArray()).isEqualTo(bytes);
        assertThat(large.isSuccess() && small.isSuccess() && empty.isSuccess()).isTrue();
        assertThat(channel.isWritable()).isTrue();
    }

    @Test
    void failureOfASliceFailsAndReleasesWhatWaits() {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        ChannelFuture written = channel.writeAndFlush(buffer);

        unaccepted.remove().setFailure(new IOException("reset"));

        assertThat(written.cause()).hasMessage("reset");
        assertThat(buffer.refCnt()).isZero();
    }

    @Test
    void closeFailsAndReleasesWhatWasNotFlushed() {
        ByteBuf buffer = Unpooled.wrappedBuffer(bytes);
        ChannelFuture written = channel.write(buffer);

        channel.close().syncUninterruptibly();

        assertThat(written.cause()).isInstanceOf(IOException.class);
        assertThat(buffer.refCnt()).isZero();
    }
}
