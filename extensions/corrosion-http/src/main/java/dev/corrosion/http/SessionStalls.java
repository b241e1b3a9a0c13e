package dev.corrosion.http;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import reactor.core.scheduler.Schedulers;

/**
 * Notices that a session stood still for so long that its client may have given up on it, as after a suspension of this agent.
 * The end of such a session does not mean that the client is gone. Not thread-safe.
 */
final class SessionStalls {

    /** Time for the client to connect again, or for what it wrote at another agent to arrive here. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    /** A client sends something every 5 s, and gives up after 10 s without an answer. */
    private static final Duration STALL = Duration.ofSeconds(9);

    private long lastHeard = now();
    private long doubtfulUntil = lastHeard;

    /** Records that something has arrived. */
    void heard() {
        long now = now();
        if (now - lastHeard >= STALL.toNanos()) {
            doubtfulUntil = now + GRACE.toNanos();
        }
        lastHeard = now;
    }

    /** Records the end of the connection, and returns the time after which its client counts as gone. */
    Duration ended() {
        heard();
        return Duration.ofNanos(Math.max(0, doubtfulUntil - lastHeard));
    }

    private static long now() {
        return Schedulers.parallel().now(TimeUnit.NANOSECONDS); // monotonic in this unit
    }
}
