package dev.corrosion.node.replication;

import dev.corrosion.ActorId;
import dev.corrosion.crdt.replica.IncompleteRow;
import dev.corrosion.ledger.RangeSet;
import java.util.List;
import java.util.Map;

/** Entry of the {@link ApplyQueue}. */
public sealed interface ApplyEvent
        permits ReceivedVersions,
                ApplyEvent.Overtaking,
                ApplyEvent.Compared,
                ApplyEvent.FetchFailed,
                ApplyEvent.PeerGone,
                ApplyEvent.Forbidden,
                ApplyEvent.RowsChecked,
                ApplyEvent.Tick {

    /**
     * A peer has shown its ledger, after it has sent the versions of a fetch or without one.
     *
     * @param task number of the fetch, or of the comparison
     * @param needed versions without which this node does not have all that the peer showed
     * @param consistent whether the peer had everything that its versions depend on
     */
    record Compared(long task, ActorId peer, Map<ActorId, RangeSet> needed, boolean consistent) implements ApplyEvent {}

    /** Pushed versions with priority that have waited in the queue for as long as they may be held back. */
    record Overtaking(ReceivedVersions versions) implements ApplyEvent {}

    /** A fetch has failed or was cancelled, so nobody knows what its versions depend on. */
    record FetchFailed(long task) implements ApplyEvent {}

    /** The write rules have refused these versions, and their author cannot deliver them. */
    record Forbidden(ActorId author, RangeSet versions) implements ApplyEvent {}

    /** A member is down or has left. */
    record PeerGone(ActorId peer) implements ApplyEvent {}

    /** A peer has said for each of these rows whether it is whole. */
    record RowsChecked(List<IncompleteRow> rows, List<Boolean> whole) implements ApplyEvent {}

    /** Time has passed, or the database was replaced, while versions may be held back. */
    record Tick() implements ApplyEvent {}
}
