package dev.corrosion.node.runtime;

import dev.corrosion.ActorId;
import dev.corrosion.sync.ReadyNodes;
import dev.corrosion.sync.SeedAnswers;
import dev.corrosion.sync.SyncStateMachine;
import java.net.InetSocketAddress;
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

    /** Records that a node has answered at an address. Any thread. */
    void linked(ActorId peer, InetSocketAddress at);

    /** Records that a node with data has reached this node, which then begins no cluster without it. Any thread. */
    void greetedWithData(ActorId peer, InetSocketAddress address);

    SeedAnswers answers();

    /** Returns whether there are seed nodes, and they come from the configuration instead of a registry. */
    boolean areConfigured();

    /** Returns whether the seed nodes are the holders of a named database. */
    boolean areHolders();

    /** Returns whether a member has given a sign of life since this node started. */
    boolean hasContact();

    ReadyNodes readyNodes();

    boolean isListedAsReady(ActorId member);

    /**
     * Keeps this view current. Called each second.
     *
     * @param joining whether this node is waiting for the data of its cluster
     * @param confirmed see {@link SyncStateMachine#isConfirmed}
     */
    void tick(boolean joining, boolean confirmed);

    /** Looks for the seed nodes if none of them is a member. One that has lost its disk would otherwise begin another cluster. */
    void seekIfAllAbsent();
}
