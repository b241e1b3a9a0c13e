package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import dev.corrosion.protocol.broadcast.VersionId;
import dev.corrosion.protocol.broadcast.VersionPart;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** Event handled by the scheduler. */
public sealed interface SyncEvent {

    /** Start. */
    record Start() implements SyncEvent {}

    /** A member has appeared or restarted. */
    record PeerUp(ActorId peer, InetSocketAddress address) implements SyncEvent {}

    /** A link to a peer has been opened, so a request that failed with the last one may succeed now. */
    record Linked(ActorId peer) implements SyncEvent {}

    /** Only these members are compared with from now on, unless there is a reason to ask another. */
    record NeighboursChanged(Predicate<ActorId> neighbours) implements SyncEvent {}

    /** These members are in other regions from now on. */
    record RegionsChanged(Predicate<ActorId> far) implements SyncEvent {}

    /** A neighbour in this region is fetching these versions, or has ended its fetch if there are none. */
    record FetchedNearby(ActorId peer, Map<ActorId, RangeSet> versions) implements SyncEvent {}

    /** The running fetch from this peer has brought more than a few packets. */
    record ProvedLarge(ActorId peer) implements SyncEvent {}

    /** A member is gone. */
    record PeerGone(ActorId peer) implements SyncEvent {}

    /** A peer has versions that this node lacks. */
    record LackNoticed(ActorId peer) implements SyncEvent {}

    /**
     * A peer has these missing versions in memory.
     *
     * @param near whether the peer is in this region of a large cluster, and so announces soon after the tree delivers
     */
    record Announced(ActorId peer, InetSocketAddress address, List<VersionId> versions, boolean near)
            implements SyncEvent {}

    /** Broadcast has delivered these versions. */
    record Pushed(ActorId peer, List<VersionPart> versions) implements SyncEvent {}

    /** These versions are held back from now on, and wait for others. */
    record Held(Map<ActorId, RangeSet> versions, List<Awaited> awaited) implements SyncEvent {}

    /**
     * Held versions wait for versions of an actor, which their sender probably has.
     *
     * @param since tells one wait from the next
     */
    record Awaited(ActorId sender, ActorId actor, long since) {}

    /** A peer has announced a version that is too large to be pushed. */
    record Offered(ActorId peer, ActorId actor, long version) implements SyncEvent {}

    /**
     * Versions that were fetched from a peer are held back until further ones of that peer arrive.
     *
     * @param actors the authors of the held versions
     */
    record Needed(ActorId peer, Map<ActorId, RangeSet> versions, Set<ActorId> actors) implements SyncEvent {}

    /**
     * A comparison is complete.
     *
     * @param task task of {@link SyncEffect.Compare}
     * @param offered versions that the peer has and this node lacks; without empty entries
     */
    record Compared(long task, ActorId peer, Map<ActorId, RangeSet> offered) implements SyncEvent {}

    /** A frame of a response has arrived, so the task is in progress. */
    record Progressed(long task, ActorId peer) implements SyncEvent {}

    /**
     * A fetch is complete.
     *
     * @param task task of {@link SyncEffect.Fetch}
     * @param left requested versions that are still missing; without empty entries
     * @param large whether its changes took more than a few packets
     */
    record Fetched(long task, ActorId peer, Map<ActorId, RangeSet> left, boolean large) implements SyncEvent {}

    /** A comparison or fetch has failed. */
    record Failed(long task, ActorId peer) implements SyncEvent {}

    /** A snapshot of a peer's database is being fetched, which will contain most of the offered versions. */
    record CopyBegun() implements SyncEvent {}

    /** Timer of the periodic comparisons. */
    record Tick() implements SyncEvent {}

    /** Timer of the waits for versions that are on their way. */
    record Due() implements SyncEvent {}

    /** Check whether a task is still in progress. */
    record CheckProgress(long task, ActorId peer) implements SyncEvent {}
}
