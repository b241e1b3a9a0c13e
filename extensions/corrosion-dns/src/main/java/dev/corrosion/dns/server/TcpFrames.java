package dev.corrosion.dns.server;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;

/** Messages on TCP connections, where each follows its length. */
final class TcpFrames {

    static final int LENGTH_BYTES = 2;
    static final int MAX_BYTES = 65_535;

    private TcpFrames() {}

    /** Returns a handler that splits the received bytes into messages. */
    static ChannelHandler decoder() {
        return new LengthFieldBasedFrameDecoder(MAX_BYTES + LENGTH_BYTES, 0, LENGTH_BYTES, 0, LENGTH_BYTES);
    }

    static ByteBuf withLength(ByteBuf message) {
        return Unpooled.wrappedBuffer(Unpooled.copyShort(message.readableBytes()), message);
    }
}
