package dev.corrosion.client;

import dev.corrosion.internal.Pool;
import reactor.core.publisher.Flux;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

/**
 * Threads on which subscribers receive events, so that a slow one does not delay others or the connection. Idle ones end after a
 * minute.
 */
final class SubscriberThreads {

    /** Number of events of a subscriber that are requested in advance. */
    private static final int PREFETCH = 256;

    private final Scheduler scheduler =
            Schedulers.fromExecutorService(new Pool("corrosion-client", Integer.MAX_VALUE, 0));

    /** For results that replace each other: the agent keeps the latest one until the subscriber is ready. */
    <T> Flux<T> latest(Flux<T> results) {
        return results.publishOn(scheduler, 1);
    }

    <T> Flux<T> of(Flux<T> events) {
        return events.publishOn(scheduler, PREFETCH);
    }
}
