package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Limit up to which tombstones have been collected, here or on any node that this one has met. Immutable; it only
 * grows.
 *
 * @param versions by actor, the highest version of which a tombstone may have been collected. A node that lacks a
 *     version up to there may have missed a deletion that no node can report any more
 * @param floors by table, the highest causal length of a tombstone that may have been collected: unknown keys start
 *     above it
 */
public record Horizon(Map<ActorId, Long> versions, Map<String, Long> floors) {

    /** Nothing has been collected yet. */
    public static final Horizon NONE = new Horizon(Map.of(), Map.of());

    public Horizon {
        versions = Heads.copyOf(versions);
        floors = Collections.unmodifiableMap(new TreeMap<>(floors));
    }

    public boolean isNone() {
        return versions.isEmpty() && floors.isEmpty();
    }

    public long floor(String table) {
        return floors.getOrDefault(table, 0L);
    }

    /** Returns whether a tombstone lies below this horizon. It then counts as collected, even where it is still stored. */
    public boolean covers(String table, long cl, ActorId actor, long version) {
        return cl <= floor(table) && version <= versions.getOrDefault(actor, 0L);
    }

    /** Returns a fingerprint that is independent of the order. Costs a hash per entry, so the result should be kept. */
    public Fingerprint fingerprint() {
        Fingerprint sum = Fingerprint.NONE;
        for (Map.Entry<ActorId, Long> entry : versions.entrySet()) {
            byte[] actor = entry.getKey().bytes();
            sum = sum.plus(member('v', actor, entry.getValue()));
        }
        for (Map.Entry<String, Long> entry : floors.entrySet()) {
            byte[] name = entry.getKey().getBytes(StandardCharsets.UTF_8);
            sum = sum.plus(member('f', name, entry.getValue()));
        }
        return sum;
    }

    private static Fingerprint member(char kind, byte[] key, long value) {
        return Fingerprint.of(ByteBuffer.allocate(1 + Long.BYTES + key.length)
                .put((byte) kind)
                .putLong(value)
                .put(key)
                .flip());
    }

    /** Returns the maximum of both, for each actor and table. */
    public Horizon join(Horizon other) {
        if (equals(other)) {
            return this;
        }
        Map<String, Long> farther = new HashMap<>(floors);
        other.floors.forEach((table, floor) -> farther.merge(table, floor, Math::max));
        Horizon joined = new Horizon(Heads.copyOf(versions).join(other.versions), farther);
        boolean hasNewEntries = joined.versions.size() > versions.size() || joined.floors.size() > floors.size();
        return hasNewEntries || joined.generation() > generation() ? Generations.withoutExpired(joined) : joined;
    }

    /** Returns the number of the generation, which begins at 0; see {@link #nextGeneration}. */
    public long generation() {
        return Generations.of(this);
    }

    /** Returns when the generation began, in milliseconds since 1970; 0 for the first. */
    public long generationStart() {
        return Generations.startedAt(this);
    }

    /** Returns whether actors may have been dropped from the ledger (G4). */
    public boolean mayHaveForgottenActors() {
        return generation() > Generations.KEPT;
    }

    /** Returns whether an actor that an earlier horizon had not marked as gone may have been marked and dropped since (G4). */
    public boolean mayHaveForgottenActorsSince(Horizon earlier) {
        return generation() > earlier.generation() + Generations.KEPT;
    }

    /** Returns whether these versions include all up to this horizon. Those of a new node do not at first. */
    public boolean isHeldBy(Map<ActorId, ActorVersions> holds) {
        return isPassedBy(holds, new Horizon(Map.of(Generations.COUNTER, generation()), Map.of()));
    }

    /** Returns whether something was collected of an actor, or it is marked as gone. */
    public boolean mentions(ActorId actor) {
        return Generations.isEntered(this, actor);
    }

    /**
     * Returns an extension that begins the next generation. What has been in the horizon for {@link Generations#KEPT}
     * of them is dropped when it is {@link #join}ed.
     *
     * @param gone actors to be marked as gone
     */
    public Horizon nextGeneration(Set<ActorId> gone, long nowMillis) {
        return Generations.next(this, gone, nowMillis);
    }

    /** Returns an extension of this horizon in which new entries belong to the present generation. */
    public Horizon dated(Horizon extension) {
        return Generations.dated(this, extension);
    }

    /** Returns what a horizon loses when it reaches the generation of this one. */
    public ExpiredEntries expired(Horizon before) {
        return before.generation() < generation() ? Generations.expired(before, generation()) : ExpiredEntries.NONE;
    }

    /**
     * Returns whether a node has missed nothing of what was collected up to here.
     *
     * @param holds versions of the node
     * @param own its own horizon, up to which it is known to have missed nothing
     */
    public boolean isPassedBy(Map<ActorId, ActorVersions> holds, Horizon own) {
        // A node that has missed a whole generation may lack something that this horizon no longer mentions.
        return generation() <= own.generation() + 1
                && versions.entrySet().stream()
                        .allMatch(entry -> entry.getValue() <= own.versions.getOrDefault(entry.getKey(), 0L)
                                || entry.getValue()
                                        <= holds.getOrDefault(entry.getKey(), ActorVersions.NONE)
                                                .prefix()
                                || entry.getKey().equals(Generations.COUNTER)
                                || Generations.isExpired(this, entry.getKey(), own.generation()));
    }
}
