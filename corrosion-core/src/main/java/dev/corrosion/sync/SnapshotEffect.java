package dev.corrosion.sync;

import dev.corrosion.ActorId;
import java.time.Duration;

/** Effect requested by the {@link SnapshotScheduler}. */
public sealed interface SnapshotEffect {

    /** Fetch the missing versions of the peer that was compared. */
    record TakeVersions() implements SnapshotEffect {}

    /** Fetch a snapshot of the peer that was compared. */
    record TakeSnapshot() implements SnapshotEffect {}

    /** Compare ledgers with this peer after the delay. */
    record Compare(ActorId peer, Duration delay) implements SnapshotEffect {}

    /**
     * Fetch a snapshot of a peer that is ahead; ends with {@link SnapshotEvent.RecoveryEnded}.
     *
     * @param lasting whether the mismatch has lasted, so that this node is not just joining
     */
    record Recover(ActorId peer, boolean lasting) implements SnapshotEffect {}

    /** Tell the operator that this node and the peer have lastingly parted. */
    record ReportParted(ActorId peer) implements SnapshotEffect {}

    record RefuseWrites() implements SnapshotEffect {}

    record AcceptWrites() implements SnapshotEffect {}
}
