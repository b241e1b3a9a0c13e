package dev.corrosion.protocol.membership;

import dev.corrosion.ActorId;
import java.util.UUID;

/** Pseudo-random numbers that all nodes compute alike (the finalizer of SplitMix64). */
public final class StableHash {

    private static final long GOLDEN = 0x9E3779B97F4A7C15L;

    private StableHash() {}

    public static long of(ActorId id) {
        UUID value = id.value();
        return mix(value.getMostSignificantBits() + mix(value.getLeastSignificantBits()));
    }

    public static long of(long hash, long salt) {
        return mix(hash + (salt + 1) * GOLDEN);
    }

    /** Lets each bit of the value affect the whole result. */
    public static long mix(long value) {
        long z = value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
