package dev.corrosion.simulation.simulator;

/**
 * Condition that holds at every moment of every run. Each method receives one kind of event, and throws an
 * AssertionError if the condition is violated.
 */
public interface Invariant {

    default void started(NodeRun process) {}

    /** Called before a node stops or is killed, while it can still be asked. */
    default void stopping(NodeRun process) {}

    default void stopped(NodeRun process) {}

    /** Called when a node has given a message to the network. */
    default void sent(Delivery delivery) {}

    default void delivered(Delivery delivery) {}

    /** Called when a node has committed a transaction, its own or one with versions of others. */
    default void committed(NodeRun process) {}
}
