package dev.corrosion.memory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * Decides by the measured heap whether a request may grow. The measure includes garbage, so a collection precedes a
 * refusal. The gap between the levels for collecting and for refusing keeps collections rare. Thread-safe.
 */
final class HeapGuard {

    /** Requests below this size have higher levels, so that large ones cannot crowd them out. */
    static final long SMALL = 1 << 20;

    private static final double LARGE_LEVEL = 0.6;
    private static final double SMALL_LEVEL = 0.75;
    private static final double GAP = 0.1;

    /** Collections in a row that end in a refusal, after which they may take only a third of the time. */
    private static final int MAX_FUTILE = 3;

    private final long max;
    private final LongSupplier used;
    private final Runnable collect;
    private final LongSupplier clock;
    private final AtomicLong reserved = new AtomicLong();
    private final AtomicLong refusals = new AtomicLong();
    private int futile;
    private long restUntil;

    HeapGuard(long max, LongSupplier used, Runnable collect, LongSupplier clock) {
        this.max = max;
        this.used = used;
        this.collect = collect;
        this.clock = clock;
    }

    /**
     * Reserves bytes until they are released.
     *
     * @param held bytes that the request has already
     */
    synchronized void reserve(long held, long more) {
        long size = held + more;
        double level = size < SMALL ? SMALL_LEVEL : LARGE_LEVEL;
        if (!fits(more, level + GAP) && !fitsAfterCollection(more, level)) {
            refusals.incrementAndGet();
            throw new HeapFullException(size, size < max / 3);
        }
        reserved.addAndGet(more);
    }

    private boolean fitsAfterCollection(long more, double level) {
        long begun = clock.getAsLong();
        if (reserved.get() + more > max * level || (futile >= MAX_FUTILE && begun - restUntil < 0)) {
            return false;
        }
        collect.run();
        long ended = clock.getAsLong();
        restUntil = ended + 2 * (ended - begun);
        boolean fits = fits(more, level);
        futile = fits ? 0 : futile + 1;
        return fits;
    }

    private boolean fits(long more, double level) {
        return used.getAsLong() + reserved.get() + more <= max * level;
    }

    void release(long bytes) {
        reserved.addAndGet(-bytes);
    }

    long refusals() {
        return refusals.get();
    }
}
