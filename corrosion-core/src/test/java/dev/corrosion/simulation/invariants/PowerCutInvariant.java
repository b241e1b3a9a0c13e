package dev.corrosion.simulation.invariants;

import dev.corrosion.simulation.simulator.History;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.Machine;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * I12: a power cut loses no write that has returned. The node has it when it starts, before a peer could bring it back. The ledger
 * cannot tell, since a node skips the versions that it may have used.
 */
public final class PowerCutInvariant implements Invariant {

    /** A disk loses the end of its log, so the last writes stand for all. */
    private static final int CHECKED = 5;

    private final World world;

    /** The last writes that had returned when a machine stopped, unless later ones had replaced all their changes. */
    private final Map<Machine, List<History.Written>> expected = new HashMap<>();

    public PowerCutInvariant(World world) {
        this.world = world;
    }

    @Override
    public void stopping(NodeRun process) {
        List<History.Written> returned = world.history.all().stream()
                .filter(written -> written.returned && written.process == process)
                .toList();
        expected.put(
                process.machine(),
                returned.stream()
                        .skip(Math.max(0, returned.size() - CHECKED))
                        .filter(written -> has(process, written))
                        .toList());
    }

    @Override
    public void started(NodeRun process) {
        for (History.Written written : expected.getOrDefault(process.machine(), List.of())) {
            if (!written.mayBeLost && !has(process, written)) {
                world.violated(new AssertionError(written + " had returned, and is gone after the restart"));
            }
        }
    }

    private static boolean has(NodeRun process, History.Written written) {
        return !process.node()
                .query("SELECT 1 FROM corrosion_changes WHERE db_version = " + written.version + " AND site_id = '"
                        + written.actor.toString().replace("-", "") + "' LIMIT 1")
                .isEmpty();
    }
}
