package dev.corrosion.http.server;

import dev.corrosion.CorrosionException;
import dev.corrosion.http.HttpApi;
import dev.corrosion.internal.NettyLoops;
import dev.corrosion.internal.Threads;
import dev.corrosion.internal.access.LocalUsers;
import dev.corrosion.internal.access.SocketOwners;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.concurrent.TimeUnit;

/**
 * Serves an {@link HttpApi} on a TCP port, by HTTP/1.1 and HTTP/2. Without TLS, HTTP/2 clients are detected by their connection
 * preface (prior knowledge); with TLS, the protocol is negotiated by ALPN.
 */
@SuppressWarnings("FutureReturnValueIgnored") // handlers are notified when the channel closes
public final class HttpServer implements AutoCloseable {

    /** Maximum number of event loop threads. They only encode and transfer data; blocking tasks run in the API's thread pool. */
    private static final int MAX_THREADS = 4;

    /** Maximum number of connections waiting to be accepted. */
    private static final int BACKLOG = 256;

    /** Maximum time to wait for active requests on shutdown. */
    private static final long DRAIN_SECONDS = 5;

    private final EventLoopGroup threads;
    private final Channel listener;
    private final Connections connections;

    private HttpServer(EventLoopGroup threads, Channel listener, Connections connections) {
        this.threads = threads;
        this.listener = listener;
        this.connections = connections;
    }

    /**
     * Binds the port and starts the server.
     *
     * @param api the API; it is not closed with the server
     * @throws CorrosionException if the address cannot be bound, or if it is not loopback and clients need neither a token nor a
     *     certificate
     */
    public static HttpServer start(HttpApi api, HttpServerOptions options) {
        return start(api, options, SocketOwners.SYSTEM);
    }

    /** Starts a server that asks {@code owners} for the users of local clients. */
    public static HttpServer start(HttpApi api, HttpServerOptions options, SocketOwners owners) {
        return Threads.onOwnThread("corrosion-bind", () -> bind(api, options, owners));
    }

    private static HttpServer bind(HttpApi api, HttpServerOptions options, SocketOwners owners) {
        InetAddress address = resolve(options.host());
        boolean byUser = !api.requiresToken() && !options.requiresCertificate();
        if (byUser && !address.isLoopbackAddress()) {
            throw new CorrosionException(
                    "the HTTP API on " + options.host() + " would accept unauthenticated clients from other machines"
                            + ": set corrosion.http.tokens, or corrosion.http.ssl.bundle with"
                            + " corrosion.http.ssl.client-auth=need, or corrosion.http.host=127.0.0.1 to accept local clients only");
        }
        EventLoopGroup threads = new NettyLoops(
                "corrosion-http-io", Math.min(MAX_THREADS, Runtime.getRuntime().availableProcessors()), false);
        Connections connections = new Connections(api, options);
        ChannelFuture bound = new ServerBootstrap()
                .group(threads)
                .channel(NioServerSocketChannel.class)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, false) // until it is known whom to admit
                .childOption(ChannelOption.ALLOCATOR, NettyLoops.ALLOCATOR)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .handler(NettyLoops.socketErrors())
                .childHandler(connections)
                .bind(new InetSocketAddress(address, options.port()))
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            threads.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            throw new CorrosionException(
                    "cannot bind the HTTP API to " + options.host() + ":" + options.port() + " ("
                            + bound.cause().getMessage() + "): set corrosion.http.port to a free port, or to 0 for any",
                    bound.cause());
        }
        HttpServer server = new HttpServer(threads, bound.channel(), connections);
        try {
            if (byUser) {
                connections.admit(LocalUsers.ofHttp(owners, api.node(), server.address()));
            }
        } catch (RuntimeException e) {
            server.close();
            throw e;
        }
        bound.channel().config().setAutoRead(true);
        return server;
    }

    private static InetAddress resolve(String host) {
        try {
            return InetAddress.getByName(host);
        } catch (UnknownHostException e) {
            throw new CorrosionException(
                    "cannot bind the HTTP API to " + host
                            + ": unknown host, set corrosion.http.host to an address of this machine",
                    e);
        }
    }

    /** Returns the address that the server is bound to. */
    public InetSocketAddress address() {
        return (InetSocketAddress) listener.localAddress();
    }

    int openConnections() {
        return connections.size();
    }

    /**
     * Shuts the server down. Closes the port, aborts endless streams, so that their clients resume on another node or later, waits up
     * to 5 seconds for other requests, and closes all connections. Blocks.
     */
    @Override
    public void close() {
        listener.close().awaitUninterruptibly();
        connections.drain(TimeUnit.SECONDS.toNanos(DRAIN_SECONDS));
        threads.shutdownGracefully(0, DRAIN_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
