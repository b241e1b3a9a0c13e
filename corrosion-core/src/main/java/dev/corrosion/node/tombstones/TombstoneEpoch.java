package dev.corrosion.node.tombstones;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Heads;
import dev.corrosion.ledger.RangeSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * One collection round: records which members have reached the point at which this node was when the round began, and
 * which of their versions this node needs before it may collect.
 *
 * <p>A member that has reached the point has the tombstones, but may have written to the same rows before it received
 * them. Therefore this node also waits for everything that the member knew at that moment; from then on no older write
 * can arrive.
 */
public final class TombstoneEpoch {

    private final Heads point;
    private final long startedAt;
    private final Set<ActorId> passed = new HashSet<>();
    private Heads needed = Heads.NONE;

    /** By member, the versions that it had and this node lacked when it last asked. */
    private final Map<ActorId, Map<ActorId, RangeSet>> available = new HashMap<>();

    /**
     * Begins a round.
     *
     * @param point by actor, the version up to which everything is applied here
     * @param startedAt milliseconds since 1970
     */
    TombstoneEpoch(Map<ActorId, Long> point, long startedAt) {
        this.point = Heads.copyOf(point);
        this.startedAt = startedAt;
    }

    public static Map<ActorId, Long> point(Map<ActorId, ActorVersions> here) {
        Map<ActorId, Long> point = new HashMap<>();
        here.forEach((actor, versions) -> point.put(actor, versions.prefix()));
        return Heads.copyOf(point);
    }

    Map<ActorId, Long> point() {
        return point;
    }

    long startedAt() {
        return startedAt;
    }

    /** Records the versions that a member has. */
    void shown(ActorId member, Map<ActorId, ActorVersions> holds, Map<ActorId, ActorVersions> here) {
        Map<ActorId, RangeSet> lacking = new HashMap<>();
        holds.forEach((actor, versions) -> {
            RangeSet missing = versions.missingAt(here.getOrDefault(actor, ActorVersions.NONE));
            if (!missing.isEmpty()) {
                lacking.put(actor, missing);
            }
        });
        available.put(member, lacking);
        if (isHeld(holds) && passed.add(member)) {
            Map<ActorId, Long> heads = new HashMap<>();
            holds.forEach((actor, versions) -> heads.put(actor, versions.head()));
            needed = needed.join(heads);
        }
    }

    /** Returns whether these versions include everything up to the point. */
    boolean isHeld(Map<ActorId, ActorVersions> holds) {
        return point.entrySet().stream().allMatch(entry -> prefix(holds, entry.getKey()) >= entry.getValue());
    }

    /**
     * Returns whether all members have reached the point.
     *
     * @param known current members
     * @param exempt members that do not count, because they must start with an empty database
     * @param here versions applied here
     */
    boolean isPassed(MemberPresence known, Set<ActorId> exempt, Map<ActorId, ActorVersions> here) {
        available.keySet().retainAll(known.counted());
        return known.counted().stream().allMatch(member -> passed.contains(member) || exempt.contains(member))
                && needed.entrySet().stream()
                        .allMatch(entry -> prefix(here, entry.getKey()) >= entry.getValue()
                                || isRestLost(entry.getKey(), known, here));
    }

    /** Returns whether an actor is no member, and no member has any of its versions that this node lacks. */
    private boolean isRestLost(ActorId actor, MemberPresence known, Map<ActorId, ActorVersions> here) {
        RangeSet applied = here.getOrDefault(actor, ActorVersions.NONE).applied();
        return !known.counted().contains(actor)
                && available.values().stream().allMatch(versions -> versions.getOrDefault(actor, RangeSet.EMPTY)
                        .minus(applied)
                        .isEmpty());
    }

    /** Returns this epoch without actors that have been forgotten. */
    TombstoneEpoch without(Set<ActorId> forgotten) {
        TombstoneEpoch rest = new TombstoneEpoch(without(point, forgotten), startedAt);
        rest.passed.addAll(passed);
        rest.needed = Heads.copyOf(without(needed, forgotten));
        rest.available.putAll(available);
        return rest;
    }

    private static Map<ActorId, Long> without(Map<ActorId, Long> versions, Set<ActorId> forgotten) {
        Map<ActorId, Long> rest = new HashMap<>(versions);
        rest.keySet().removeAll(forgotten);
        return rest;
    }

    private static long prefix(Map<ActorId, ActorVersions> holds, ActorId actor) {
        return holds.getOrDefault(actor, ActorVersions.NONE).prefix();
    }
}
