package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.sync.ReadyNodes;
import dev.corrosion.sync.SyncStateMachine;
import java.util.Optional;

/** What the seed nodes say about the cluster. On the event loop. */
public interface SeedView {

    SyncStateMachine.Others others();

    /** See {@link dev.corrosion.internal.SeedRegistry#preparing}. */
    Optional<String> preparing();

    /** Returns whether each seed node is a present member or this node. */
    boolean areAllPresent();

    /** Returns whether a seed node or member refuses this node. With a list of ready nodes, only {@link #readyNodes} tells of refusals. */
    boolean isRefused();

    /** Returns whether a seed node has answered a probe in the first seconds, or this node has been too slow to find out. */
    boolean mayRun();

    ReadyNodes readyNodes();

    boolean isListedAsReady(ActorId member);

    /**
     * Keeps this view current. Called each second.
     *
     * @param joining whether this node is waiting for the data of its cluster
     */
    void tick(boolean joining);
}
