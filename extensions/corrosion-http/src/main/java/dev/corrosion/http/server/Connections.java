package dev.corrosion.http.server;

import dev.corrosion.http.HttpApi;
import dev.corrosion.http.LocalConnection;
import dev.corrosion.internal.access.LocalUsers;
import dev.corrosion.internal.access.TokenFile;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http2.Http2FrameCodec;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2MultiplexHandler;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2StreamFrameToHttpObjectCodec;
import io.netty.handler.flow.FlowControlHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Configures the pipelines of new connections, and keeps track of open connections and active requests. */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
final class Connections extends ChannelInitializer<SocketChannel> {

    private static final Logger log = LoggerFactory.getLogger(Connections.class);

    /** Maximum number of streams of an HTTP/2 connection. Clients usually open all their subscriptions on one connection. */
    static final long MAX_STREAMS = 2048;

    /**
     * Maximum number of unfinished request bodies of an HTTP/2 connection; further requests are rejected with status 503. Each of them
     * counts as an active request, so without the limit a single connection could block all others.
     */
    static final int MAX_UPLOADS = 32;

    /**
     * Maximum number of stream resets per time window, both by the client (CVE-2023-44487) and caused by it (CVE-2025-8671). The
     * connection is closed if there are more. The limit allows for clients that cancel all their subscriptions at once.
     */
    static final int MAX_RESETS = 200;

    private static final int RESETS_WINDOW_SECONDS = 30;

    /** Maximum number of queued acknowledgements, for clients that send PING or SETTINGS frames and do not read (CVE-2019-9512). */
    private static final int MAX_QUEUED_CONTROL_FRAMES = 1000;

    /** Maximum number of consecutive empty DATA frames (CVE-2019-9518). */
    private static final int MAX_EMPTY_DATA_FRAMES = 2;

    /** Initial flow control window of a stream in bytes. */
    private static final int WINDOW = 1 << 20;

    /** Maximum time to wait for open streams when a connection is closed. */
    private static final long CLOSING_MILLIS = 1000;

    private static final AttributeKey<LocalConnection> LOCAL = AttributeKey.valueOf(Connections.class, "local");

    private final HttpApi api;
    private final HttpServerOptions options;
    private final ChannelGroup open = new DefaultChannelGroup(ImmediateEventExecutor.INSTANCE);
    private final Set<ExchangeHandler> exchanges = ConcurrentHashMap.newKeySet();
    private final Set<SessionHandler> sessions = ConcurrentHashMap.newKeySet();
    private volatile boolean draining;
    private volatile @Nullable LocalUsers users;

    Connections(HttpApi api, HttpServerOptions options) {
        this.api = api;
        this.options = options;
    }

    /** Lets the user of a client decide its rights. Call it before the first connection. */
    void admit(LocalUsers local) {
        users = local;
    }

    /** Returns the connection of a channel or of one of its HTTP/2 streams; null if clients need a token or a certificate. */
    static @Nullable LocalConnection local(Channel channel) {
        return (channel instanceof SocketChannel ? channel : channel.parent())
                .attr(LOCAL)
                .get();
    }

    /** Returns the token that would give the client of a channel all rights; null if the port has none. */
    static @Nullable TokenFile token(Channel channel) {
        LocalConnection local = local(channel);
        return local == null ? null : local.token();
    }

    @Override
    protected void initChannel(SocketChannel channel) {
        if (open.size() >= options.maxConnections()) {
            log.debug("Closing connection {}: limit of {} connections reached", channel, options.maxConnections());
            channel.close();
            return;
        }
        open.add(channel);
        LocalUsers local = users;
        if (local != null) {
            channel.attr(LOCAL).set(new LocalConnection(local, channel.remoteAddress(), channel.localAddress()));
        }
        Supplier<SslContext> tls = options.tls();
        if (tls == null) {
            channel.pipeline().addLast(new SlicedWrites(channel), new PrefaceDetector(this, options.requestTimeout()));
        } else {
            channel.pipeline()
                    .addLast(tls.get().newHandler(channel.alloc()), new SlicedWrites(channel), new AlpnHandler(this));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        log.warn("Failed to configure a connection of the HTTP API, which will be closed", cause);
        context.close();
    }

    void http1(ChannelPipeline pipeline) {
        pipeline.channel().config().setAutoRead(false);
        pipeline.addLast(
                new HttpServerCodec(new HttpDecoderConfig()
                        .setMaxInitialLineLength(options.maxHeaderBytes())
                        .setMaxHeaderSize(options.maxHeaderBytes())),
                new FlowControlHandler(),
                new ExchangeHandler(this, null));
    }

    void http2(ChannelPipeline pipeline) {
        Semaphore uploads = new Semaphore(MAX_UPLOADS);
        // Small CONTINUATION frames are limited to 16 by default, in the versions of Netty that can limit them.
        Http2FrameCodec codec = Http2FrameCodecBuilder.forServer()
                .initialSettings(new Http2Settings()
                        .maxConcurrentStreams(MAX_STREAMS)
                        .initialWindowSize(WINDOW)
                        .maxHeaderListSize(options.maxHeaderBytes()))
                .decoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESETS_WINDOW_SECONDS)
                .encoderEnforceMaxRstFramesPerWindow(MAX_RESETS, RESETS_WINDOW_SECONDS)
                .encoderEnforceMaxQueuedControlFrames(MAX_QUEUED_CONTROL_FRAMES)
                .decoderEnforceMaxConsecutiveEmptyDataFrames(MAX_EMPTY_DATA_FRAMES)
                .gracefulShutdownTimeoutMillis(CLOSING_MILLIS)
                .build();
        pipeline.addLast(
                new IdleStateHandler(options.idleTimeout().toMillis(), 0, 0, TimeUnit.MILLISECONDS),
                codec,
                new Http2MultiplexHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel stream) {
                        stream.config().setAutoRead(false);
                        stream.pipeline()
                                .addLast(
                                        new Http2StreamFrameToHttpObjectCodec(true),
                                        new FlowControlHandler(),
                                        new ExchangeHandler(Connections.this, uploads));
                    }
                }),
                new IdleHttp2Handler(codec));
    }

    HttpApi api() {
        return api;
    }

    HttpServerOptions options() {
        return options;
    }

    int size() {
        return open.size();
    }

    /** Whether the server is shutting down, so that no endless responses may start. */
    boolean isDraining() {
        return draining;
    }

    /** Called when a request has been received. */
    void begun(ExchangeHandler exchange) {
        exchanges.add(exchange);
    }

    void ended(ExchangeHandler exchange) {
        exchanges.remove(exchange);
    }

    /** Called when the session of a client begins. */
    void opened(SessionHandler session) {
        sessions.add(session);
        if (draining) {
            session.stop();
        }
    }

    void closed(SessionHandler session) {
        sessions.remove(session);
    }

    /** Aborts endless responses, waits for other requests and closes all connections. */
    void drain(long nanos) {
        draining = true;
        sessions.forEach(SessionHandler::stop);
        exchanges.forEach(exchange -> exchange.breakOff(true));
        awaitExchanges(nanos);
        exchanges.forEach(exchange -> exchange.breakOff(false));
        awaitExchanges(TimeUnit.MILLISECONDS.toNanos(CLOSING_MILLIS));
        open.close().awaitUninterruptibly(CLOSING_MILLIS);
    }

    private void awaitExchanges(long nanos) {
        long deadline = System.nanoTime() + nanos;
        try {
            while (!(exchanges.isEmpty() && sessions.isEmpty()) && System.nanoTime() < deadline) {
                TimeUnit.MILLISECONDS.sleep(10);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
