package dev.corrosion.protocol.sync;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.Tombstones.Epoch;
import dev.corrosion.ledger.ActorVersions;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Answer to a {@link SyncRequest}: the sender's ledger of the requested actors.
 *
 * @param holds applied versions by actor
 * @param databaseBytes size of the sender's database, which is the cost of a snapshot
 * @param epoch the sender's epoch of tombstone collection, which a new node continues; null for others
 * @param consistent false if the sender has applied versions without others that they depend on, so that rows in
 *     them may lack values
 * @param phase whether the sender has received the data of the cluster itself
 * @param confirmed the same, if neither a timeout nor the copy of a node that has stopped waiting counts
 * @param quorum whether the sender has a majority
 */
public record SyncHolds(
        Map<ActorId, ActorVersions> holds,
        long databaseBytes,
        @Nullable Epoch epoch,
        boolean consistent,
        SyncPhase phase,
        SyncPhase confirmed,
        QuorumView quorum)
        implements SyncMessage {

    public SyncHolds {
        holds = Collections.unmodifiableMap(new TreeMap<>(holds));
    }

    /** Creates the answer of a complete and consistent node. */
    public SyncHolds(Map<ActorId, ActorVersions> holds, long databaseBytes, @Nullable Epoch epoch) {
        this(holds, databaseBytes, epoch, true, SyncPhase.COMPLETE, SyncPhase.COMPLETE, QuorumView.COMPLETE);
    }

    /** Creates an answer without an epoch. */
    public SyncHolds(Map<ActorId, ActorVersions> holds, long databaseBytes) {
        this(holds, databaseBytes, null);
    }
}
