package dev.corrosion.spring.internal;

/** In the context of a subscriber, under this class. Without it, a subscription ends with its node. */
public enum StreamEnd {

    /** The subscriber cancels when the application stops, so its subscriptions may go on with the next node. */
    AT_STOP
}
