package dev.corrosion.transport.quic.socket;

import dev.corrosion.internal.QueuedLog;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sockets for the single addresses of this machine, used if the transport listens on all addresses. A socket that is
 * bound to all addresses sends its answers from the address that the system prefers. Clients that connected to another
 * address discard them, so a machine with a virtual IP or several addresses would only be reachable at one of them. The
 * system passes each packet to the socket that is bound to its destination. The socket for all addresses still receives
 * packets to addresses that are not known yet.
 *
 * <p>Used by the thread that opens the transport, then by the event loop.
 */
final class AddressSockets {

    /** Maximum number of addresses with a separate socket. */
    static final int MAX_SOCKETS = 64;

    /**
     * Number of consecutive checks without an address after which its socket is closed. Links survive if an interface
     * is down for a moment.
     */
    private static final int MAX_MISSES = 3;

    private static final QueuedLog log = new QueuedLog(AddressSockets.class);

    private static final class Listening {
        private final Channel socket;
        private int misses;

        Listening(Channel socket) {
            this.socket = socket;
        }
    }

    private final int port;
    private final Function<InetSocketAddress, ChannelFuture> bind;
    private final Map<InetAddress, Listening> sockets = new HashMap<>();
    private final Set<InetAddress> pending = new HashSet<>();
    private @Nullable Consumer<Channel> serve;
    private boolean tooMany;
    private boolean closed;

    /**
     * @param all socket that is bound to all addresses; the others use its port
     * @param bind opens a socket that may share the port
     */
    AddressSockets(Channel all, Function<InetSocketAddress, ChannelFuture> bind) {
        this.port = ((InetSocketAddress) all.localAddress()).getPort();
        this.bind = bind;
        // Set only after binding, so that binding fails if another process uses the port.
        all.config().setOption(ChannelOption.SO_REUSEADDR, true);
    }

    /** Opens sockets for the initial addresses, before anything is received. */
    void open(Collection<InetAddress> addresses) {
        for (InetAddress address : wanted(addresses)) {
            bound(address, bind.apply(new InetSocketAddress(address, port)).awaitUninterruptibly());
        }
    }

    /** Starts to receive. */
    void start(Consumer<Channel> serve) {
        this.serve = serve;
        sockets.values().forEach(listening -> serve.accept(listening.socket));
    }

    /** Opens and closes sockets so that they match the current addresses of this machine. */
    void update(Collection<InetAddress> addresses) {
        if (closed) {
            return;
        }
        for (InetAddress address : wanted(addresses)) {
            if (pending.add(address)) {
                bind.apply(new InetSocketAddress(address, port)).addListener((ChannelFuture done) -> {
                    pending.remove(address);
                    bound(address, done);
                });
            }
        }
        for (InetAddress known : new ArrayList<>(sockets.keySet())) {
            Listening listening = sockets.get(known);
            if (listening != null) {
                listening.misses = addresses.contains(known) ? 0 : listening.misses + 1;
                if (listening.misses >= MAX_MISSES) {
                    log.debug(
                            "Closing the socket of {}, which is no longer an address of this machine",
                            known.getHostAddress());
                    sockets.remove(known);
                    ChannelOperations.logFailure("closing a socket", listening.socket.close());
                }
            }
        }
    }

    private List<InetAddress> wanted(Collection<InetAddress> addresses) {
        List<InetAddress> missing = addresses.stream()
                // For link-local IPv6 addresses the system always chooses the right source address.
                .filter(address -> !(address.isLinkLocalAddress() && address.getAddress().length > 4))
                .filter(address -> !sockets.containsKey(address))
                .toList();
        int room = MAX_SOCKETS - sockets.size() - pending.size();
        if (missing.size() > room && !tooMany) {
            tooMany = true;
            log.warn(
                    "This machine has more than {} addresses, so the node may not be reachable at all of them. Set"
                            + " corrosion.cluster.host to the address that other nodes use",
                    MAX_SOCKETS);
        }
        return missing.subList(0, Math.max(0, Math.min(room, missing.size())));
    }

    private void bound(InetAddress address, ChannelFuture done) {
        if (!done.isSuccess()) {
            // Expected if the system does not let sockets share a port, if IPv6 is off, or if the address is not ready
            // yet.
            log.debug("Failed to open a separate socket for {}: {}", address, String.valueOf(done.cause()));
        } else if (closed) {
            ChannelOperations.logFailure("closing a socket", done.channel().close());
        } else {
            sockets.put(address, new Listening(done.channel()));
            if (serve != null) {
                log.debug("Listening on {}", address);
                serve.accept(done.channel());
            }
        }
    }

    void close() {
        closed = true;
        sockets.values()
                .forEach(listening -> ChannelOperations.logFailure("closing a socket", listening.socket.close()));
        sockets.clear();
    }
}
