package dev.corrosion.transport.quic;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** State of an address: the link to use, the attempt to open one, or the time of the next attempt. */
final class Route {

    /** Maximum number of messages that wait for a link, regardless of their size. */
    static final int MAX_WAITING = 1024;

    private static final Duration FIRST_RETRY = Duration.ofMillis(250);
    private static final Duration LAST_RETRY = Duration.ofSeconds(5);
    private static final Duration REFUSED_RETRY = Duration.ofSeconds(15);

    private final InetSocketAddress address;
    private final int maxWaitingBytes;
    private final ArrayDeque<OutgoingMessage> waiting = new ArrayDeque<>();
    private int waitingBytes;
    private @Nullable QuicLink link;
    private boolean dialling;
    private int failures;
    private long retryAt;

    Route(InetSocketAddress address, int maxWaitingBytes) {
        this.address = address;
        this.maxWaitingBytes = maxWaitingBytes;
    }

    InetSocketAddress address() {
        return address;
    }

    @Nullable QuicLink link() {
        return link;
    }

    void use(@Nullable QuicLink next) {
        link = next;
        if (next != null) {
            failures = 0;
        }
    }

    boolean isDialling() {
        return dialling;
    }

    boolean canDial(long now) {
        return failures == 0 || now - retryAt >= 0;
    }

    void dialStarted() {
        dialling = true;
    }

    /** Records that the attempt was successful. */
    void dialEnded() {
        dialling = false;
    }

    /** Records a failed attempt and delays the next one, longer each time. */
    void dialFailed(long now, boolean refused) {
        dialling = false;
        long delay = refused
                ? REFUSED_RETRY.toNanos()
                : Math.min(LAST_RETRY.toNanos(), FIRST_RETRY.toNanos() << Math.min(failures, Byte.SIZE));
        failures++;
        retryAt = now + delay;
    }

    /** Queues a message until there is a link. Returns false if too much is queued. */
    boolean enqueue(OutgoingMessage message) {
        if (waiting.size() >= MAX_WAITING || (!waiting.isEmpty() && waitingBytes + message.size() > maxWaitingBytes)) {
            return false;
        }
        waiting.add(message);
        waitingBytes += message.size();
        return true;
    }

    /** Removes and returns the queued messages in order. */
    List<OutgoingMessage> takeWaiting() {
        List<OutgoingMessage> messages = new ArrayList<>(waiting);
        waiting.clear();
        waitingBytes = 0;
        return messages;
    }

    /**
     * Returns whether there is neither a link nor an attempt to open one, so that only the time of the next attempt is
     * lost if the route is removed.
     */
    boolean isIdle() {
        return link == null && !dialling;
    }

    boolean isUnused() {
        return isIdle() && failures == 0;
    }
}
