package dev.corrosion.discovery.catalog;

import dev.corrosion.ActorId;
import dev.corrosion.internal.BoundedMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import reactor.core.publisher.Mono;
import reactor.core.publisher.MonoSink;

/** The transactions that have reached the catalogue, and those who wait for one. Thread-safe. */
final class AppliedVersions {

    /** Writers ask right after their transaction, so only recent actors matter. */
    private static final int MAX_ACTORS = 4096;

    private record Waiter(ActorId actor, long version, MonoSink<Void> sink) {}

    /** Guarded by this, like the waiters. */
    private final Map<ActorId, Long> versions = BoundedMap.lru(MAX_ACTORS);

    private final List<Waiter> waiters = new ArrayList<>();

    /** Completes when a version of an actor, or a later one, has been reported. */
    Mono<Void> when(ActorId actor, long version) {
        return Mono.create(sink -> {
            Waiter waiter = new Waiter(actor, version, sink);
            if (add(waiter)) {
                sink.onCancel(() -> remove(waiter));
            } else {
                sink.success();
            }
        });
    }

    private synchronized boolean add(Waiter waiter) {
        return !isDone(waiter) && waiters.add(waiter);
    }

    private synchronized void remove(Waiter waiter) {
        waiters.remove(waiter);
    }

    private boolean isDone(Waiter waiter) {
        return versions.getOrDefault(waiter.actor(), 0L) >= waiter.version();
    }

    void advance(Map<ActorId, Long> reached) {
        List<Waiter> done = new ArrayList<>();
        synchronized (this) {
            reached.forEach((actor, version) -> versions.merge(actor, version, Math::max));
            waiters.removeIf(waiter -> isDone(waiter) && done.add(waiter));
        }
        done.forEach(waiter -> waiter.sink().success());
    }
}
