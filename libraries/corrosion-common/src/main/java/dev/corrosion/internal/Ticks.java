package dev.corrosion.internal;

import java.time.Duration;
import java.util.function.LongSupplier;
import reactor.core.Disposable;

/**
 * Aligns periodic checks with multiples of their period on the monotonic clock. The checks of a process then share their wake-ups, which
 * cost more processor time than the checks themselves.
 */
public final class Ticks {

    private Ticks() {}

    /** Returns the nanoseconds until the next multiple of a period: more than 0, and at most the period. */
    public static long untilNext(long periodNanos, long now) {
        return periodNanos - Math.floorMod(now, periodNanos);
    }

    /** Runs a check at each multiple of the period, also after a failure. A slow check skips the multiples that pass meanwhile. */
    public static Disposable every(Pool pool, Duration period, Runnable check) {
        PoolScheduler scheduler = new PoolScheduler(pool);
        LongSupplier pause = () -> untilNext(period.toNanos(), System.nanoTime());
        return scheduler.schedule(check, period.toNanos(), pause);
    }
}
