package dev.corrosion.http.server;

import dev.corrosion.client.protocol.SessionCodec;
import dev.corrosion.http.ClientSession;
import dev.corrosion.internal.DatabaseNames;
import dev.corrosion.internal.access.TokenFile;
import dev.corrosion.memory.HeapFullException;
import dev.corrosion.memory.HeapMeter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.LineBasedFrameDecoder;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes the lines of an upgraded connection to the session of its client. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class SessionHandler extends SimpleChannelInboundHandler<ByteBuf> implements ClientSession.Output {

    /** Clients send something every 5 s. */
    private static final int SILENCE_SECONDS = 20;

    /** Bytes at the start of a call that contain its id. */
    private static final int HEAD = 128;

    private static final int CHUNK = 8192;

    /** Heap for the objects of a decoded value, however short it is. */
    private static final int VALUE_BYTES = 80;

    /** Bytes that wait for a slow client before its operations pause, and until they continue. */
    private static final WriteBufferWaterMark WAITING = new WriteBufferWaterMark(32 << 10, 128 << 10);

    private static final String SWITCHING =
            "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: " + SessionCodec.PROTOCOL + "\r\n";

    /** Path of a session with the global database or a named one. */
    private static final Pattern SESSION =
            Pattern.compile(SessionCodec.PATH + "|" + DatabaseNames.path("[a-z0-9_-]+", SessionCodec.PATH));

    private static final Logger log = LoggerFactory.getLogger(SessionHandler.class);

    private final Connections connections;
    private final Channel channel;

    /** Kept, so that many small calls add up. */
    private final HeapMeter meter = new HeapMeter();

    private @Nullable ClientSession session;

    private SessionHandler(Connections connections, Channel channel) {
        this.connections = connections;
        this.channel = channel;
    }

    /** Begins a session on the connection of a request, whose handlers it replaces. */
    static void begin(
            Connections connections,
            ChannelHandlerContext context,
            Function<ClientSession.Output, ClientSession> opener) {
        Channel channel = context.channel();
        SessionHandler handler = new SessionHandler(connections, channel);
        handler.session = opener.apply(handler);
        ChannelPipeline pipeline = channel.pipeline();
        pipeline.remove(context.handler());
        pipeline.remove(FlowControlHandler.class);
        pipeline.remove(HttpServerCodec.class);
        pipeline.addLast(
                new ReadTimeoutHandler(SILENCE_SECONDS),
                new FlushConsolidationHandler(FlushConsolidationHandler.DEFAULT_EXPLICIT_FLUSH_AFTER_FLUSHES, true),
                new LineBasedFrameDecoder(SessionCodec.MAX_CLIENT_BYTES),
                handler);
        TokenFile token = Connections.token(channel);
        String hint = token == null ? "" : TokenFile.HEADER + ": " + token.header() + "\r\n";
        handler.send((SWITCHING + hint + "\r\n").getBytes(StandardCharsets.US_ASCII));
        connections.opened(handler);
        channel.config().setWriteBufferWaterMark(WAITING).setAutoRead(true);
    }

    /** Returns whether a request asks for a session. */
    static boolean isRequested(HttpRequest request) {
        return SessionCodec.PROTOCOL.equalsIgnoreCase(request.headers().get(HttpHeaderNames.UPGRADE))
                && SESSION.matcher(request.uri()).matches();
    }

    /** Asks the client to disconnect when its transactions are complete. */
    void stop() {
        session().stop();
    }

    private ClientSession session() {
        return Objects.requireNonNull(session);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf line) {
        try (meter) {
            if (line.readableBytes() > HEAD) { // pings and demands are never refused
                meter.reserve(heapFor(line));
            }
            session().receive(ByteBufUtil.getBytes(line));
        } catch (HeapFullException e) {
            session().refuse(ByteBufUtil.getBytes(line, line.readerIndex(), Math.min(HEAD, line.readableBytes())), e);
        }
    }

    /** Estimates the heap for decoding a message. */
    static long heapFor(ByteBuf line) {
        long values = 0;
        boolean quoted = false;
        boolean escaped = false;
        // Each access to a ByteBuf is checked. Reading a large call byte by byte would hold up the event loop.
        byte[] chunk = new byte[Math.min(CHUNK, line.readableBytes())];
        for (int from = line.readerIndex(); from < line.writerIndex(); from += chunk.length) {
            int length = Math.min(chunk.length, line.writerIndex() - from);
            line.getBytes(from, chunk, 0, length);
            for (int i = 0; i < length; i++) {
                byte next = chunk[i];
                quoted ^= next == '"' && !escaped;
                escaped = next == '\\' && !escaped;
                values += next == ',' && !quoted ? 1 : 0;
            }
        }
        return (long) RequestBody.DECODING * line.readableBytes() + values * VALUE_BYTES;
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (channel.isWritable()) {
            session().writable();
        }
        context.fireChannelWritabilityChanged();
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        connections.closed(this);
        session().closed(connections.isDraining());
        context.fireChannelInactive();
    }

    /** Called if the client sends an invalid message, is silent for too long, or disconnects. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.debug("Closing session {}: {}", channel, cause.toString());
        context.close();
    }

    @Override
    public void send(byte[] line) {
        channel.writeAndFlush(Unpooled.wrappedBuffer(line)).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    }

    @Override
    public boolean isWritable() {
        return channel.isWritable();
    }

    @Override
    public void close() {
        channel.close();
    }
}
