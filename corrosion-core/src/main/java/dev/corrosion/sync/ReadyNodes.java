package dev.corrosion.sync;

/** What the platform's list of ready nodes answers to the question: is there a cluster in service that this node must catch up with? */
public enum ReadyNodes {
    /** No such list is configured, so silence may mean a first start or a firewall. */
    NOT_CONFIGURED,
    /** DNS does not answer. */
    UNKNOWN,
    /** Other nodes are ready. */
    SOME,
    /** Other nodes are ready, and one of them refuses this node. */
    REFUSING,
    /** DNS lists no ready node, but that answer may be outdated, and this node has not reached some that might be ready. */
    NONE_UNCONFIRMED,
    /** No other node is ready, but some may be starting. */
    NONE,
    /** No other node is ready or starting. */
    ALONE;

    boolean isNone() {
        return this == NONE || this == ALONE;
    }
}
