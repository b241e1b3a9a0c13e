package dev.corrosion.ledger;

import dev.corrosion.ActorId;
import java.nio.ByteBuffer;
import java.util.Set;

/**
 * Digest of a ledger with a fixed size of 2 KiB: the actors are distributed over {@link #BUCKETS} buckets, each with
 * the sum of its actors' hashes. Two nodes with equal sums have the same versions; where a sum differs, the actors of
 * that bucket are compared. With few actors, buckets are combined into fewer, larger ones. Immutable.
 */
public final class LedgerDigest {

    /** Finest division, as a power of two. */
    public static final int MAX_BITS = 8;

    static final int BUCKETS = 1 << MAX_BITS;

    /** Approximate number of actors per bucket that {@link #bits} aims at. */
    private static final int ACTORS_PER_BUCKET = 8;

    /** Mixes ids in which some bits are constant. */
    private static final long MIX = 0x9E3779B97F4A7C15L;

    private final Fingerprint whole;
    private final long[] sums;

    private LedgerDigest(Fingerprint whole, long[] sums) {
        this.whole = whole;
        this.sums = sums;
    }

    /** Returns the sum over all actors. */
    public Fingerprint whole() {
        return whole;
    }

    /** Returns the recommended number of buckets for this many actors, as a power of two. */
    public static int bits(int actors) {
        int bits = 0;
        while (bits < MAX_BITS && actors > ACTORS_PER_BUCKET << bits) {
            bits++;
        }
        return bits;
    }

    /** Returns the bucket of an actor. */
    public static int bucket(ActorId actor, int bits) {
        long id = actor.value().getMostSignificantBits()
                ^ Long.rotateLeft(actor.value().getLeastSignificantBits(), 32);
        return (int) ((id * MIX) >>> (Long.SIZE - MAX_BITS)) >>> (MAX_BITS - bits);
    }

    /** Returns the sums of all buckets of a division. */
    public long[] buckets(int bits) {
        if (bits < 0 || bits > MAX_BITS) {
            throw new IllegalArgumentException("invalid number of buckets: " + bits);
        }
        long[] folded = new long[1 << bits];
        for (int i = 0; i < BUCKETS; i++) {
            folded[i >>> (MAX_BITS - bits)] += sums[i];
        }
        return folded;
    }

    /** Returns the sum of all buckets except these. */
    public long rest(int bits, Set<Integer> without) {
        long[] folded = buckets(bits);
        long rest = 0;
        for (int i = 0; i < folded.length; i++) {
            rest += without.contains(i) ? 0 : folded[i];
        }
        return rest;
    }

    private static Fingerprint hash(ActorId actor, ActorVersions versions) {
        ByteBuffer bytes = ByteBuffer.allocate(ActorId.BYTES
                + Long.BYTES
                + 2 * Long.BYTES * versions.gaps().ranges().size());
        bytes.put(actor.bytes()).putLong(versions.head());
        for (VersionRange gap : versions.gaps().ranges()) {
            bytes.putLong(gap.first()).putLong(gap.last());
        }
        return Fingerprint.of(bytes.flip());
    }

    /** Mutable sums of a ledger. Not thread-safe. */
    static final class Sums {

        private final long[] buckets = new long[BUCKETS];
        private Fingerprint whole = Fingerprint.NONE;

        void add(ActorId actor, ActorVersions versions) {
            Fingerprint hash = hash(actor, versions);
            whole = whole.plus(hash);
            buckets[bucket(actor, MAX_BITS)] += hash.high();
        }

        void remove(ActorId actor, ActorVersions versions) {
            Fingerprint hash = hash(actor, versions);
            whole = whole.minus(hash);
            buckets[bucket(actor, MAX_BITS)] -= hash.high();
        }

        LedgerDigest digest() {
            return new LedgerDigest(whole, buckets.clone());
        }
    }
}
