package dev.corrosion.transport.quic.socket;

import dev.corrosion.CorrosionException;
import dev.corrosion.internal.NettyLoops;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The thread and the UDP sockets of a transport. Netty's codec is either a server or a client on a socket, so incoming
 * and outgoing links use different ones. If the transport listens on all addresses, it uses more sockets: see {@link
 * AddressSockets}.
 */
public final class Sockets implements AutoCloseable {

    public static final String THREAD_NAME = "corrosion-quic";

    /** Requested buffer size. The kernel may grant less. */
    private static final int SOCKET_BUFFER_BYTES = 2 << 20;

    /** Larger than any packet that nodes send. */
    private static final int PACKET_BYTES = 2048;

    private static final int PACKETS_PER_READ = 64;
    private static final long SHUTDOWN_TIMEOUT_MILLIS = 1_000;

    private final MultiThreadIoEventLoopGroup group;
    private volatile Channel server;
    private volatile Channel client;

    /** Null if the transport listens on a single address. */
    private final @Nullable AddressSockets addressSockets;

    private Sockets(
            MultiThreadIoEventLoopGroup group,
            Channel server,
            Channel client,
            @Nullable AddressSockets addressSockets) {
        this.group = group;
        this.server = server;
        this.client = client;
        this.addressSockets = addressSockets;
    }

    /**
     * Binds the sockets. Nothing is read yet.
     *
     * @param addresses addresses of this machine if the transport listens on all of them
     */
    public static Sockets bind(InetSocketAddress address, List<InetAddress> addresses) {
        var group = new NettyLoops(THREAD_NAME, 1, true);
        try {
            Channel server = bind(group, address);
            AddressSockets addressSockets = null;
            if (address.getAddress().isAnyLocalAddress()) {
                addressSockets = new AddressSockets(server, one -> socket(group)
                        .option(ChannelOption.SO_REUSEADDR, true)
                        .bind(one));
                addressSockets.open(addresses);
            }
            Channel client = bind(group, new InetSocketAddress(address.getAddress(), 0));
            return new Sockets(group, server, client, addressSockets);
        } catch (RuntimeException e) {
            stop(group);
            throw e;
        }
    }

    private static Channel bind(MultiThreadIoEventLoopGroup group, InetSocketAddress address) {
        ChannelFuture bound = socket(group).bind(address).awaitUninterruptibly();
        Throwable cause = bound.cause();
        if (cause != null) {
            throw new CorrosionException(
                    "cannot listen on UDP " + address.getAddress().getHostAddress() + ":" + address.getPort() + ": "
                            + cause.getMessage(),
                    cause);
        }
        return bound.channel();
    }

    private static Bootstrap socket(MultiThreadIoEventLoopGroup group) {
        return new Bootstrap()
                .group(group)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .option(ChannelOption.AUTO_READ, false)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .option(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(PACKET_BYTES).maxMessagesPerRead(PACKETS_PER_READ))
                .handler(NettyLoops.socketErrors());
    }

    public InetSocketAddress bound() {
        return (InetSocketAddress) server.localAddress();
    }

    public EventLoop loop() {
        return server.eventLoop();
    }

    /** Starts to receive on all sockets, and returns those from which links are opened. Event loop only. */
    public DialSockets start(
            Supplier<ChannelHandler> serverCodec, Supplier<ChannelHandler> clientCodec, Probes probes) {
        client.pipeline().addLast(probes);
        receive(client, clientCodec.get());
        receive(server, serverCodec.get());
        if (addressSockets != null) {
            addressSockets.start(socket -> receive(socket, serverCodec.get()));
        }
        InetSocketAddress anyPort = new InetSocketAddress(bound().getAddress(), 0);
        return new DialSockets(client, () -> socket(group).bind(anyPort), clientCodec);
    }

    static void receive(Channel socket, ChannelHandler codec) {
        socket.pipeline().addLast(new DelayedAcks(), codec);
        socket.config().setAutoRead(true);
    }

    /** Updates the addresses of this machine at which the transport listens. Event loop only. */
    public void update(List<InetAddress> addresses) {
        if (addressSockets != null) {
            addressSockets.update(addresses);
        }
    }

    /**
     * Replaces the sockets of a single address, which closes all links. Nothing changes if the address cannot be bound.
     *
     * @param replaced called on the event loop; must {@link #start} the new sockets
     */
    public CompletableFuture<Void> moveTo(InetAddress address, Runnable replaced) {
        InetSocketAddress wanted = new InetSocketAddress(address, bound().getPort());
        return CompletableFuture.supplyAsync(() -> bindPair(wanted))
                .thenAcceptAsync(
                        pair -> {
                            List<Channel> old = List.of(server, client);
                            server = pair.server();
                            client = pair.client();
                            replaced.run();
                            old.forEach(socket -> ChannelOperations.logFailure("closing a socket", socket.close()));
                        },
                        loop());
    }

    private record Pair(Channel server, Channel client) {}

    private Pair bindPair(InetSocketAddress address) {
        Channel listening = bind(group, address);
        try {
            return new Pair(listening, bind(group, new InetSocketAddress(address.getAddress(), 0)));
        } catch (RuntimeException e) {
            ChannelOperations.logFailure("closing a socket", listening.close());
            throw e;
        }
    }

    /** Closes the sockets and stops the thread. Waits for its end unless called on it. */
    @Override
    public void close() {
        ChannelOperations.logFailure("closing a socket", server.close());
        ChannelOperations.logFailure("closing a socket", client.close());
        if (addressSockets != null) {
            EventLoops.run(loop(), addressSockets::close);
        }
        stop(group);
    }

    private static void stop(MultiThreadIoEventLoopGroup group) {
        var stopped = group.shutdownGracefully(0, SHUTDOWN_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
        boolean onThisThread = false;
        for (var executor : group) {
            onThisThread |= executor.inEventLoop();
        }
        if (!onThisThread) {
            stopped.awaitUninterruptibly(2 * SHUTDOWN_TIMEOUT_MILLIS);
        }
    }
}
