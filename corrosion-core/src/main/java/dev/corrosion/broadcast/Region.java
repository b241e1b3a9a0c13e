package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.Rings;
import dev.corrosion.protocol.membership.StableHash;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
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
    private final List<BroadcastPeer> members;
    private final Rings rings;
    private final int hashCode;
    private final @Nullable RegionTree[] trees = new RegionTree[TREES];

    Region(String name, Collection<BroadcastPeer> places) {
        this.name = name;
        this.members =
                places.stream().sorted(Comparator.comparing(BroadcastPeer::id)).toList();
        this.rings = new Rings(members.stream().map(BroadcastPeer::id).toList());
        this.hashCode = members.hashCode();
    }

    /** Returns the members, ordered by ID. */
    public List<BroadcastPeer> members() {
        return members;
    }

    Rings rings() {
        return rings;
    }

    boolean contains(ActorId id) {
        return rings.indexOf(id) >= 0;
    }

    /** Returns the members that hold the bridges to another region. Rendezvous hashing keeps them while other members change. */
    List<BroadcastPeer> gateways(Region other, int count) {
        return Arrays.stream(first(other.name.hashCode(), count))
                .mapToObj(members::get)
                .toList();
    }

    /** Returns the tree for the versions of an origin, which need not be a known member. */
    RegionTree treeOf(ActorId origin) {
        int tree = Math.floorMod(StableHash.of(origin), TREES);
        RegionTree known = trees[tree];
        if (known == null) {
            known = new RegionTree(rings, first(tree, 1)[0]);
            trees[tree] = known;
        }
        return known;
    }

    /** Returns the indexes of the members with the smallest hashes. */
    private int[] first(long salt, int count) {
        long[] hashes = new long[members.size()];
        Arrays.setAll(hashes, i -> StableHash.of(StableHash.of(rings.id(i)), salt));
        int[] first = new int[count];
        for (int rank = 0; rank < count; rank++) {
            for (int i = 1; i < hashes.length; i++) {
                if (hashes[i] < hashes[first[rank]]) {
                    first[rank] = i;
                }
            }
            hashes[first[rank]] = Long.MAX_VALUE;
        }
        return first;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        if (other == this) {
            return true;
        }
        return other instanceof Region region
                && hashCode == region.hashCode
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
