package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.RangeSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Operations on maps from actors to versions that contain no empty entries. */
public final class VersionSets {

    private VersionSets() {}

    public static long size(Map<ActorId, RangeSet> ranges) {
        return ranges.values().stream().mapToLong(RangeSet::size).sum();
    }

    public static void subtract(Map<ActorId, RangeSet> from, Map<ActorId, RangeSet> what) {
        what.forEach((actor, versions) -> from.computeIfPresent(actor, (id, before) -> {
            RangeSet rest = before.minus(versions);
            return rest.isEmpty() ? null : rest;
        }));
    }

    public static Map<ActorId, RangeSet> minus(Map<ActorId, RangeSet> of, Map<ActorId, RangeSet> what) {
        Map<ActorId, RangeSet> rest = new TreeMap<>(of);
        subtract(rest, what);
        return rest;
    }

    public static void add(Map<ActorId, RangeSet> to, Map<ActorId, RangeSet> what) {
        what.forEach((actor, versions) -> to.merge(actor, versions, RangeSet::plus));
    }

    /** Returns the versions that are not applied according to a ledger. */
    public static Map<ActorId, RangeSet> missing(Map<ActorId, RangeSet> of, Function<ActorId, ActorVersions> ledger) {
        Map<ActorId, RangeSet> missing = new TreeMap<>(of);
        missing.replaceAll(
                (actor, versions) -> versions.minus(ledger.apply(actor).applied()));
        missing.values().removeIf(RangeSet::isEmpty);
        return missing;
    }

    /** Returns the oldest versions, distributed evenly among the actors, so that none waits for a busy one. */
    static Map<ActorId, RangeSet> oldest(Map<ActorId, RangeSet> of, long versions) {
        Map<ActorId, RangeSet> taken = new TreeMap<>();
        long share = Math.max(1, versions / Math.max(1, of.size()));
        long left = versions;
        for (Map.Entry<ActorId, RangeSet> entry : of.entrySet()) {
            if (left <= 0) {
                break;
            }
            RangeSet some = entry.getValue().oldest(Math.min(share, left));
            taken.put(entry.getKey(), some);
            left -= some.size();
        }
        return taken;
    }
}
