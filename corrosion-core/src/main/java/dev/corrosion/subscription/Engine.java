package dev.corrosion.subscription;

import dev.corrosion.ActorId;
import dev.corrosion.query.QueryEngine;
import dev.corrosion.store.Database;
import dev.corrosion.subscription.journal.JournalHolder;
import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Services with which queries are kept up to date.
 *
 * @param queries analyses and evaluates queries
 * @param journals journals of durable queries
 * @param applied returns for each actor the version up to which everything is applied
 * @param clock monotonic nanoseconds
 * @param timer runs a task after a delay
 * @param pause pauses the present thread
 * @param meter receives the durations
 */
record Engine(
        Database database,
        QueryEngine queries,
        JournalHolder journals,
        Supplier<Map<ActorId, Long>> applied,
        LongSupplier clock,
        BiConsumer<Duration, Runnable> timer,
        Consumer<Duration> pause,
        SubscriptionMeter meter) {

    long now() {
        return clock.getAsLong();
    }
}
