package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.ActorVersions;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.Horizon;
import dev.corrosion.ledger.LedgerDigest;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Request that compares the ledgers of some actors. Answered by {@link SyncHolds}, by {@link HorizonMismatch} if the
 * horizons differ, or by {@link SyncBuckets} if the ledgers of the other actors have become different.
 *
 * @param bits number of buckets into which actors are divided, as a power of two
 * @param buckets buckets of the compared actors
 * @param rest sum of the other buckets, so that the request describes the whole ledger of the sender
 * @param holds applied versions by actor
 * @param horizon fingerprint of the sender's horizon; changes are only sent to nodes with the same horizon
 * @param collected the sender's full horizon; null if the receiver's is expected to be equal
 */
public record SyncRequest(
        int bits,
        Set<Integer> buckets,
        long rest,
        Map<ActorId, ActorVersions> holds,
        Fingerprint horizon,
        @Nullable Horizon collected)
        implements SyncMessage {

    public SyncRequest {
        if (bits < 0 || bits > LedgerDigest.MAX_BITS) {
            throw new IllegalArgumentException("invalid number of buckets 2^" + bits);
        }
        buckets = Collections.unmodifiableSet(new TreeSet<>(buckets));
        holds = Collections.unmodifiableMap(new TreeMap<>(holds));
    }
}
