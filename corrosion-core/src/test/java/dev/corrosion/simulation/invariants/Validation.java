package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.World;

/** Condition that holds at the end, when all faults have ended and the nodes agree. */
public interface Validation {

    void check(World world);
}
