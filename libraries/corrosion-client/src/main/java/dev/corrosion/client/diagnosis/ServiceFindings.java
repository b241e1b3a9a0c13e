package dev.corrosion.client.diagnosis;

import dev.corrosion.Corrosion;
import dev.corrosion.CorrosionException;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.diagnosis.Finding.Subject;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.internal.ModuleSql;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Reads from the catalogue which services have no instance that is UP, and which instances have lost their node. */
final class ServiceFindings implements Supplier<List<Finding>> {

    /** A node that only keeps the catalogue for others has its tables, but not its views. */
    private static final Statement VIEWS = Statement.of("SELECT 1 FROM sqlite_schema WHERE name = 'service_instances'");

    private static final Statement RULES = Statement.of("SELECT 1 FROM sqlite_schema WHERE name = 'traffic_rules'");

    /** SQLite takes {@code instance_id} from the row with the maximum, so the reason is that of the best instance. */
    private static final Statement TROUBLED =
            Statement.of(String.format(Locale.ROOT, """
            WITH troubled AS MATERIALIZED (
                SELECT instance_id, count(*) AS instances, count(*) OVER () AS total,
                    max(callable * CASE standing WHEN 'UP' THEN 3 WHEN 'SUSPECT' THEN 2 WHEN 'KEPT' THEN 1 ELSE 0 END) AS best
                FROM service_instances GROUP BY namespace, service HAVING best < 3
                ORDER BY best, service, namespace LIMIT %d)
            SELECT s.namespace, s.service, t.instances, t.total, t.best, %s
            FROM troubled t CROSS JOIN service_instances s ON s.instance_id = t.instance_id
                LEFT JOIN corrosion_members n ON n.id = s.node_id
            ORDER BY t.best, s.service, s.namespace""", Diagnosis.MAX_NAMES, CallReason.COLUMNS));

    private static final Statement ORPHANS = Statement.of("""
            SELECT instance_id, count(*) OVER () AS total FROM services
            WHERE source = 'api' AND node_id NOT IN (SELECT id FROM corrosion_members)
            ORDER BY instance_id LIMIT ?""", Diagnosis.MAX_NAMES);

    private final Corrosion corrosion;

    ServiceFindings(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    @Override
    public List<Finding> get() {
        List<Finding> all = new ArrayList<>();
        try {
            if (!ModuleSql.query(corrosion, VIEWS).isEmpty()) {
                addTroubled(all);
                addOrphans(all);
            }
            if (!ModuleSql.query(corrosion, RULES).isEmpty()) {
                addRules(all);
            }
        } catch (CorrosionException e) {
            all.add(Finding.incomplete("the services could not be read: " + e.getMessage()));
        }
        return all;
    }

    private void addRules(List<Finding> all) {
        for (TrafficRule rule : TrafficRule.read(corrosion)) {
            String acting = "SELECT 1 FROM checks WHERE check_id = ? AND output = ? LIMIT 1";
            boolean acts = !ModuleSql.query(corrosion, Statement.of(acting, TrafficRule.CHECK, rule.sentence()))
                    .isEmpty();
            all.add(Finding.warning(Subject.SERVICES, rule.sentence() + (acts ? "." : ". It acts on no instance.")));
        }
    }

    private void addTroubled(List<Finding> all) {
        List<Row> rows = ModuleSql.query(corrosion, TROUBLED);
        rows.forEach(row -> all.add(troubled(row)));
        if (omitted(rows) > 0) {
            all.add(Finding.warning(
                    Subject.SERVICES, "Further services without an instance that is UP: " + omitted(rows) + "."));
        }
    }

    private static Finding troubled(Row row) {
        String service = row.getString("service");
        String name = service + ("default".equals(row.get("namespace")) ? "" : " in namespace " + row.get("namespace"));
        boolean out = row.getLong("best") == 0;
        long instances = row.getLong("instances");
        String state = out
                ? "Service " + name + " is OUT, so it cannot be called. "
                : "Service " + name + " is " + row.get("standing") + ": it is called, but no instance is UP. ";
        return new Finding(
                Subject.SERVICES,
                out,
                state + CallReason.cause(row) + (instances > 1 ? " (one of " + instances + " instances)." : "."),
                service);
    }

    private void addOrphans(List<Finding> all) {
        List<Row> rows = ModuleSql.query(corrosion, ORPHANS);
        if (!rows.isEmpty()) {
            all.add(Finding.warning(
                    Subject.SERVICES,
                    "Nobody checks these instances, since they were registered through Consul's API with a node that is not a member: "
                            + rows.stream()
                                    .map(row -> String.valueOf(row.get(0)))
                                    .collect(Collectors.joining(", "))
                            + (omitted(rows) > 0 ? " and " + omitted(rows) + " more" : "")
                            + ". If that node does not return, as after a restore from a backup, register them again."
                            + " Their old rows disappear by themselves."));
        }
    }

    private static long omitted(List<Row> rows) {
        return rows.isEmpty() ? 0 : rows.get(0).getLong("total") - rows.size();
    }
}
