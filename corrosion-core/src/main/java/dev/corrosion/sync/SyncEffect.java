package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.Want;
import dev.corrosion.protocol.sync.FetchNotice;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;

/** Effect requested by the scheduler. */
public sealed interface SyncEffect {

    /**
     * Compare ledgers with this peer; ends with {@link SyncEvent.Compared} or {@link SyncEvent.Failed}.
     *
     * @param lacking whether the peer is known to have missing versions
     */
    record Compare(long task, ActorId peer, InetSocketAddress address, boolean lacking) implements SyncEffect {}

    /**
     * Fetch these versions; ends with {@link SyncEvent.Fetched} or {@link SyncEvent.Failed}.
     *
     * @param followed actors whose latest versions are wanted too, each with the versions that other peers have offered
     */
    record Fetch(
            long task,
            ActorId peer,
            InetSocketAddress address,
            Map<ActorId, RangeSet> wanted,
            Map<ActorId, RangeSet> followed)
            implements SyncEffect {}

    /** Request announced versions, which broadcast then delivers. */
    record Request(InetSocketAddress address, Want versions) implements SyncEffect {}

    /** Tell the neighbours in this region what this node is fetching. */
    record Notify(FetchNotice notice) implements SyncEffect {}

    /** Cancel a task. */
    record Cancel(long task) implements SyncEffect {}

    /** Return with this event after the delay. */
    record StartTimer(Duration delay, SyncEvent event) implements SyncEffect {}
}
