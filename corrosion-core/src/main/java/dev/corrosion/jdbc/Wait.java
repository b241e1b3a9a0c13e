package dev.corrosion.jdbc;

import dev.corrosion.store.WriteDeadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Limits of a wait for the writer.
 *
 * @param configured timeout of the node, which {@link WriteDeadlines} may extend
 * @param limit timeout of the call or its transaction, which is never extended; null for none
 * @param cancelled completes when the caller stops waiting
 */
record Wait(Duration configured, @Nullable Duration limit, CompletableFuture<?> cancelled) {

    static Wait upTo(Duration configured) {
        return new Wait(configured, null, new CompletableFuture<>());
    }

    static Duration shorter(Duration timeout, @Nullable Duration other) {
        return other != null && other.compareTo(timeout) < 0 ? other : timeout;
    }

    Duration timeout() {
        return shorter(configured, limit);
    }

    /** See {@link WriteDeadlines#left}. */
    long nanosLeft(long started, WriteDeadlines deadlines) {
        long now = System.nanoTime();
        long left = deadlines.left(started, configured.toNanos(), now);
        return limit == null ? left : Math.max(0, Math.min(left, started + limit.toNanos() - now));
    }
}
