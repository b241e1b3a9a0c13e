package dev.corrosion.protocol.sync;

import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.LedgerDigest;
import java.util.List;

/**
 * Answer to a {@link SyncDigest} or {@link SyncRequest} if the ledgers differ: the sums of the sender's buckets of
 * actors, see {@link LedgerDigest}.
 *
 * @param sums one for each bucket; their number is a power of two
 * @param horizon fingerprint of the sender's horizon
 */
public record SyncBuckets(List<Long> sums, Fingerprint horizon) implements SyncMessage {

    public SyncBuckets {
        sums = List.copyOf(sums);
        if (Integer.bitCount(sums.size()) != 1 || sums.size() > 1 << LedgerDigest.MAX_BITS) {
            throw new IllegalArgumentException("invalid number of buckets " + sums.size());
        }
    }

    /** Returns the number of buckets, as a power of two. */
    public int bits() {
        return Integer.numberOfTrailingZeros(sums.size());
    }
}
