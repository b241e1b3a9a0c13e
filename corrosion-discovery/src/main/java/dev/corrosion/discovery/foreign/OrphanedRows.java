package dev.corrosion.discovery.foreign;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks after the rows of instances whose node is absent, as after a restore from a backup. Nobody runs their checks, and
 * their processes do not notice, so the operator is told. Rows of this node's former identity are deleted instead.
 */
final class OrphanedRows implements Runnable {

    /** Time between two runs. A node counts as absent at the second one, since it may just be restarting. */
    static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final Statement ORPHANS = Statement.of("""
            SELECT node_id, count(*), substr(group_concat(instance_id || ' at ' || host, ', '), 1, 1000) FROM services
            WHERE source = ? AND node_id NOT IN (SELECT id FROM corrosion_members WHERE state IN ('ALIVE', 'SUSPECT'))
            GROUP BY node_id""", CatalogTables.API);

    private static final Logger log = LoggerFactory.getLogger(OrphanedRows.class);

    private final Corrosion corrosion;
    private final ForeignServiceTable table;
    private final String formerId;

    /** Number of runs in a row in which a node was absent. */
    private Map<String, Long> absences = Map.of();

    OrphanedRows(Corrosion corrosion, ForeignServiceTable table, String formerId) {
        this.corrosion = corrosion;
        this.table = table;
        this.formerId = formerId;
    }

    @Override
    public void run() {
        try {
            Map<String, Long> absent = new HashMap<>();
            for (Row row : ModuleSql.query(corrosion, ORPHANS)) {
                String node = String.valueOf(row.get(0));
                long runs = absences.getOrDefault(node, 0L) + 1;
                absent.put(node, runs);
                if (runs == 2 && !node.equals(corrosion.actorId().toString())) {
                    handle(node, row);
                }
            }
            absences = absent;
        } catch (RuntimeException e) {
            log.debug("Failed to look for instances whose node is absent; retrying in {}", INTERVAL, e);
        }
    }

    private void handle(String node, Row row) {
        if (node.equals(formerId)) {
            table.commit(new CatalogWrite().deleteInstances("node_id = ? AND source = ?", node, CatalogTables.API));
        } else {
            log.warn(
                    "Node {} is absent. The {} instances that were registered with it through Consul's API are no longer UP,"
                            + " and will be deleted: {}. They return if it starts with its data directory."
                            + " If that is lost, as after a restore from a backup,"
                            + " register them again",
                    node,
                    row.get(1),
                    row.get(2));
        }
    }
}
