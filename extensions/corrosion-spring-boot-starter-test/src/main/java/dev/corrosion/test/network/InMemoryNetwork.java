package dev.corrosion.test.network;

import dev.corrosion.ActorId;
import dev.corrosion.Internal;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.Transport;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;

/**
 * In-memory network that connects the nodes of one process, without sockets, certificates and, unless a delay is set,
 * latency. Streams preserve the order of messages and apply back-pressure, as those of QUIC do. If a direction is cut
 * or nobody listens at an address, messages in transit are lost, and the sender is notified after 100 ms.
 *
 * <p>Random faults depend on the seed: the n-th datagram in a direction is lost in all networks with the same seed or
 * in none. Thread-safe.
 */
@Internal
public final class InMemoryNetwork implements AutoCloseable {

    private final Wires wires;
    private final Map<InetSocketAddress, Port> opened = new ConcurrentHashMap<>();

    /** @param seed random seed for packet loss */
    public InMemoryNetwork(long seed) {
        this.wires = new Wires(seed);
    }

    /**
     * Creates a transport at an address. The address is occupied when the transport is started.
     *
     * @param onClosed called when the transport has been closed
     */
    public Transport open(ActorId self, InetSocketAddress address, Runnable onClosed) {
        return open(self, address, Software.current(), onClosed);
    }

    /** Creates a transport that announces other software, as in a rolling update. */
    public Transport open(ActorId self, InetSocketAddress address, Software software, Runnable onClosed) {
        Port port = new Port(wires, self, address, software, onClosed);
        opened.put(address, port);
        return port;
    }

    /** Disconnects the transport at an address without notifying other nodes. */
    public void unplug(InetSocketAddress address) {
        Port port = opened.remove(address);
        if (port != null) {
            port.unplug();
        }
    }

    /** Returns the current faults. */
    public Faults faults() {
        return wires.faults();
    }

    /**
     * Changes the faults. Applies to all messages that arrive after this method has returned, including those sent
     * before.
     */
    public synchronized void change(UnaryOperator<Faults> change) {
        wires.faults(change.apply(wires.faults()));
    }

    /** Closes the network. The nodes must be closed before. */
    @Override
    public void close() {
        wires.close();
    }
}
