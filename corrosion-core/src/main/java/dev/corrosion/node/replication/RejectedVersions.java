package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Received versions that no correct node sends, such as with a malformed key (rules M15, M18). They stay gaps, but are not
 * requested again with every message. Thread-safe.
 */
final class RejectedVersions {

    /** Versions whose reasons are kept for the status. */
    private static final int MAX_REASONS = 100;

    /** Remembered ranges of versions, of all actors. Versions beyond are requested again with every message. */
    static final int MAX_RANGES = 10_000;

    private record VersionId(ActorId actor, long version) implements Comparable<VersionId> {
        @Override
        public int compareTo(VersionId other) {
            int byActor = actor.compareTo(other.actor);
            return byActor != 0 ? byActor : Long.compare(version, other.version);
        }
    }

    private final Map<ActorId, RangeSet> versions = new HashMap<>();
    private final Map<VersionId, String> reasons = new TreeMap<>();
    private int ranges;

    /** Adds a version and returns whether it is new. */
    synchronized boolean add(ActorId actor, long version, String reason) {
        RangeSet known = versions.getOrDefault(actor, RangeSet.EMPTY);
        VersionId id = new VersionId(actor, version);
        if (reasons.containsKey(id) || reasons.size() < MAX_REASONS) {
            reasons.put(id, reason);
        }
        RangeSet more = known.plus(version, version);
        int added = more.ranges().size() - known.ranges().size();
        if (added <= 0 || ranges + added <= MAX_RANGES) {
            versions.put(actor, more);
            ranges += added;
        }
        return !known.contains(version);
    }

    synchronized RangeSet of(ActorId actor) {
        return versions.getOrDefault(actor, RangeSet.EMPTY);
    }

    /** Forgets all versions. */
    synchronized void clear() {
        versions.clear();
        ranges = 0;
        reasons.clear();
    }

    /** Removes versions that have been applied. */
    synchronized void remove(ActorId actor, List<VersionRange> applied) {
        RangeSet known = versions.get(actor);
        if (known == null) {
            return;
        }
        RangeSet rest = known;
        for (VersionRange range : applied) {
            rest = rest.minus(range.first(), range.last());
        }
        ranges += rest.ranges().size() - known.ranges().size();
        if (rest.isEmpty()) {
            versions.remove(actor);
        } else {
            versions.put(actor, rest);
        }
        RangeSet remaining = rest;
        reasons.keySet().removeIf(id -> id.actor().equals(actor) && !remaining.contains(id.version()));
    }

    synchronized List<String> describe() {
        return reasons.entrySet().stream()
                .map(entry -> "version " + entry.getKey().version() + " of "
                        + entry.getKey().actor() + " cannot be applied: " + entry.getValue())
                .toList();
    }
}
