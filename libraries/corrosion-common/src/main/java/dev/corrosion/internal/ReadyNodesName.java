package dev.corrosion.internal;

/**
 * The DNS name that lists only the ready nodes. The components of the options are fixed, and ready nodes are seed nodes too. So the
 * name reaches the node as a marked entry of its seed nodes.
 */
public final class ReadyNodesName {

    public static final String PROPERTY = "corrosion.readiness.ready-nodes";

    /** Marks the entry. No host name can begin like this. */
    public static final String PREFIX = "ready=";

    private ReadyNodesName() {}
}
