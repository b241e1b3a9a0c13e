package dev.corrosion.simulation.invariants;

import dev.corrosion.feature.Feature;
import dev.corrosion.feature.Software;
import dev.corrosion.protocol.NewerMessages;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.util.Set;

/** I7: a node of the oldest supported release gets no messages or fields that were added later. */
public final class CompatibilityInvariant implements Invariant {

    private final World world;

    public CompatibilityInvariant(World world) {
        this.world = world;
    }

    @Override
    public void delivered(Delivery delivery) {
        Machine receiver = world.machineAt(delivery.to());
        if (receiver != null && receiver.software.equals(Software.OLDEST)) {
            Set<Feature> needed = NewerMessages.neededFor(delivery.payload());
            if (!receiver.software.features().containsAll(needed)) {
                throw new AssertionError(receiver + " does not understand a message that needs " + needed);
            }
        }
    }
}
