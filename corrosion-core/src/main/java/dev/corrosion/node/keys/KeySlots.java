package dev.corrosion.node.keys;

import dev.corrosion.ActorId;
import dev.corrosion.protocol.membership.MemberRecord;
import dev.corrosion.protocol.membership.StableHash;
import java.util.Arrays;
import java.util.Collection;

/**
 * The slots, or lowest bits of keys, that one run of a node may use. In each tick, a run has two candidates that every node can
 * compute: its fixed slot, and a spare one that changes with the tick. It uses none that is a candidate of another run which it
 * knows. So two runs never make the same key if at least one of them knows the other.
 *
 * <p>All releases must compute the same candidates.
 */
final class KeySlots {

    static final int BITS = 12;

    /** Stands for a tick that the run must skip. */
    static final int NONE = -1;

    private static final int FIXED = 3072;
    private static final int SPARE = (1 << BITS) - FIXED;

    /** With more runs, hardly any tick would have a free spare slot. */
    private static final int MAX_OTHERS = 4096;

    private final long own;
    private final long[] others;
    private final boolean isFixedFree;

    /** Takes results of {@link #run}. */
    KeySlots(long own, Collection<Long> others) {
        this.own = own;
        this.others = others.stream()
                .mapToLong(Long::longValue)
                .filter(other -> other != own)
                .limit(MAX_OTHERS)
                .toArray();
        this.isFixedFree = Arrays.stream(this.others).noneMatch(other -> fixed(other) == fixed(own));
    }

    /** Returns the number that stands for a run. Its start tells apart the clones of a disk, which share an actor ID. */
    static long run(MemberRecord member) {
        return run(member.id(), member.startedAt());
    }

    static long run(ActorId actor, long startedAt) {
        return StableHash.of(StableHash.of(actor), startedAt);
    }

    /** Returns the slot for a key with this tick, or {@link #NONE}. */
    int at(long tick) {
        if (isFixedFree) {
            return fixed(own);
        }
        int slot = spare(own, tick);
        for (long other : others) {
            if (spare(other, tick) == slot) {
                return NONE;
            }
        }
        return slot;
    }

    private static int fixed(long run) {
        return Math.floorMod(run, FIXED);
    }

    private static int spare(long run, long tick) {
        return FIXED + Math.floorMod(StableHash.of(run, tick), SPARE);
    }
}
