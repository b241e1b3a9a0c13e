package dev.corrosion.sync;

import java.time.Duration;

/** Number of versions requested at a time: smaller for slow peers and links, larger for fast ones. */
final class ChunkSize {

    static final long FIRST = 1000;
    static final long MIN = 16;

    /** Upper limit. Versions of which nothing is left cost almost nothing, so large requests do no harm. */
    static final long MAX = 1 << 20;

    /**
     * Target duration of a request: short enough to switch to another peer soon, long enough to be worth the overhead.
     */
    static final Duration TARGET = Duration.ofMillis(500);

    private long versions = FIRST;

    long versions() {
        return versions;
    }

    /**
     * Adapts to the duration of a completed request.
     *
     * @param large false if it brought few bytes. Its time was then that of the round trips, and smaller requests would only need more of these
     */
    void took(long nanos, boolean large) {
        if (!large) {
            versions = Math.min(MAX, versions * 8);
        } else if (nanos > 2 * TARGET.toNanos()) {
            versions = Math.max(MIN, versions / 2);
        } else if (nanos < TARGET.toNanos() / 2) {
            versions = Math.min(MAX, versions * 2);
        }
    }

    /** Adapts to a failed request. */
    void failed() {
        versions = Math.max(MIN, versions / 2);
    }
}
