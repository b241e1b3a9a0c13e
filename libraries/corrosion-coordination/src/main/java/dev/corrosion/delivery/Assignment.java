package dev.corrosion.delivery;

import java.util.List;
import java.util.Set;

/**
 * Rows that this instance may handle now: those for which it has the highest weight (rendezvous hashing), so that only the
 * rows of an instance that comes or goes move.
 *
 * @param active false if it may handle none
 * @param seed number of this instance
 * @param rivals numbers of the other instances that may handle rows
 * @param busy keys of rows that others are still handling, although they do not belong to them any more
 */
record Assignment(boolean active, long seed, List<Long> rivals, Set<String> busy) {

    static final Assignment NOTHING = new Assignment(false, 0, List.of(), Set.of());

    Assignment {
        rivals = List.copyOf(rivals);
        busy = Set.copyOf(busy);
    }

    boolean isMine(String key) {
        if (!active || busy.contains(key)) {
            return false;
        }
        long weight = weight(seed, key);
        for (long rival : rivals) {
            if (weight(rival, key) > weight) {
                return false;
            }
        }
        return true;
    }

    /** Mixes the bits as SplitMix64 does. Different instances have different weights, since this is a bijection. */
    static long weight(long seed, String key) {
        long mixed = seed + key.hashCode() * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
