package dev.corrosion.spring.position;

import java.util.concurrent.atomic.LongAdder;

/** Counts the requests that have waited for their position. Thread-safe. */
public final class WaitCounts {

    private final LongAdder completed = new LongAdder();
    private final LongAdder completedNanos = new LongAdder();
    private final LongAdder failed = new LongAdder();
    private final LongAdder failedNanos = new LongAdder();

    WaitCounts() {}

    void ended(boolean hasCompleted, long nanos) {
        (hasCompleted ? completed : failed).increment();
        (hasCompleted ? completedNanos : failedNanos).add(nanos);
    }

    public long count(boolean hasCompleted) {
        return (hasCompleted ? completed : failed).sum();
    }

    public long nanos(boolean hasCompleted) {
        return (hasCompleted ? completedNanos : failedNanos).sum();
    }
}
