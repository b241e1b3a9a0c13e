package dev.corrosion.delivery;

import dev.corrosion.ActorId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Tracks why this instance may not start calls, and since when. Either running instances have not acknowledged it, or
 * one was started later with another query. Instances usually answer within milliseconds, but one whose disk hangs
 * does not.
 */
final class Waiting {

    /** Time after which the operator is told. */
    static final long WARNING_NANOS = Duration.ofSeconds(30).toNanos();

    /**
     * Time after which this instance starts without an acknowledgement. An instance that cannot write still reads, so
     * it knows of this one and leaves this one's rows alone. Only the calls that it could not record are repeated, at
     * most {@link Outbox#MAX_UNSAVED}.
     */
    static final long LONGEST_NANOS = Duration.ofMinutes(2).toNanos();

    private final Map<ActorId, Long> since = new TreeMap<>();
    private boolean isReported;
    private @Nullable ActorId newer;
    private long newerSince;
    private boolean isNewerReported;

    /**
     * @param silent instances that have not accepted this one
     * @param newer instance with a later query; null if this one has the latest
     */
    void update(Set<ActorId> silent, @Nullable ActorId newer, long now) {
        since.keySet().retainAll(silent);
        silent.forEach(node -> since.putIfAbsent(node, now));
        if (this.newer == null) {
            newerSince = now;
        }
        this.newer = newer;
        isNewerReported &= newer != null;
    }

    /** Returns whether this instance must not begin anything yet. */
    boolean isNeeded(long now) {
        return since.values().stream().anyMatch(begin -> now < begin + LONGEST_NANOS);
    }

    /** Returns what the operator should know now, or null. */
    @Nullable DeliveryEffect report(long now) {
        ActorId successor = newer;
        if (successor != null && !isNewerReported && now >= newerSince + WARNING_NANOS) {
            isNewerReported = true;
            return new DeliveryEffect.Outdated(successor);
        }
        if (isReported && !isNeeded(now)) {
            isReported = false;
            return new DeliveryEffect.GoOn(List.copyOf(since.keySet()));
        }
        List<ActorId> late = new ArrayList<>();
        since.forEach((node, begin) -> {
            if (now >= begin + WARNING_NANOS && now < begin + LONGEST_NANOS) {
                late.add(node);
            }
        });
        if (isReported || late.isEmpty()) {
            return null;
        }
        isReported = true;
        return new DeliveryEffect.Wait(late);
    }

    /** Returns the time of the next report or decision, or {@link Backlog#NEVER}. */
    long nextTime(long now) {
        long next = newer != null && newerSince + WARNING_NANOS > now ? newerSince + WARNING_NANOS : Backlog.NEVER;
        for (long begin : since.values()) {
            for (long time : new long[] {begin + WARNING_NANOS, begin + LONGEST_NANOS}) {
                next = time > now ? Math.min(next, time) : next;
            }
        }
        return next;
    }
}
