package dev.corrosion.dns.server;

import dev.corrosion.CorrosionException;
import dev.corrosion.dns.zone.Zone;
import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.Threads;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetSocketAddress;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Answers DNS queries by UDP and TCP on the same port. */
@SuppressWarnings("FutureReturnValueIgnored") // the threads end with the process at the latest
public final class DnsServer implements AutoCloseable {

    /** Attempts to find a port that is free for both TCP and UDP. */
    private static final int MAX_ATTEMPTS = 20;

    /** Space for queries that arrive at the same time. */
    private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

    private final EventLoopGroup eventLoop;
    private final Channel tcp;

    private DnsServer(EventLoopGroup eventLoop, Channel tcp) {
        this.eventLoop = eventLoop;
        this.tcp = tcp;
    }

    /**
     * Binds the port and starts the server. It answers SERVFAIL for the names of the zone while that is not available, and for names
     * that it lacks while it is not conclusive.
     *
     * @param zones returns the latest zone; called for each query
     * @param counts counts the responses
     * @throws CorrosionException if the address cannot be bound
     */
    public static DnsServer start(
            Supplier<Zone> zones,
            BooleanSupplier available,
            BooleanSupplier conclusive,
            DnsServerOptions options,
            ResponseCounts counts) {
        List<Integer> ports = Collections.nCopies(options.port() == 0 ? MAX_ATTEMPTS : 1, options.port());
        return Threads.onOwnThread("corrosion-bind", () -> bind(ports, zones, available, conclusive, options, counts));
    }

    /** Starts the server on the first of the ports that is free for both TCP and UDP. */
    static DnsServer bind(
            List<Integer> ports,
            Supplier<Zone> zones,
            BooleanSupplier available,
            BooleanSupplier conclusive,
            DnsServerOptions options,
            ResponseCounts counts) {
        EventLoopGroup eventLoop = new NettyLoops("corrosion-dns", 1, true);
        Responder responder = new Responder(zones, available, conclusive, new SplittableRandom(), counts);
        Forwarder forwarder = new Forwarder(eventLoop, options.forward(), options.forwardTimeout(), counts);
        ServerBootstrap tcp = new ServerBootstrap()
                .group(eventLoop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .option(ChannelOption.SO_REUSEADDR, true)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .handler(NettyLoops.socketErrors())
                .childHandler(new TcpConnections(options, responder, forwarder));
        Bootstrap udp = new Bootstrap()
                .group(eventLoop)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .handler(new UdpHandler(options, responder, forwarder));
        ChannelFuture last = null;
        for (int port : ports) {
            last = tcp.bind(new InetSocketAddress(options.address(), port)).awaitUninterruptibly();
            if (!last.isSuccess()) {
                continue;
            }
            Channel listener = last.channel();
            last = udp.bind(listener.localAddress()).awaitUninterruptibly();
            if (last.isSuccess()) {
                return new DnsServer(eventLoop, listener);
            }
            listener.close().awaitUninterruptibly();
        }
        eventLoop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
        Throwable cause = last == null ? null : last.cause();
        throw new CorrosionException(
                "cannot bind DNS to " + options.address().getHostAddress() + ":" + options.port() + " ("
                        + (cause == null ? "" : cause.getMessage())
                        + "): set corrosion.dns.host to an address of this machine and corrosion.dns.port to a free port."
                        + " Ports below 1024 need a privilege",
                cause);
    }

    /** Returns the address that the server is bound to. */
    public InetSocketAddress address() {
        return (InetSocketAddress) tcp.localAddress();
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        eventLoop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
