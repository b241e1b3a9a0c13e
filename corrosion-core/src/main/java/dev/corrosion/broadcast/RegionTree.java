package dev.corrosion.broadcast;

import dev.corrosion.protocol.membership.Rings;
import java.util.Arrays;

/**
 * A spanning tree of a region, found by breadth-first search over its {@link Rings}. All trees of a region therefore share the same
 * few links. The tree has no direction: a version enters at any member, or at several, and spreads along all edges.
 */
final class RegionTree {

    private static final int UNREACHED = -1;
    private static final int NONE = -1;

    private final int[] parents;

    RegionTree(Rings rings, int root) {

        this.parents = new int[rings.size()];
        Arrays.fill(parents, UNREACHED);
        parents[root] = root;
        int[] queue = new int[rings.size()];
        queue[0] = root;
        int reached = 1;
        for (int i = 0; reached < queue.length; i++) {
            for (int next : rings.adjacent(queue[i])) {
                if (parents[next] == UNREACHED) {
                    parents[next] = queue[i];
                    queue[reached++] = next;
                }
            }
        }
    }

    /** Returns whether the tree has an edge between two different members. */
    boolean connects(int one, int other) {
        return parents[one] == other || parents[other] == one;
    }

    /**
     * Returns the neighbour that announces each version to a leaf, or a negative number if the member is no leaf. It is in another
     * branch of the root if possible, so that the death of one member does not cut off both.
     */
    int announcerOf(int member, int[] neighbours) {
        int announcer = NONE;
        for (int other : neighbours) {
            if (parents[other] == member) {
                return NONE;
            }
            if (!connects(member, other) && (announcer == NONE || isRootOrInSameBranch(announcer, member))) {
                announcer = other;
            }
        }
        return announcer;
    }

    private boolean isRootOrInSameBranch(int other, int member) {
        return parents[other] == other || branchOf(other) == branchOf(member);
    }

    /** Returns the child of the root below which a member is. */
    private int branchOf(int member) {
        int branch = member;
        while (parents[parents[branch]] != parents[branch]) {
            branch = parents[branch];
        }
        return branch;
    }
}
