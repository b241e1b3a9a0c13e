package dev.corrosion.transport.quic.handshake;

import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.QueuedLog;
import dev.corrosion.transport.TransportListener;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Logs why links are refused and notifies the listener. Refused nodes retry, so each address is reported once per
 * {@link #REPORT_INTERVAL}, and all addresses together at most {@link #MAX_REPORTS} times. Event loop only.
 */
public final class RefusalLog {

    static final Duration REPORT_INTERVAL = Duration.ofMinutes(1);

    /** Maximum number of remembered addresses. The oldest ones are forgotten and may be reported again. */
    static final int MAX_ADDRESSES = 1024;

    /** Maximum number of reports per {@link #REPORT_INTERVAL}, since a client can use many ports. */
    static final int MAX_REPORTS = 60;

    private static final QueuedLog log = new QueuedLog(RefusalLog.class);

    private final TransportListener listener;
    private final LongSupplier nanoTime;
    private final Map<InetSocketAddress, Long> reportedAt = BoundedMap.fifo(MAX_ADDRESSES);
    private long windowBegan;
    private int reports;

    public RefusalLog(TransportListener listener, LongSupplier nanoTime) {
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.windowBegan = nanoTime.getAsLong();
    }

    /** Reports that this node has refused a peer. */
    public void reportRefused(InetSocketAddress address, String peer, String reason) {
        report(address, "Refused " + peer + ": " + reason);
    }

    /** Reports that a peer has refused this node. */
    public void reportRefusedBy(InetSocketAddress address, String peer, String reason) {
        report(address, "Refused by " + peer + ": " + reason);
    }

    /** Reports that this node has closed a link because of invalid data from the peer. */
    public void reportClosed(InetSocketAddress address, String peer, String reason) {
        report(address, "Closed the link to " + peer + ": " + reason);
    }

    private void report(InetSocketAddress address, String message) {
        long now = nanoTime.getAsLong();
        Long before = reportedAt.get(address);
        boolean recent = before != null && now - before < REPORT_INTERVAL.toNanos();
        if (recent || !mayReport(now)) {
            log.debug("{}", message);
            return;
        }
        reportedAt.remove(address);
        reportedAt.put(address, now);
        log.warn("{}", message);
        listener.onRefused(address, message);
    }

    private boolean mayReport(long now) {
        if (now - windowBegan >= REPORT_INTERVAL.toNanos()) {
            windowBegan = now;
            reports = 0;
        }
        reports++;
        if (reports == MAX_REPORTS + 1) {
            log.warn("Too many refused links to report all of them: a program that is not a member of the cluster"
                    + " connects repeatedly");
        }
        return reports <= MAX_REPORTS;
    }
}
