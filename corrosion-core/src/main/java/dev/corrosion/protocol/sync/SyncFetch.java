package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.Fingerprint;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.Changes;
import dev.corrosion.protocol.broadcast.EmptyVersions;
import java.util.List;

/**
 * Request for versions. Answered by {@link Changes} and {@link EmptyVersions} in the requested order.
 * The answer may end early; the requester then asks again.
 *
 * @param wanted versions that the sender is missing
 * @param horizon fingerprint of the sender's horizon
 */
public record SyncFetch(List<Wanted> wanted, Fingerprint horizon) implements SyncMessage {

    /** Requested versions of one actor. */
    public record Wanted(ActorId actor, RangeSet versions) {}

    public SyncFetch {
        wanted = List.copyOf(wanted);
    }
}
