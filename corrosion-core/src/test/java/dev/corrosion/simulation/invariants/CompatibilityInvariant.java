package dev.corrosion.simulation.invariants;

import dev.corrosion.feature.Software;
import dev.corrosion.simulation.simulator.Delivery;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.World;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** I7: a node that announces no features receives only messages that the first release understands. */
public final class CompatibilityInvariant implements Invariant {

    /**
     * Types of messages of the first release. Messages with added fields have other types, whose highest bit is set.
     */
    private static final Set<Integer> RELEASED = IntStream.of(
                    1, 2, 3, 4, 5, 6, 7, 8, 9, 20, 21, 30, 31, 32, 33, 34, 35, 36, 37, 38, 40, 41, 42, 43, 44)
            .boxed()
            .collect(Collectors.toSet());

    private final World world;

    public CompatibilityInvariant(World world) {
        this.world = world;
    }

    @Override
    public void delivered(Delivery delivery) {
        Machine receiver = world.machineAt(delivery.to());
        int type = delivery.payload()[1] & 0xff;
        if (receiver != null && receiver.software.equals(Software.UNANNOUNCED) && !RELEASED.contains(type)) {
            throw new AssertionError(receiver + " does not understand a message of type " + type);
        }
    }
}
