package dev.corrosion.broadcast;

import dev.corrosion.protocol.membership.Rings;
import java.util.Arrays;

/**
 * A spanning tree of a region, found by breadth-first search over its {@link Rings}. All trees of a region therefore share the same
 * few links. The tree has no direction: a version enters at any member, or at several, and spreads along all edges.
 */
final class RegionTree {

    private static final int UNREACHED = -1;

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
}
