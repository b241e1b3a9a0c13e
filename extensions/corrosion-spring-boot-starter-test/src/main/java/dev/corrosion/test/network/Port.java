package dev.corrosion.test.network;

import dev.corrosion.ActorId;
import dev.corrosion.feature.Payload;
import dev.corrosion.feature.Software;
import dev.corrosion.transport.Credentials;
import dev.corrosion.transport.ExchangeHandler;
import dev.corrosion.transport.Peer;
import dev.corrosion.transport.Transport;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transport of one node on the in-memory network. */
final class Port implements Transport {

    /** Maximum size of frames, to all peers, that have not been processed yet. Further frames are dropped. */
    static final long MAX_WAITING_BYTES = 64L << 20;

    /** Maximum number of datagrams in transit from one node. Further ones are lost. */
    private static final int MAX_DATAGRAMS = 10_000;

    /** Maximum time to wait for outgoing messages when closing. */
    private static final long CLOSE_TIMEOUT_MILLIS = 1_000;

    private static final Logger log = LoggerFactory.getLogger(Port.class);

    private final Wires wires;
    private final ActorId actor;
    private final InetSocketAddress address;
    private final Software software;
    private final Runnable onClosed;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicInteger datagrams = new AtomicInteger();

    /** Frame streams by peer. Confined to the thread of the network. */
    private final Map<InetSocketAddress, Frames> streams = new HashMap<>();

    private volatile @Nullable TransportListener listener;

    Port(Wires wires, ActorId actor, InetSocketAddress address, Software software, Runnable onClosed) {
        this.software = software;
        this.wires = wires;
        this.onClosed = onClosed;
        this.actor = actor;
        this.address = address;
    }

    Peer peer() {
        return new Peer(actor, address, Credentials.of(actor), software);
    }

    /** Returns the message as this node understands it; null if it does not understand the message at all. */
    byte @Nullable [] understood(Payload payload) {
        return payload.encodedFor(software);
    }

    @Override
    public boolean hasLink(InetSocketAddress to) {
        return wires.at(to) != null;
    }

    @Override
    public InetSocketAddress address() {
        return address;
    }

    @Override
    public void start(TransportListener listener) {
        this.listener = listener;
        wires.plug(this);
    }

    @Override
    public void sendDatagram(InetSocketAddress to, Payload payload) {
        requireSize("Datagram", payload, MAX_DATAGRAM_BYTES);
        if (datagrams.incrementAndGet() > MAX_DATAGRAMS) {
            datagrams.decrementAndGet();
            return;
        }
        Way way = new Way(address, to);
        wires.run(() -> {
            boolean lost = wires.loses(way);
            if (!lost && isPlugged() && wires.isOpen(way)) {
                wires.in(wires.datagramDelay(way), () -> deliver(way, payload));
            } else {
                datagrams.decrementAndGet();
            }
        });
    }

    private void deliver(Way way, Payload payload) {
        datagrams.decrementAndGet();
        Port port = wires.isOpen(way) ? wires.at(way.to()) : null;
        byte[] understood = port == null ? null : port.understood(payload);
        if (port != null && understood != null) {
            port.tell(receiver -> receiver.onDatagram(peer(), understood));
        }
    }

    /** Calls the listener if the transport is open. */
    void tell(Consumer<TransportListener> call) {
        TransportListener known = listener;
        if (known != null) {
            call.accept(known);
        }
    }

    @Override
    public void sendFrame(InetSocketAddress to, Payload frame) {
        requireSize("Frame", frame, MAX_FRAME_BYTES);
        int length = frame.complete().length;
        if (waitingBytes.addAndGet(length) > MAX_WAITING_BYTES) {
            waitingBytes.addAndGet(-length);
            wires.run(() -> tell(own -> own.onShed(to)));
            return;
        }
        wires.run(() -> streams.computeIfAbsent(to, Frames::new).send(frame));
    }

    @Override
    public void exchange(InetSocketAddress to, Payload request, ExchangeHandler handler) {
        requireSize("Request", request, MAX_FRAME_BYTES);
        wires.run(() -> new InMemoryExchange(wires, this, to, handler).begin(request));
    }

    private boolean isPlugged() {
        return wires.at(address) == this;
    }

    /** Disconnects this transport from the network. */
    void unplug() {
        wires.unplug(this);
    }

    /** Closes the transport after outgoing messages have been sent. */
    @Override
    public void close() {
        CountDownLatch left = new CountDownLatch(1);
        wires.run(left::countDown);
        try {
            if (!left.await(CLOSE_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)) {
                log.warn("Timed out while sending the last messages of {}", address);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        unplug();
        listener = null;
        onClosed.run();
    }

    private static void requireSize(String what, Payload payload, int max) {
        int size = payload.complete().length;
        if (size > max) {
            throw new IllegalArgumentException(what + " must have at most " + max + " bytes, not " + size);
        }
    }

    /** Stream of frames to one peer until the connection is interrupted. */
    private final class Frames {

        private final InetSocketAddress to;
        private final Channel channel;
        private long bytes;
        private boolean broken;

        Frames(InetSocketAddress to) {
            this.to = to;
            this.channel = new Channel(wires, new Way(address, to), this::broken);
        }

        void send(Payload frame) {
            bytes += frame.complete().length;
            channel.send(() -> deliver(frame));
        }

        private CompletionStage<?> deliver(Payload frame) {
            Port port = wires.at(to);
            TransportListener receiver = port == null ? null : port.listener;
            byte[] understood = port == null ? null : port.understood(frame);
            CompletionStage<?> taken = receiver == null || understood == null
                    ? CompletableFuture.completedFuture(null)
                    : receiver.onFrame(peer(), understood);
            return taken.whenComplete((done, failure) -> wires.run(() -> taken(frame.complete().length)));
        }

        private void taken(int length) {
            if (!broken) {
                bytes -= length;
                waitingBytes.addAndGet(-length);
            }
        }

        private void broken() {
            broken = true;
            waitingBytes.addAndGet(-bytes);
            streams.remove(to, this);
            tell(own -> own.onShed(to));
        }
    }
}
