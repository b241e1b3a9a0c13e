package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.List;
import java.util.Map;

/**
 * E1: all nodes have the same rows in the tables of the application.
 *
 * @param keys columns of the key by table
 */
public record SameRows(Map<String, String> keys) implements Validation {

    @Override
    public void check(World world) {
        List<NodeRun> running = world.running();
        keys.forEach((table, key) -> {
            for (NodeRun process : running.subList(1, running.size())) {
                Rows.requireSame(running.get(0), process, "SELECT * FROM " + table + " ORDER BY " + key);
            }
        });
    }
}
