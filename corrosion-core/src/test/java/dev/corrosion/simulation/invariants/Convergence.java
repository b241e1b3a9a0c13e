package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.World;
import java.time.Duration;

/** E5: the nodes agree soon after all faults have ended. */
public record Convergence(Duration taken) implements Validation {

    /**
     * Time for some rounds of anti-entropy, and for finding a member again that is considered down; twice that, since a
     * node that the operator restarts empty takes as long again.
     */
    public static final Duration BOUND = Duration.ofSeconds(90);

    @Override
    public void check(World world) {
        if (taken.compareTo(BOUND) > 0) {
            throw new AssertionError("the nodes took " + taken + " to agree");
        }
    }
}
