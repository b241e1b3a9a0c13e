package dev.corrosion.spring.position;

import dev.corrosion.ActorId;
import dev.corrosion.Member;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.internal.PositionSupport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Waits until the node of one database has a write, unless that is hopeless. Thread-safe. */
final class DatabaseWaits {

    private static final int MAX_FAILED = 1024;

    private static final CompletableFuture<Boolean> NO_WAIT = CompletableFuture.completedFuture(true);

    private final PositionSupport node;
    private final Duration timeout;
    private final LongSupplier nanos;

    /** For each actor whose writes do not arrive in time, the version for which a wait has failed. */
    private final Map<ActorId, Long> failed = Collections.synchronizedMap(BoundedMap.lru(MAX_FAILED));

    private volatile Set<ActorId> down = Set.of();

    /** The oldest question to an agent that may still be unanswered. */
    private volatile @Nullable Question asked;

    private record Question(CompletableFuture<?> answer, long at) {}

    DatabaseWaits(PositionSupport node, Duration timeout, LongSupplier nanos) {
        this.nanos = nanos;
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

    /** Completes when all have, with whether none has waited in vain. */
    static CompletableFuture<Boolean> all(List<CompletableFuture<Boolean>> waits) {
        return CompletableFuture.allOf(waits.toArray(CompletableFuture<?>[]::new))
                .thenApply(ended -> waits.stream().allMatch(CompletableFuture::join));
    }

    /** Waits like {@link #await} for what the node has received so far. Does not wait for an agent that cannot tell, or is silent. */
    CompletableFuture<Boolean> awaitReceived() {
        long now = nanos.getAsLong();
        Question oldest = asked;
        boolean isUnanswered = oldest != null && !oldest.answer().isDone();
        if (oldest != null && isUnanswered && now - oldest.at() > timeout.toNanos()) {
            return NO_WAIT;
        }
        try {
            CompletableFuture<Map<ActorId, Long>> answer = node.unapplied();
            if (!isUnanswered) {
                asked = new Question(answer, now);
            }
            return answer.thenCompose(this::awaitLatest).exceptionally(failure -> true);
        } catch (RuntimeException e) { // the node is closed; a request never fails for that
            return NO_WAIT;
        }
    }

    /** A node applies versions in the order of their arrival, so the latest ones stand for the others. */
    private CompletableFuture<Boolean> awaitLatest(Map<ActorId, Long> versions) {
        List<CompletableFuture<Boolean>> pending = new ArrayList<>();
        versions.forEach((actor, version) -> {
            if (pending.size() < Position.MAX_WRITES) {
                CompletableFuture<Boolean> wait = await(actor, version);
                if (!wait.getNow(false)) {
                    pending.add(wait);
                }
            }
        });
        return all(pending);
    }

    /** Completes with false if it has waited in vain. Does not fail. */
    CompletableFuture<Boolean> await(ActorId actor, long version) {
        if (down.contains(actor)) {
            return NO_WAIT;
        }
        Long missed = failed.get(actor);
        if (missed == null) {
            return awaitOrNote(actor, version);
        }
        return isApplied(actor, missed, Duration.ZERO).thenCompose(hasCaughtUp -> {
            if (!hasCaughtUp) {
                return NO_WAIT;
            }
            failed.remove(actor, missed);
            return awaitOrNote(actor, version);
        });
    }

    private CompletableFuture<Boolean> awaitOrNote(ActorId actor, long version) {
        return isApplied(actor, version, timeout).thenApply(applied -> {
            if (!applied) {
                failed.merge(actor, version, Math::max);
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
