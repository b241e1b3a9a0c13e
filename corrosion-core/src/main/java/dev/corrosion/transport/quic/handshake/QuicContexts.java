package dev.corrosion.transport.quic.handshake;

import dev.corrosion.internal.NettyLoops;
import dev.corrosion.transport.identity.ClusterTrustManager;
import dev.corrosion.transport.identity.NodeIdentity;
import dev.corrosion.transport.identity.Revocations;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.QuicTokenHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.util.AttributeKey;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** TLS and QUIC parameters of both directions, including the current identity and revocations. Thread-safe. */
public final class QuicContexts {

    /** Application protocol (ALPN) that both sides must use. */
    public static final String PROTOCOL = "corrosion/1";

    /**
     * Packet size that every network path supports (RFC 9000 section 14). Netty's codec does not discover larger ones.
     */
    private static final int UDP_PAYLOAD_BYTES = 1200;

    /** Maximum number of queued datagrams in each direction. Further ones are lost. */
    private static final int DATAGRAM_QUEUE = 1024;

    /**
     * Initial flow control windows. On fast links quiche increases them to at most 16 MiB for a stream and 24 MiB for a
     * connection. The window of the connection is larger, so that a stream that is not read does not block the others.
     */
    private static final int CONNECTION_WINDOW = 8 << 20;

    private static final int FRAME_STREAM_WINDOW = 1 << 20;

    /** Lets a fetch fill a link of 100 Mbit/s with a round trip of 150 ms. */
    private static final int EXCHANGE_WINDOW = 2 << 20;

    /** Each side sends its frames on one stream. */
    private static final int FRAME_STREAMS = 1;

    private static final AttributeKey<Integer> GENERATION = AttributeKey.valueOf(QuicContexts.class, "generation");

    private final Duration idleTimeout;
    private final int exchangeStreams;
    private final Clock clock;
    private volatile Generation current;
    private volatile Revocations revocations;

    /**
     * Identity and TLS contexts of new connections. Immutable; a new identity creates a new generation with its own
     * session tickets.
     */
    private record Generation(int number, NodeIdentity identity, QuicSslContext server, QuicSslContext client) {}

    public QuicContexts(
            NodeIdentity identity, Revocations revocations, Duration idleTimeout, int exchangeStreams, Clock clock) {
        this.idleTimeout = idleTimeout;
        this.exchangeStreams = exchangeStreams;
        this.clock = clock;
        this.revocations = revocations;
        this.current = generation(0, identity);
    }

    private Generation generation(int number, NodeIdentity identity) {
        // Netty leaves host names to an extended trust manager. This one identifies peers by actor ID instead.
        var trust = new ReportingTrustManager(new ClusterTrustManager(identity, clock, this::revocations));
        var keys = new IdentityKeyManager(identity);
        QuicSslContext server = QuicSslContextBuilder.forServer(keys, null)
                .trustManager(trust)
                .clientAuth(ClientAuth.REQUIRE)
                .applicationProtocols(PROTOCOL)
                .build();
        QuicSslContext client = QuicSslContextBuilder.forClient()
                .keyManager(keys, null)
                .trustManager(trust)
                .applicationProtocols(PROTOCOL)
                .build();
        return new Generation(number, identity, server, client);
    }

    public NodeIdentity identity() {
        return current.identity();
    }

    /** Returns the number of the current identity, counted from 0. */
    public int generation() {
        return current.number();
    }

    /** Returns the number of the identity with which a connection was opened. */
    public static int generation(QuicChannel channel) {
        Integer number = channel.attr(GENERATION).get();
        return number == null ? 0 : number;
    }

    /** Replaces the identity for new connections. Blocks for some milliseconds. */
    public synchronized void renew(NodeIdentity identity) {
        current = generation(current.number() + 1, identity);
    }

    public Revocations revocations() {
        return revocations;
    }

    public void revoke(Revocations revoked) {
        revocations = revoked;
    }

    public ChannelHandler serverCodec(ChannelHandler connections, ChannelHandler streams, QuicTokenHandler tokens) {
        return configured(new QuicServerCodecBuilder())
                .sslEngineProvider(channel -> engine(channel, Generation::server))
                .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .streamOption(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .handler(connections)
                .streamHandler(streams)
                .tokenHandler(tokens)
                .build();
    }

    public ChannelHandler clientCodec() {
        return configured(new QuicClientCodecBuilder())
                .sslEngineProvider(channel -> engine(channel, Generation::client))
                .build();
    }

    private QuicSslEngine engine(QuicChannel channel, Function<Generation, QuicSslContext> side) {
        Generation used = current;
        channel.attr(GENERATION).set(used.number());
        return side.apply(used).newEngine(channel.alloc());
    }

    private <B extends QuicCodecBuilder<B>> B configured(B builder) {
        return builder.maxIdleTimeout(idleTimeout.toMillis(), TimeUnit.MILLISECONDS)
                .maxSendUdpPayloadSize(UDP_PAYLOAD_BYTES)
                .initialMaxData(CONNECTION_WINDOW)
                .initialMaxStreamDataUnidirectional(FRAME_STREAM_WINDOW)
                .initialMaxStreamDataBidirectionalLocal(EXCHANGE_WINDOW)
                .initialMaxStreamDataBidirectionalRemote(EXCHANGE_WINDOW)
                .initialMaxStreamsUnidirectional(FRAME_STREAMS)
                .initialMaxStreamsBidirectional(exchangeStreams)
                // If an address changes, links are opened again, since migrated connections can stall.
                .activeMigration(false)
                .datagram(DATAGRAM_QUEUE, DATAGRAM_QUEUE);
    }
}
