package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The part of the {@link SyncScheduler} that lets the members of a region share one large fetch from another region. A
 * ledger does not show how large versions are, so each member begins its own fetch, and notifies its neighbours in the
 * region once that proves large. They wait, and then fetch from that member.
 */
final class SharedFetches {

    private static final long REPEAT_NANOS = Duration.ofSeconds(1).toNanos();

    /** Time for which a notice holds unless it is repeated. */
    private static final long VALID_NANOS = Duration.ofSeconds(5).toNanos();

    /** Time for the comparison with a neighbour whose fetch has ended. */
    private static final long AFTER_END_NANOS = Duration.ofSeconds(2).toNanos();

    private record Notice(Map<ActorId, RangeSet> versions, long until) {}

    private final ActorId self;
    private final Map<ActorId, Notice> received = new TreeMap<>();

    /** The versions of the large fetches of this node. */
    private final Map<ActorId, RangeSet> own = new TreeMap<>();

    private long repeatAt;

    SharedFetches(ActorId self) {
        this.self = self;
    }

    void provedLarge(Map<ActorId, RangeSet> unapplied, long now) {
        VersionSets.add(own, unapplied);
        repeatAt = now;
    }

    /** @param versions empty if the fetch of the neighbour has ended */
    void received(ActorId neighbour, Map<ActorId, RangeSet> versions, long now) {
        if (versions.isEmpty()) {
            received.computeIfPresent(neighbour, (id, last) -> new Notice(last.versions(), now + AFTER_END_NANOS));
        } else {
            received.put(neighbour, new Notice(versions, now + VALID_NANOS));
        }
    }

    void expire(long now) {
        received.values().removeIf(notice -> now >= notice.until());
    }

    /** Returns what the neighbours fetch. A node for which others wait never waits for a larger ID, so no two wait for each other. */
    Map<ActorId, RangeSet> awaited() {
        Map<ActorId, RangeSet> awaited = new TreeMap<>();
        received.forEach((neighbour, notice) -> {
            if (own.isEmpty() || neighbour.compareTo(self) < 0) {
                VersionSets.add(awaited, notice.versions());
            }
        });
        return awaited;
    }

    boolean isFetching() {
        return !own.isEmpty();
    }

    /** Returns the notice that is due while this node {@link #isFetching}. An empty one ends the fetch. */
    Optional<Map<ActorId, RangeSet>> notice(Map<ActorId, RangeSet> unapplied, long now) {
        VersionSets.subtract(own, VersionSets.minus(own, unapplied));
        if (!own.isEmpty() && now < repeatAt) {
            return Optional.empty();
        }
        repeatAt = now + REPEAT_NANOS;
        return Optional.of(new TreeMap<>(own));
    }

    /** Returns when a notice expires or must be repeated; the largest number if there is none. */
    long due() {
        long due = own.isEmpty() ? Long.MAX_VALUE : repeatAt;
        for (Notice notice : received.values()) {
            due = Math.min(due, notice.until());
        }
        return due;
    }
}
