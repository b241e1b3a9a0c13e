package dev.corrosion.sync;

import dev.corrosion.ActorId;
import java.util.List;

/** Input of the {@link SnapshotScheduler}. */
public sealed interface SnapshotEvent {

    /** Whether a snapshot is less work than the missing versions. */
    enum Gain {
        NO,
        IF_JOINING,
        YES
    }

    /**
     * The ledger was compared with that of a peer with the same horizon.
     *
     * @param peerBytes size of the peer's database
     * @param stillJoining whether a node that was joining still counts as such
     * @param far whether the peer is in another region
     * @param nearby the neighbours in the region of this node
     */
    record Compared(ActorId peer, long peerBytes, Gain gain, boolean stillJoining, boolean far, List<ActorId> nearby)
            implements SnapshotEvent {}

    /** This node has passed the horizon of the peer. */
    record Passed(ActorId peer) implements SnapshotEvent {}

    /** This node has missed deletions that the peer has collected (G3). */
    record Behind(ActorId peer, boolean hasHorizon) implements SnapshotEvent {}

    /**
     * This node and the peer have each missed deletions that the other has collected.
     *
     * @param mergesFirst whether the part of this node has the smaller horizon
     * @param lower the neighbours with a lower actor ID than this node
     */
    record Parted(ActorId peer, boolean mergesFirst, List<ActorId> lower) implements SnapshotEvent {}

    /** A peer that is ahead has shown all versions below its horizon. */
    record CompletePeerSeen() implements SnapshotEvent {}

    /** A transfer has begun, whoever has asked for it. */
    record Begun() implements SnapshotEvent {}

    /** The transfer has ended without a file; {@code untrusted} if the write rules allow none of the last peer. */
    record BrokenOff(boolean untrusted) implements SnapshotEvent {}

    /** The transfer has ended with a file; {@code installedBytes} is the size of its database, or 0 if it was not installed. */
    record Ended(long installedBytes) implements SnapshotEvent {}

    /** A snapshot has replaced the content of the database. */
    record Replaced() implements SnapshotEvent {}

    /** A {@link SnapshotEffect.Recover} has ended. */
    record RecoveryEnded(boolean succeeded) implements SnapshotEvent {}
}
