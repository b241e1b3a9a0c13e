package dev.corrosion.simulation.invariants;

import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.History;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;

/**
 * E4: no write that was flushed is lost: each node holds its version, and each cell that it wrote has
 * its value or that of a later write.
 */
public final class NoLostWrites implements Validation {

    @Override
    public void check(World world) {
        NodeRun process = world.running().get(0);
        NodeStatus status = process.node().status();
        for (History.Written written : world.history.all()) {
            NodeStatus.Versions held = status.versions().get(written.actor);
            boolean there = held != null && held.head() >= written.version;
            if (written.durable && !written.mayBeLost && !there) {
                throw new AssertionError(written + " is gone");
            }
        }
        ExpectedState expectedState = new ExpectedState(world.history);
        for (Row change : process.node()
                .query("SELECT * FROM corrosion_changes WHERE cl % 2 = 1 AND cid <> '-1' AND \"table\" <> '"
                        + world.history.excludedTable + "'")) {
            ExpectedState.Key key = ExpectedState.key(change);
            ExpectedState.Value least = expectedState.least(key, String.valueOf(change.get("cid")));
            if (least != null && isEarlier(change, least)) {
                throw new AssertionError(
                        process.machine() + " has " + change + ", and " + least.by() + " wrote " + least);
            }
        }
    }

    private static boolean isEarlier(Row change, ExpectedState.Value least) {
        long cl = change.getLong("cl");
        return cl != least.cl() ? cl < least.cl() : change.getLong("col_version") < least.colVersion();
    }
}
