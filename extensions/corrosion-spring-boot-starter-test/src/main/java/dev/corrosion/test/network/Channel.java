package dev.corrosion.test.network;

import java.util.ArrayDeque;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Ordered stream of messages in one direction. Each message is delivered when it has arrived and the previous one has
 * been processed. Confined to the thread of the network.
 */
final class Channel {

    private final Wires wires;
    private final Way way;
    private final Runnable onBroken;

    /** Transports at both ends. The channel is closed when one of them is replaced by another at the same address. */
    private final @Nullable Port sender;

    private final @Nullable Port receiver;

    /**
     * Messages in transit. Timers that are due at the same time may fire in any order, so each timer delivers the first
     * message of this queue.
     */
    private final ArrayDeque<Supplier<CompletionStage<?>>> inTransit = new ArrayDeque<>();

    private final ArrayDeque<Supplier<CompletionStage<?>>> arrived = new ArrayDeque<>();
    private long lastArrival;
    private boolean delivering;
    private boolean broken;

    /** @param onBroken called once when the connection is found to be interrupted; nothing is delivered after that */
    Channel(Wires wires, Way way, Runnable onBroken) {
        this.wires = wires;
        this.way = way;
        this.onBroken = onBroken;
        this.sender = wires.at(way.from());
        this.receiver = wires.at(way.to());
        this.lastArrival = System.nanoTime();
    }

    boolean isOpen() {
        return wires.isOpen(way) && wires.at(way.to()) == receiver;
    }

    /** @param delivery delivers the message; completes when the next one may be delivered */
    void send(Supplier<CompletionStage<?>> delivery) {
        if (broken) {
            return;
        }
        if (!isOpen() || wires.at(way.from()) != sender) {
            abort();
            return;
        }
        long now = System.nanoTime();
        lastArrival = Math.max(lastArrival, now + wires.streamDelay(way));
        inTransit.add(delivery);
        wires.in(lastArrival - now, this::arrive);
    }

    private void arrive() {
        Supplier<CompletionStage<?>> delivery = inTransit.poll();
        if (delivery == null) {
            return;
        }
        if (isOpen()) {
            arrived.add(delivery);
            deliverNext();
        } else {
            abort();
        }
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failures are handled by the receiver and do not stop delivery
    private void deliverNext() {
        Supplier<CompletionStage<?>> delivery = delivering || broken ? null : arrived.poll();
        if (delivery == null) {
            return;
        }
        delivering = true;
        delivery.get()
                .whenComplete((taken, failure) -> wires.run(() -> {
                    delivering = false;
                    deliverNext();
                }));
    }

    /** Closes the channel and discards all messages in transit. */
    void drop() {
        broken = true;
        inTransit.clear();
        arrived.clear();
    }

    private void abort() {
        drop();
        // Simulates the timeout after which a peer is considered unreachable.
        wires.in(Wires.UNREACHABLE_AFTER.toNanos(), onBroken);
    }
}
