package dev.corrosion.internal;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** What a node, or the client of an agent, offers so that the clients of an application read their own writes. */
public interface PositionSupport {

    /** Is told of the application's SQL, but not of that of Corrosion's modules. Its methods must not block. */
    interface Observer {

        Observer NONE = new Observer() {
            private final CompletableFuture<Boolean> done = CompletableFuture.completedFuture(true);

            @Override
            public CompletableFuture<?> beforeSql() {
                return done;
            }

            @Override
            public void written(ActorId actor, long version) {}
        };

        /** Returns what the SQL has to wait for, which is brief and does not fail. */
        CompletableFuture<?> beforeSql();

        /** Called after a transaction has changed rows, and before its caller learns that. */
        void written(ActorId actor, long version);
    }

    /** Replaces the observer. */
    void observe(Observer observer);

    /**
     * Waits like {@link dev.corrosion.Corrosion#await} without blocking, and is complete at once if the version is known to be
     * applied. Dependent stages run on threads of the node, and must not block. The result may never complete if the node is closed.
     */
    CompletableFuture<Void> awaited(ActorId actor, long version, Duration timeout);

    /**
     * Names the last version of each actor that the node has received, or has been told to fetch, and has not applied yet. The latest
     * arrivals come first, and the number is bounded. Does not block, and completes like {@link #awaited}.
     */
    CompletableFuture<Map<ActorId, Long>> unapplied();
}
