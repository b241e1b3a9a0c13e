package dev.corrosion.transport.quic.socket;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The sockets from which a node opens links. Event loop only.
 *
 * <p>A virtual address, such as a Service of Kubernetes, sends all packets from one source port to the same node. If that node is gone, or
 * is the sender itself, further attempts from the same port cannot succeed. So attempts take turns among several sockets, which are opened
 * when they are first needed.
 */
public final class DialSockets {

    public static final int COUNT = 8;

    private final Channel first;
    private final Supplier<ChannelFuture> bind;
    private final Supplier<ChannelHandler> codec;
    private final Map<Integer, ChannelFuture> further = new HashMap<>();

    /** @param first receives already */
    DialSockets(Channel first, Supplier<ChannelFuture> bind, Supplier<ChannelHandler> codec) {
        this.first = first;
        this.bind = bind;
        this.codec = codec;
    }

    public Channel first() {
        return first;
    }

    /** Passes a socket on once it is ready. The first socket stands in for one that cannot be opened. */
    public void use(int number, Consumer<Channel> dial) {
        if (number == 0) {
            dial.accept(first);
            return;
        }
        ChannelFuture socket = further.computeIfAbsent(number, unused -> open());
        socket.addListener(bound -> {
            if (!bound.isSuccess()) {
                further.remove(number, socket);
            }
            dial.accept(bound.isSuccess() ? socket.channel() : first);
        });
    }

    private ChannelFuture open() {
        ChannelFuture socket = bind.get();
        return socket.addListener(bound -> {
            if (bound.isSuccess()) {
                Sockets.receive(socket.channel(), codec.get());
            }
        });
    }

    /** Closes the sockets that this object has opened, and with them their links. */
    public void close() {
        Map.copyOf(further)
                .values()
                .forEach(socket -> ChannelOperations.logFailure(
                        "closing a socket", socket.channel().close()));
    }
}
