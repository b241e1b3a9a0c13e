package dev.corrosion.simulation.simulator;

import dev.corrosion.Member;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.Synchronous;
import dev.corrosion.WriteResult;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Bug that a test plants to see whether it is detected. */
public interface PlantedBug {

    PlantedBug NONE = new PlantedBug() {};

    /** Returns how many times a message arrives that would arrive once. */
    default int copies(Delivery delivery) {
        return 1;
    }

    /** Returns the content of a message on arrival. */
    default byte[] payload(Delivery delivery) {
        return delivery.payload();
    }

    /** Returns the members that a node reports. */
    default List<Member> members(NodeRun process, List<Member> members) {
        return members;
    }

    /** Returns the event that a subscriber receives, or null. */
    default @Nullable SubscriptionEvent event(NodeRun process, SubscriptionEvent event) {
        return event;
    }

    /** Returns the result of a write that an application receives. */
    default WriteResult acknowledged(NodeRun process, WriteResult result) {
        return result;
    }

    /** Returns the setting of all nodes; null for the default. */
    default @Nullable Synchronous synchronous() {
        return null;
    }

    /** Called when a node has committed a transaction. */
    default void committed(NodeRun process) {}

    /** Called when all faults have ended, before the nodes agree. */
    default void healed(World world) {}

    /** Called when the nodes agree. */
    default void agreed(World world) {}
}
