package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;

/**
 * E8: verification, which always runs, has found no row that differs although both nodes hold the same versions. This
 * excludes false alarms as well as real divergence.
 */
public final class NoDivergence implements Validation {

    @Override
    public void check(World world) {
        for (NodeRun process : world.running()) {
            long diverged = process.node().status().counters().getOrDefault("corrosion.verify.rows.diverged", 0L);
            if (diverged > 0) {
                throw new AssertionError(process.machine() + " has found " + diverged + " rows that diverged: "
                        + process.node().status().warnings());
            }
        }
    }
}
