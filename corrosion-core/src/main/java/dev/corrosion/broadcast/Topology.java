package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Regions with their members as one node sees them, and the paths of broadcasts through them. Equal views give equal
 * paths. Immutable; a changed member creates a new topology that shares all other regions.
 */
public final class Topology {

    private final BroadcastOptions options;
    private final SortedMap<String, Region> regions;
    private final int size;

    private Topology(BroadcastOptions options, SortedMap<String, Region> regions) {
        this.options = options;
        this.regions = regions;
        this.size = regions.values().stream().mapToInt(r -> r.members().size()).sum();
    }

    /** Returns a topology without members. */
    public static Topology empty(BroadcastOptions options) {
        return new Topology(options, new TreeMap<>());
    }

    /**
     * Returns the topology of these members. Unchanged regions are reused with their computed trees. Members without a region count as
     * members of the largest one, so that a new node needs no bridges of its own while it looks for its region.
     */
    public Topology of(Collection<BroadcastPeer> places) {
        Map<String, List<BroadcastPeer>> byRegion = new HashMap<>();
        for (BroadcastPeer place : places) {
            byRegion.computeIfAbsent(place.region(), name -> new ArrayList<>()).add(place);
        }
        List<BroadcastPeer> unlabelled = byRegion.size() > 1 ? byRegion.remove("") : null;
        if (unlabelled != null) {
            Collections.max(new TreeMap<>(byRegion).values(), Comparator.comparingInt(List::size))
                    .addAll(unlabelled);
        }
        SortedMap<String, Region> next = new TreeMap<>();
        byRegion.forEach((name, members) -> {
            members.sort(Comparator.comparing(BroadcastPeer::id));
            Region before = regions.get(name);
            next.put(name, before != null && before.members().equals(members) ? before : new Region(name, members));
        });
        return new Topology(options, next);
    }

    /** Returns a copy with an additional member. */
    public Topology with(BroadcastPeer place, UnaryOperator<Region> interned) {
        Region before = regions.get(place.region());
        List<BroadcastPeer> members = before == null ? new ArrayList<>() : new ArrayList<>(before.members());
        members.removeIf(member -> member.id().equals(place.id()));
        members.add(place);
        return replaced(place.region(), members, interned);
    }

    /** Returns a copy without a member. */
    public Topology without(BroadcastPeer place, UnaryOperator<Region> interned) {
        Region before = regions.get(place.region());
        if (before == null || !before.contains(place.id())) {
            return this;
        }
        List<BroadcastPeer> members = new ArrayList<>(before.members());
        members.removeIf(member -> member.id().equals(place.id()));
        return replaced(place.region(), members, interned);
    }

    private Topology replaced(String name, List<BroadcastPeer> members, UnaryOperator<Region> interned) {
        SortedMap<String, Region> next = new TreeMap<>(regions);
        if (members.isEmpty()) {
            next.remove(name);
        } else {
            next.put(name, interned.apply(new Region(name, members)));
        }
        return new Topology(options, next);
    }

    /** Returns the members to which a member sends. */
    public Routes routesOf(ActorId member) {
        return new Routes(member, regions.values(), size <= options.directMembers(), options.bridges());
    }
}
