package dev.corrosion.internal;

/** A node that can leave its cluster before it is closed. That needs no write, so it also works on a full disk. */
public interface ClusterExit {

    /**
     * Tells the other members that this node has left, and returns whether it did. The node still answers queries, but cannot
     * join again. The node of an application does so only while the context that owns it is being closed.
     */
    boolean leaveCluster();
}
