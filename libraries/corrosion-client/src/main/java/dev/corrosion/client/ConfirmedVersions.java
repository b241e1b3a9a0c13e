package dev.corrosion.client;

import dev.corrosion.ActorId;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.BoundedMap;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import reactor.core.publisher.Mono;

/** Waits for versions on one connection, and asks the agent only about those that it has not confirmed yet. Thread-safe. */
final class ConfirmedVersions {

    private static final int MAX_ACTORS = 1024;

    private final AgentConnection connection;

    /** The highest version of each actor, since a node applies them in order. Guarded by this. */
    private final Map<ActorId, Long> confirmed = BoundedMap.lru(MAX_ACTORS);

    ConfirmedVersions(AgentConnection connection) {
        this.connection = connection;
    }

    CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout) {
        if (actor.equals(connection.welcome().actorId()) || isConfirmed(actor, version)) {
            return CompletableFuture.completedFuture(null);
        }
        return ResultStream.of(connection, new Operation.Await(actor, version, timeout), Object.class)
                .then(Mono.<Void>fromRunnable(() -> confirm(actor, version)))
                .toFuture();
    }

    /** Fails with an agent of release ea968285, which lacks the operation. */
    CompletableFuture<Map<ActorId, Long>> unapplied() {
        return ResultStream.of(connection, new Operation.Unapplied(), Operation.Versions.class)
                .single()
                .map(Operation.Versions::last)
                .toFuture();
    }

    private synchronized boolean isConfirmed(ActorId actor, long version) {
        return confirmed.getOrDefault(actor, 0L) >= version;
    }

    private synchronized void confirm(ActorId actor, long version) {
        confirmed.merge(actor, version, Math::max);
    }
}
