package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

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

    /** Returns the topology of these members. Unchanged regions are reused with their computed trees. */
    public Topology of(Collection<BroadcastPeer> places) {
        Map<String, List<BroadcastPeer>> byRegion = new TreeMap<>();
        for (BroadcastPeer place : places) {
            byRegion.computeIfAbsent(place.region(), name -> new ArrayList<>()).add(place);
        }
        SortedMap<String, Region> next = new TreeMap<>();
        byRegion.forEach((name, members) -> {
            Region region = region(name, members);
            Region before = regions.get(name);
            next.put(name, region.equals(before) ? before : region);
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
            next.put(name, interned.apply(region(name, members)));
        }
        return new Topology(options, next);
    }

    private Region region(String name, List<BroadcastPeer> members) {
        return new Region(name, members, options.relays(), options.fanOut());
    }

    /** Returns whether origins send to all members directly. */
    boolean isDirect() {
        return size <= options.directMembers();
    }

    @Nullable Region region(String name) {
        return regions.get(name);
    }

    /** Returns the tree used for versions of this origin. */
    static int treeOf(ActorId origin) {
        return (int) (StableHash.of(StableHash.of(origin), Region.TREES) >>> 1) & (Region.TREES - 1);
    }

    /** Returns the members to which an origin sends its own versions. */
    List<BroadcastPeer> targets(ActorId origin, String ownRegion) {
        List<BroadcastPeer> targets = new ArrayList<>();
        int tree = treeOf(origin);
        for (Region region : regions.values()) {
            targets.addAll(isDirect() ? region.members() : region.relays(tree));
        }
        if (!isDirect()) {
            targets.addAll(children(origin, ownRegion, tree));
        }
        targets.removeIf(place -> place.id().equals(origin));
        return targets;
    }

    /** Returns the members to which this one forwards versions of this tree; empty if it is unknown itself. */
    List<BroadcastPeer> children(ActorId member, String itsRegion, int tree) {
        Region region = regions.get(itsRegion);
        return region == null || isDirect() ? List.of() : region.children(member, tree);
    }

    /** Returns the region whose relays are informed by those of the given one, or null if there is only one region. */
    @Nullable Region watched(String by, int tree) {
        if (regions.size() < 2 || !regions.containsKey(by)) {
            return null;
        }
        List<Region> all = List.copyOf(regions.values());
        int at = regions.headMap(by).size();
        return all.get((at + 1 + tree % (all.size() - 1)) % all.size());
    }
}
