package dev.corrosion.internal.access;

/** Operations that a client may be permitted. */
public enum Scope {
    /** Queries, subscriptions, updates, table statistics and health. */
    READ,
    /** Transactions and operations of the node. */
    WRITE,
    /** Reading, and {@linkplain ApplicationWrites writing as an application}. */
    APPLICATION
}
