package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.ledger.VersionRange;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.sync.VersionSets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** A set of pending versions, by actor and version and in order of arrival. Not thread-safe. */
final class PendingVersions {

    private record Sender(ActorId peer, long task) {
        static Sender of(PendingVersion version) {
            return new Sender(version.received.from(), version.received.task());
        }
    }

    private final Map<ActorId, NavigableMap<Long, PendingVersion>> byActor = new LinkedHashMap<>();
    private final Map<ActorId, RangeSet> versions = new TreeMap<>();
    private final Set<PendingVersion> arrived = new LinkedHashSet<>();
    private final Set<PendingVersion> withPriority = new LinkedHashSet<>();

    /** One message of each sender. All that a peer has pushed, or has sent in one fetch, is admitted alike. */
    private final Map<Sender, ReceivedVersions> senders = new HashMap<>();

    private long bytes;

    /** Adds a version, unless it is here already. */
    void add(PendingVersion version) {
        if (byActor.computeIfAbsent(version.actor, actor -> new TreeMap<>()).putIfAbsent(version.range.first(), version)
                != null) {
            return;
        }
        versions.put(
                version.actor,
                versions.getOrDefault(version.actor, RangeSet.EMPTY).plus(version.range.first(), version.range.last()));
        arrived.add(version);
        senders.computeIfAbsent(Sender.of(version), sender -> version.received.with(new Changes(List.of())));
        if (version.priority) {
            withPriority.add(version);
        }
        bytes += version.bytes;
    }

    /** Removes those of the versions that are here. */
    void removeAll(Collection<PendingVersion> gone) {
        Map<ActorId, List<VersionRange>> ranges = new HashMap<>();
        for (PendingVersion version : gone) {
            if (arrived.remove(version)) {
                withPriority.remove(version);
                bytes -= version.bytes;
                byActor.computeIfPresent(version.actor, (actor, pending) -> {
                    pending.remove(version.range.first());
                    return pending.isEmpty() ? null : pending;
                });
                ranges.computeIfAbsent(version.actor, actor -> new ArrayList<>())
                        .add(version.range);
            }
        }
        ranges.forEach((actor, removed) -> VersionSets.subtract(versions, Map.of(actor, RangeSet.of(removed))));
        if (arrived.isEmpty()) {
            senders.clear();
        } else if (senders.size() > 2 * arrived.size()) {
            senders.keySet().retainAll(arrived.stream().map(Sender::of).collect(Collectors.toSet()));
        }
    }

    /** Returns the versions whose senders are not admitted. */
    List<PendingVersion> notAdmitted(Predicate<ReceivedVersions> admitted) {
        return senders.values().removeIf(admitted.negate())
                ? arrived.stream()
                        .filter(version -> !senders.containsKey(Sender.of(version)))
                        .toList()
                : List.of();
    }

    /** Returns the versions that lie within these. */
    List<PendingVersion> within(Map<ActorId, RangeSet> wanted) {
        List<PendingVersion> found = new ArrayList<>();
        byActor.forEach((actor, pending) -> {
            for (VersionRange range : wanted.getOrDefault(actor, RangeSet.EMPTY).ranges()) {
                pending.subMap(range.first(), true, range.last(), true).values().stream()
                        .filter(version -> version.range.last() <= range.last())
                        .forEach(found::add);
            }
        });
        return found;
    }

    /** Returns the versions of each actor, by their numbers. */
    Collection<NavigableMap<Long, PendingVersion>> byActor() {
        return byActor.values();
    }

    Map<ActorId, RangeSet> numbers() {
        return versions;
    }

    /** Returns all versions in order of arrival. */
    Set<PendingVersion> all() {
        return arrived;
    }

    /** Returns those with priority, in order of arrival. */
    Set<PendingVersion> withPriority() {
        return withPriority;
    }

    boolean isEmpty() {
        return arrived.isEmpty();
    }

    long bytes() {
        return bytes;
    }
}
