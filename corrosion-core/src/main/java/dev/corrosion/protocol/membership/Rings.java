package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * Members in three circular orders that all nodes compute alike (Suresh et al., "Stable and Consistent Membership at Scale with
 * Rapid", 2018). Members that are adjacent on a ring are neighbours. The resulting graph has short paths, and a member that joins or
 * leaves changes only the edges next to it. Immutable.
 */
public final class Rings {

    public static final int COUNT = 3;

    private final List<ActorId> ids;

    /** For each ring, the member at each position, and the position of each member. A member is an index of {@link #ids}. */
    private final int[][] members = new int[COUNT][];

    private final int[][] positions = new int[COUNT][];

    /** @param sorted the members in ascending order, which is ring 0 */
    public Rings(List<ActorId> sorted) {
        this.ids = List.copyOf(sorted);
        for (int ring = 0; ring < COUNT; ring++) {
            // The upper half of a key decides the order, and the lower half names the member.
            long[] keys = new long[ids.size()];
            for (int i = 0; i < keys.length; i++) {
                keys[i] = (ring == 0 ? 0 : StableHash.of(StableHash.of(ids.get(i)), -ring) << Integer.SIZE) | i;
            }
            Arrays.sort(keys);
            members[ring] = new int[keys.length];
            positions[ring] = new int[keys.length];
            for (int position = 0; position < keys.length; position++) {
                members[ring][position] = (int) keys[position];
                positions[ring][(int) keys[position]] = position;
            }
        }
    }

    /** Returns the order of ring 0, beginning with the successor of a member. */
    public static Comparator<ActorId> after(ActorId member) {
        return Comparator.<ActorId, Boolean>comparing(id -> id.compareTo(member) <= 0)
                .thenComparing(id -> id);
    }

    public int size() {
        return ids.size();
    }

    /** Returns the index of a member; negative if it is none. */
    public int indexOf(ActorId id) {
        return Collections.binarySearch(ids, id);
    }

    public ActorId id(int member) {
        return ids.get(member);
    }

    /** Returns the member that follows another at this distance, or precedes it if the distance is negative. */
    public int next(int member, int ring, int distance) {
        return members[ring][Math.floorMod(positions[ring][member] + distance, ids.size())];
    }

    /** Returns the successor and the predecessor on each ring. They may coincide. */
    public int[] adjacent(int member) {
        int[] adjacent = new int[2 * COUNT];
        Arrays.setAll(adjacent, i -> next(member, i / 2, i % 2 == 0 ? 1 : -1));
        return adjacent;
    }
}
