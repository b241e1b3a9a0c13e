package dev.corrosion.transport.quic;

import java.time.Duration;

/**
 * Detects from packet counters that a peer is lost: packets are sent, including retransmissions, but none are received.
 * Faster than the idle timeout.
 */
final class SilenceDetector {

    /**
     * Minimum number of unanswered packets. Higher than the number of acknowledgements that may follow the last packet
     * of an idle peer.
     */
    static final long UNANSWERED_PACKETS = 4;

    private final long patienceNanos;
    private long received = -1;
    private long sentThen;
    private long answeredAt;
    private boolean unanswered;

    SilenceDetector(Duration patience) {
        this.patienceNanos = patience.toNanos();
    }

    /** Returns whether the last update has found unanswered packets. */
    boolean isUnanswered() {
        return unanswered;
    }

    /** Updates the counters and returns whether the peer has been silent for too long. */
    boolean isSilent(long sentPackets, long receivedPackets, long nowNanos) {
        if (receivedPackets != received) {
            received = receivedPackets;
            sentThen = sentPackets;
        }
        unanswered = sentPackets - sentThen >= UNANSWERED_PACKETS;
        if (!unanswered) {
            answeredAt = nowNanos;
            return false;
        }
        return nowNanos - answeredAt > patienceNanos;
    }
}
