package dev.corrosion.sync;

import dev.corrosion.ActorId;
import dev.corrosion.ledger.RangeSet;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** State of one peer in the scheduler. */
final class SyncPeer {

    enum Phase {
        IDLE,
        COMPARING,
        FETCHING
    }

    final ActorId id;
    final InetSocketAddress address;
    final ChunkSize chunk = new ChunkSize();

    Phase phase = Phase.IDLE;

    /** Running task, unless the phase is idle. */
    long task;

    long begunAt;
    long progressedAt;

    /** Whether to compare with this peer when there is capacity. */
    boolean wanted;

    /** Whether the peer has shown versions that are missing here. */
    boolean lacking;

    /** Whether a comparison has succeeded, and no task has failed since. */
    boolean compared;

    /** Last time at which this node compared with the peer, or had nothing to fetch from it. */
    long freeAt;

    /** Whether the offers include versions that the peer has shown since that comparison. */
    boolean announcing;

    /** Whether broadcast has announced one of these, which makes this node the one that fetches it for its branch of the tree. */
    boolean pushesHeads;

    int failures;
    long restUntil;

    /** Known versions that the peer has and this node lacks. */
    final Map<ActorId, RangeSet> offers = new TreeMap<>();

    /** Versions requested from this peer, and from no other. */
    Map<ActorId, RangeSet> claim = Map.of();

    /** Actors whose latest versions are requested from this peer, and from no other. */
    Set<ActorId> followed = Set.of();

    SyncPeer(ActorId id, InetSocketAddress address) {
        this.id = id;
        this.address = address;
    }

    boolean isBusy() {
        return phase != Phase.IDLE;
    }

    /**
     * Adds offers without a comparison. Returns false if one must come first, to align the horizons and to exchange the
     * declarations of tables.
     */
    boolean announce(Map<ActorId, RangeSet> versions, long now) {
        if (compared) {
            if (!isBusy() && offers.isEmpty()) {
                freeAt = now;
                pushesHeads = false;
            }
            announcing = true;
            VersionSets.add(offers, versions);
        }
        return compared;
    }

    /** Returns whether the latest versions of the actor are being fetched from this peer, or are about to be. */
    boolean delivers(ActorId actor) {
        return followed.contains(actor) || (announcing && offers.containsKey(actor));
    }

    boolean isResting(long now) {
        return failures > 0 && now - restUntil < 0;
    }

    void begin(Phase phase, long task, long now) {
        this.phase = phase;
        this.task = task;
        this.begunAt = now;
        this.progressedAt = now;
    }

    void end() {
        phase = Phase.IDLE;
        claim = Map.of();
        followed = Set.of();
    }

    /** Removes versions that are no longer expected from this peer. */
    void forget(Map<ActorId, RangeSet> versions) {
        VersionSets.subtract(offers, versions);
    }
}
