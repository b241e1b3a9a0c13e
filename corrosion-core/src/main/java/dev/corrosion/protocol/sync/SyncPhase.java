package dev.corrosion.protocol.sync;

/** How far a node is with its first copy of the cluster's data. */
public enum SyncPhase {
    /** It has the data, had it in an earlier run, or is the first node. Nodes that do not tell their phase count as such. */
    COMPLETE,
    /** It is new, and has met a member with data. */
    COPYING,
    /** It is new, and knows of no member with data. */
    SEARCHING,
    /**
     * It is searching, and all its seed nodes have answered, but it is not among them. Only a confirmed phase has this value. If
     * all members report it, they are each other's seed nodes.
     */
    SEEDS_ANSWERED
}
