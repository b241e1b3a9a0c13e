package dev.corrosion.ledger;

import dev.corrosion.internal.Sha256;
import java.nio.ByteBuffer;
import java.security.MessageDigest;

/**
 * 128-bit hash of a set. The hashes of the members are added, so their order is irrelevant and a member is removed by
 * subtraction (AdHash: Bellare and Micciancio, 1997). Nodes of a cluster trust each other, so deliberate collisions are
 * not a concern, and accidental ones do not occur.
 */
public record Fingerprint(long high, long low) {

    /** Length on the wire. */
    public static final int BYTES = 16;

    /** Fingerprint of the empty set. */
    public static final Fingerprint NONE = new Fingerprint(0, 0);

    /**
     * Returns the fingerprint of a member from the bytes between position and limit: the first half of their SHA-256.
     */
    public static Fingerprint of(ByteBuffer member) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(member);
        ByteBuffer hash = ByteBuffer.wrap(digest.digest());
        return new Fingerprint(hash.getLong(), hash.getLong());
    }

    public Fingerprint plus(Fingerprint other) {
        return new Fingerprint(high + other.high, low + other.low);
    }

    Fingerprint minus(Fingerprint other) {
        return new Fingerprint(high - other.high, low - other.low);
    }
}
