package dev.corrosion.internal;

/** In the context of a subscriber, under this class. Without it, a node keeps a query up to date for a while after a cancellation. */
public enum Resumption {

    /** The subscriber sees no positions, and so cannot come back with one. */
    NEVER
}
