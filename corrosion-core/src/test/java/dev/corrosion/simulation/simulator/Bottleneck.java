package dev.corrosion.simulation.simulator;

import dev.corrosion.simulation.VirtualTime;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** One queue of limited rate through which all packets pass, such as a tunnel or a saturated uplink. */
public final class Bottleneck implements UnaryOperator<Link> {

    /** Streams repeat a packet until it arrives, so some must. */
    private static final double MAX_LOSS = 0.95;

    /** The headers of a packet, and its acknowledgement. */
    private static final int OVERHEAD_BYTES = 140;

    private final VirtualTime time;
    private final long bufferNanos;
    private double nanosPerByte;
    private long offered;
    private long emptyAt;

    /** @param buffer the delay at which the queue is full. It begins to drop packets at half of that */
    Bottleneck(VirtualTime time, Duration buffer) {
        this.time = time;
        this.bufferNanos = buffer.toNanos();
    }

    public void setRate(double bytesPerSecond) {
        nanosPerByte = 1e9 / bytesPerSecond;
    }

    /** Returns the bytes that have been sent, whether or not they were dropped. */
    public long offered() {
        return offered;
    }

    void enqueue(int payloadBytes) {
        int bytes = payloadBytes + OVERHEAD_BYTES;
        offered += bytes;
        emptyAt = time.now() + Math.min(bufferNanos, backlog() + (long) (bytes * nanosPerByte * (1 - loss())));
    }

    private long backlog() {
        return Math.max(0, emptyAt - time.now());
    }

    private double loss() {
        return MAX_LOSS * Math.max(0, 2.0 * backlog() / bufferNanos - 1);
    }

    @Override
    public Link apply(Link link) {
        return new Link(link.delay().plusNanos(backlog()), link.jitter(), loss(), link.duplicates(), link.cut());
    }
}
