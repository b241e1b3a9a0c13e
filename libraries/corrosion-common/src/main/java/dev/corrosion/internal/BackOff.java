package dev.corrosion.internal;

import java.time.Duration;
import reactor.util.retry.Retry;
import reactor.util.retry.RetryBackoffSpec;

/** Delay between attempts, which doubles with each failure from {@code first} up to {@code last}. */
public record BackOff(Duration first, Duration last) {

    /** Limits the exponent to avoid an overflow. Sufficient to grow from a millisecond to more than a week. */
    private static final long MAX_DOUBLINGS = 30;

    /** Returns the delay after a failure that was preceded by the given number of consecutive failures. */
    public Duration after(long failuresBefore) {
        Duration wait = first.multipliedBy(1L << Math.min(failuresBefore, MAX_DOUBLINGS));
        return wait.compareTo(last) < 0 ? wait : last;
    }

    /** Returns unlimited retries of a stream, with Reactor's jitter. An element of the stream resets the delay. */
    public RetryBackoffSpec forever() {
        return Retry.backoff(Long.MAX_VALUE, first).maxBackoff(last).transientErrors(true);
    }
}
