package dev.corrosion.simulation.invariants;

import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.HashMap;
import java.util.Map;

/**
 * E6: deleted rows stay deleted, also on a node that was absent or has collected the tombstone, and other rows exist.
 *
 * @param keys columns of the key by table
 */
public record NoRevivedRows(Map<String, String> keys) implements Validation {

    @Override
    public void check(World world) {
        ExpectedState expectedState = new ExpectedState(world.history);
        for (NodeRun process : world.running()) {
            Map<ExpectedState.Key, Boolean> existing = new HashMap<>();
            keys.forEach((table, key) -> process.node()
                    .query("SELECT '" + table + "' AS \"table\", json_array(" + key + ") AS pk FROM " + table)
                    .forEach(row -> existing.put(ExpectedState.key(row), true)));
            Map<ExpectedState.Key, Long> lengths = lengths(world, process);
            expectedState.causalLengths().forEach((key, least) -> {
                boolean exists = existing.containsKey(key);
                if (exists && lengths.getOrDefault(key, 0L) < least) {
                    throw new AssertionError(process.machine() + " has " + key + " of causal length " + lengths.get(key)
                            + ", and " + least + " was written");
                }
                if (!exists && least % 2 == 1 && expectedState.maxCausalLength(key) == least) {
                    throw new AssertionError(process.machine() + " lacks " + key + ", and nobody deleted it");
                }
            });
        }
    }

    private static Map<ExpectedState.Key, Long> lengths(World world, NodeRun process) {
        Map<ExpectedState.Key, Long> lengths = new HashMap<>();
        for (Row change : process.node()
                .query("SELECT DISTINCT \"table\", pk, cl FROM corrosion_changes WHERE \"table\" <> '"
                        + world.history.excludedTable + "'")) {
            lengths.put(ExpectedState.key(change), change.getLong("cl"));
        }
        return lengths;
    }
}
