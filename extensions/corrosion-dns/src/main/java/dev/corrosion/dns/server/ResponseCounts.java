package dev.corrosion.dns.server;

import java.util.concurrent.atomic.AtomicLongArray;

/** Counts responses by their code. Written by the event loop only, and read by any thread. */
public final class ResponseCounts {

    private static final int CODES = 32;

    private final AtomicLongArray counts = new AtomicLongArray(CODES);

    void add(int code) {
        if (code < CODES) {
            counts.lazySet(code, counts.get(code) + 1);
        }
    }

    /** Returns the number of responses with a code. */
    public long of(int code) {
        return counts.get(code);
    }
}
