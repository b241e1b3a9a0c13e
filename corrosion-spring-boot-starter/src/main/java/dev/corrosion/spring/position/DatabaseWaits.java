package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.PositionSupport;
import dev.corrosion.spring.position.Position.Write;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/** Waits until the node of one database has a write, unless that is hopeless. Thread-safe. */
final class DatabaseWaits {

    private static final int MAX_FAILED = 1024;

    private static final CompletableFuture<Boolean> NO_WAIT = CompletableFuture.completedFuture(true);

    private final PositionSupport node;
    private final Duration timeout;

    /** For each actor whose writes do not arrive in time, the version for which a wait has failed. */
    private final Map<ActorId, Long> failed = Collections.synchronizedMap(BoundedMap.lru(MAX_FAILED));

    private volatile Set<ActorId> down = Set.of();

    DatabaseWaits(PositionSupport node, Duration timeout) {
        this.node = node;
        this.timeout = timeout;
    }

    /** A member that has left has handed its writes over, and an unknown one has just joined. So only those that are down are hopeless. */
    void membersChanged(List<Member> members) {
        down = members.stream()
                .filter(member -> member.state() == Member.State.DOWN)
                .map(Member::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Completes with false if it has waited in vain. Does not fail. */
    CompletableFuture<Boolean> await(Write write) {
        ActorId actor = write.actor();
        if (down.contains(actor)) {
            return NO_WAIT;
        }
        Long missed = failed.get(actor);
        if (missed == null) {
            return awaitOrNote(write);
        }
        return isApplied(actor, missed, Duration.ZERO).thenCompose(hasCaughtUp -> {
            if (!hasCaughtUp) {
                return NO_WAIT;
            }
            failed.remove(actor, missed);
            return awaitOrNote(write);
        });
    }

    private CompletableFuture<Boolean> awaitOrNote(Write write) {
        return isApplied(write.actor(), write.version(), timeout).thenApply(applied -> {
            if (!applied) {
                failed.merge(write.actor(), write.version(), Math::max);
            }
            return applied;
        });
    }

    private CompletableFuture<Boolean> isApplied(ActorId actor, long version, Duration limit) {
        try {
            return node.awaited(actor, version, limit).handle((applied, failure) -> failure == null);
        } catch (RuntimeException e) { // the node is closed, or too many wait; a request never fails for that
            return CompletableFuture.completedFuture(false);
        }
    }
}
