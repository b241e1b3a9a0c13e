package dev.corrosion.subscription;

import dev.corrosion.SubscriptionLimits;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/**
 * Accounts for the changes kept in memory, per query and in total. Beyond the total limit, each query keeps at most its
 * share. Thread-safe.
 */
final class KeptChanges {

    private final SubscriptionLimits limits;
    private final AtomicLong bytes = new AtomicLong();
    private final IntSupplier queries;

    /** @param queries returns the number of queries */
    KeptChanges(SubscriptionLimits limits, IntSupplier queries) {
        this.limits = limits;
        this.queries = queries;
    }

    /** Adds to the total size; negative values reduce it. */
    void bytes(long more) {
        bytes.addAndGet(more);
    }

    /** Returns whether a query with this many changes of this size, the oldest of this age, must drop some. */
    boolean isTooMuch(int changes, long size, long ageNanos) {
        return changes > limits.changes()
                || size > limits.bytes()
                || ageNanos > limits.age().toNanos()
                || (bytes.get() > limits.totalBytes() && size > limits.totalBytes() / Math.max(1, queries.getAsInt()));
    }

    /** Until then, a subscriber that keeps failing on the last change of its query can get it again after a restart. */
    boolean isTooOldForJournal(long ageNanos) {
        Duration age = Duration.ofNanos(ageNanos);
        return age.compareTo(limits.age()) > 0 && age.compareTo(limits.journalAge()) > 0;
    }
}
