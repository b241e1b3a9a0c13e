package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.List;

/**
 * E2: all nodes have the same records of existing rows, so that they decide future conflicts alike. Records of deleted
 * rows are not compared, since nodes collect them at different times. Neither is the actor that created a row, since it
 * decides nothing: after concurrent creations each node keeps the first one that it received. A row in its first life
 * needs no sentinel (D5), and has one on the nodes that have fetched it late (R8).
 */
public final class SameClocks implements Validation {

    @Override
    public void check(World world) {
        String query = "SELECT \"table\", pk, cid, val, col_version, cl, iif(cid = '-1', NULL, site_id),"
                + " iif(cid = '-1', NULL, db_version) FROM corrosion_changes WHERE cl % 2 = 1"
                + " AND (cl > 1 OR cid <> '-1') AND \"table\" <> '"
                + world.history.excludedTable + "' ORDER BY \"table\", pk, cid";
        List<NodeRun> running = world.running();
        for (NodeRun process : running.subList(1, running.size())) {
            Rows.requireSame(running.get(0), process, query);
        }
    }
}
