package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The present members of a region and the trees that follow from them. Effectively immutable: trees are computed on
 * first use and cached. Not thread-safe.
 */
public final class Region {

    /**
     * Number of trees of a region. The hash of an origin's id selects one, which spreads the work of forwarding; there
     * are few enough to be recomputed with every change of the members.
     */
    static final int TREES = 64;

    private final String name;
    private final int relayCount;
    private final int fanOut;
    private final List<BroadcastPeer> members;
    private final Map<ActorId, Integer> indexes;
    private final long[] hashes;
    private final int hashCode;
    private final @Nullable RegionTree[] trees = new RegionTree[TREES];

    Region(String name, Collection<BroadcastPeer> places, int relayCount, int fanOut) {
        this.name = name;
        this.relayCount = relayCount;
        this.fanOut = fanOut;
        List<BroadcastPeer> sorted = new ArrayList<>(places);
        sorted.sort(Comparator.comparing(BroadcastPeer::id));
        this.members = List.copyOf(sorted);
        this.indexes = new HashMap<>(members.size() * 2);
        this.hashes = new long[members.size()];
        for (int i = 0; i < hashes.length; i++) {
            indexes.put(members.get(i).id(), i);
            hashes[i] = StableHash.of(members.get(i).id());
        }
        this.hashCode = members.hashCode();
    }

    public List<BroadcastPeer> members() {
        return members;
    }

    boolean contains(ActorId id) {
        return indexes.containsKey(id);
    }

    /** Returns the members to which an origin sends. */
    List<BroadcastPeer> relays(int tree) {
        return members.size() <= relayCount ? members : tree(tree).relays();
    }

    /** Returns the members to which this one forwards. */
    List<BroadcastPeer> children(ActorId member, int tree) {
        Integer index = indexes.get(member);
        return index == null || members.size() <= relayCount
                ? List.of()
                : tree(tree).children(index);
    }

    /**
     * Returns the member at this distance on the ring of ids, or null if the given one does not belong to the region.
     */
    @Nullable BroadcastPeer neighbour(ActorId member, int distance) {
        Integer index = indexes.get(member);
        return index == null ? null : members.get(Math.floorMod(index + distance, members.size()));
    }

    private RegionTree tree(int tree) {
        RegionTree known = trees[tree];
        if (known == null) {
            known = new RegionTree(members, hashes, tree, relayCount, fanOut);
            trees[tree] = known;
        }
        return known;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (other == this) {
            return true;
        }
        return other instanceof Region region
                && hashCode == region.hashCode
                && relayCount == region.relayCount
                && fanOut == region.fanOut
                && name.equals(region.name)
                && members.equals(region.members);
    }

    @Override
    public int hashCode() {
        return hashCode;
    }

    @Override
    public String toString() {
        return name + " with " + members.size() + " members";
    }
}
