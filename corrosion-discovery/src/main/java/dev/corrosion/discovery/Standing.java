package dev.corrosion.discovery;

/**
 * Whether an instance should be called, as seen by this node: its own status and checks combined with the membership
 * state of the node that registered it. Ordered from best to worst.
 */
public enum Standing {

    /** Its status is UP, no check is critical, and its node is alive or it has a lease of Eureka's API. */
    UP,

    /**
     * Like {@link #UP}, but its node is suspected to have failed and may still refute that; or the node is the agent of
     * the application and has been stopped or restarted, while the application may still run. Called only if no instance
     * is {@link #UP}.
     */
    SUSPECT,

    /**
     * Its node went down together with at least as many nodes as are left, so this node is more likely to be
     * partitioned. The last known state is kept. Or its node is the agent of the application and went down less than
     * 30 s ago, while the application may still run. Or a health indicator of the application fails, perhaps for a dependency
     * that all instances share. Called only if no instance is {@link #UP} or {@link #SUSPECT}.
     */
    KEPT,

    /**
     * Its status is not UP for another reason, a check is critical, or its node has left, is down, or has restarted since. Or its node is not
     * alive, and a later node has the address of that node or of the instance, or the port of the instance has refused a connection
     * from this process. The views in SQL do not know of such a refusal.
     */
    OUT
}
