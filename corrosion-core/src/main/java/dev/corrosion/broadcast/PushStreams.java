package dev.corrosion.broadcast;

import dev.corrosion.ActorId;
import dev.corrosion.internal.BoundedMap;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.VersionId;
import java.util.Map;

/**
 * Knows which versions are on their way. Pushed versions of an origin arrive in order, so while they keep arriving, the later ones are
 * queued behind them. A request for one of those would put a second copy on the same slow link.
 */
final class PushStreams {

    /** Time that the next version may take for each byte of the last one. That is a few milliseconds for one row, and 2 s for a full frame. */
    private static final long NANOS_PER_BYTE = 30_000;

    private static final int MAX_ORIGINS = 1024;

    private record Last(long version, long nextDue) {}

    private final Map<ActorId, Last> origins = BoundedMap.fifo(MAX_ORIGINS);

    /** Records a version that has arrived without a request. A small one does not replace a large one, which may have taken a longer path. */
    void arrived(VersionId id, int bytes, long now) {
        origins.merge(
                id.actor(),
                new Last(id.version(), now + NANOS_PER_BYTE * Math.min(bytes, Broadcast.MAX_FRAME_BYTES)),
                (old, next) -> next.nextDue() >= old.nextDue() ? next : old);
    }

    boolean isOnItsWay(VersionId id, long now) {
        Last last = origins.get(id.actor());
        return last != null && id.version() > last.version() && now < last.nextDue();
    }

    /** Returns those versions of an origin that are not on their way. */
    RangeSet notOnTheirWay(ActorId origin, RangeSet versions, long now) {
        Last last = origins.get(origin);
        return last != null && now < last.nextDue()
                ? versions.intersect(RangeSet.EMPTY.plus(1, last.version()))
                : versions;
    }
}
