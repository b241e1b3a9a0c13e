package dev.corrosion.simulation.invariants;

import dev.corrosion.Row;
import dev.corrosion.simulation.simulator.Invariant;
import dev.corrosion.simulation.simulator.NodeRun;
import dev.corrosion.simulation.simulator.Workload;
import java.util.List;

/**
 * I3: transactions are visible as a whole, and a row exists if and only if its record says so. The rows of a group are
 * written together, with one token, and deleted together.
 */
public final class RowsInvariant implements Invariant {

    private static final String PARTIAL_GROUPS =
            "SELECT grp, count(*) AS rows, min(token) AS a, max(token) AS b FROM pair GROUP BY grp"
                    + " HAVING count(*) <> " + Workload.PARTS + " OR min(token) IS NOT max(token)";

    private static final String RECORDS_WITHOUT_ROW =
            "SELECT (SELECT count(DISTINCT pk) FROM corrosion_changes WHERE \"table\" = 'tag'"
                    + " AND cl % 2 = 1) - (SELECT count(*) FROM tag) AS difference";

    /** Checks the records at one of this number of commits, since that is more expensive. */
    private static final int EVERY = 10;

    private int commits;

    @Override
    public void committed(NodeRun process) {
        List<Row> partialGroups = process.node().query(PARTIAL_GROUPS);
        if (!partialGroups.isEmpty()) {
            throw new AssertionError(process.machine() + " shows a part of a transaction: " + partialGroups);
        }
        if (commits++ % EVERY == 0) {
            long difference = process.node().query(RECORDS_WITHOUT_ROW).get(0).getLong("difference");
            if (difference != 0) {
                throw new AssertionError(
                        process.machine() + " has records of " + difference + " more living rows than rows");
            }
        }
    }
}
