package dev.corrosion.crdt.replica;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.Change;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Models the versions that a node has merged, and the parts of incomplete ones, with plain sets. */
final class ModelVersions {

    private final Map<ActorId, BitSet> merged = new TreeMap<>();
    private final Map<List<Object>, List<VersionPart>> parts = new HashMap<>();

    ModelVersions copy() {
        ModelVersions copy = new ModelVersions();
        merged.forEach((actor, versions) -> copy.merged.put(actor, (BitSet) versions.clone()));
        parts.forEach((version, list) -> copy.parts.put(version, new ArrayList<>(list)));
        return copy;
    }

    void merged(ActorId actor, long first, long last) {
        merged.computeIfAbsent(actor, id -> new BitSet()).set((int) first, (int) last + 1);
        for (long version = first; version <= last; version++) {
            parts.remove(List.of(actor, version));
        }
    }

    /** Returns the changes to merge now, or null if the version has been merged or is not complete yet. */
    @Nullable List<Change> take(VersionPart part) {
        if (merged.getOrDefault(part.actor(), new BitSet()).get((int) part.version())) {
            return null;
        }
        List<VersionPart> available = List.of(part);
        if (!part.isWhole()) {
            available = parts.computeIfAbsent(List.of(part.actor(), part.version()), version -> new ArrayList<>());
            available.removeIf(old -> old.fromSeq() == part.fromSeq() && old.toSeq() == part.toSeq());
            available.add(part);
            if (!isWhole(available)) {
                return null;
            }
        }
        List<Change> changes = available.stream()
                .sorted(Comparator.comparingLong(VersionPart::fromSeq).thenComparingLong(VersionPart::toSeq))
                .flatMap(one -> one.changes().stream())
                .toList();
        merged(part.actor(), part.version(), part.version());
        return changes;
    }

    private static boolean isWhole(List<VersionPart> parts) {
        BitSet covered = new BitSet();
        parts.forEach(part -> covered.set((int) part.fromSeq(), (int) part.toSeq() + 1));
        return parts.stream().anyMatch(part -> part.last() && covered.nextClearBit(0) >= part.fromSeq());
    }

    /** Returns the merged versions of all actors but one as text. */
    Map<ActorId, String> mergedOfOthers(ActorId self) {
        Map<ActorId, String> shown = new TreeMap<>();
        merged.forEach((actor, versions) -> {
            List<VersionRange> ranges = new ArrayList<>();
            for (int from = versions.nextSetBit(0); from >= 0; ) {
                int end = versions.nextClearBit(from);
                ranges.add(new VersionRange(from, end - 1L));
                from = versions.nextSetBit(end);
            }
            if (!actor.equals(self) && !ranges.isEmpty()) {
                shown.put(actor, ranges.toString());
            }
        });
        return shown;
    }

    /** Returns the applied versions of a ledger in the same form. */
    static Map<ActorId, String> shown(Map<ActorId, ActorVersions> holds, ActorId self) {
        Map<ActorId, String> shown = new TreeMap<>();
        holds.forEach((actor, versions) -> {
            if (!actor.equals(self) && !versions.applied().isEmpty()) {
                shown.put(actor, versions.applied().ranges().toString());
            }
        });
        return shown;
    }
}
