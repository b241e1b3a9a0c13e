package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import java.util.List;

/**
 * Request for versions. Answered by {@link Changes} and {@link EmptyVersions} for those that the peer has. The answer may
 * end early; the requester then asks again.
 *
 * @param wanted versions that the sender is missing
 * @param horizon fingerprint of the sender's horizon
 * @param buckets the sums of the sender's ledger. The answer begins with {@link SyncHolds} for the
 *     buckets that differ, and ends with another if it was not read at once. The last one has every version that may
 *     have overwritten a part of the answer
 */
public record SyncFetch(List<Wanted> wanted, Fingerprint horizon, SyncBuckets buckets) implements SyncMessage {

    /** End of a range that asks for all versions that the peer has from its start. */
    public static final long LATEST = 1L << 59;

    /** Requested versions of one actor. */
    public record Wanted(ActorId actor, RangeSet versions) {}

    public SyncFetch {
        wanted = List.copyOf(wanted);
    }

    public boolean asksForLatest() {
        return wanted.stream().anyMatch(one -> one.versions().contains(LATEST));
    }
}
