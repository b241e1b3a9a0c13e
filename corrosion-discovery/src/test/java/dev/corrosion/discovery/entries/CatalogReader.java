package dev.corrosion.discovery.entries;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogEntities.Node;
import dev.corrosion.internal.ModuleSql;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the catalogue from the views of the database, with SQL queries for each call. The oracle of {@link CatalogView}. */
public final class CatalogReader {

    private static final String NODES = """
            SELECT c.id AS node_id, coalesce(nullif(m.name, ''), nullif(c.name, ''), c.id) AS node_name,
                coalesce(nullif(m.host, ''), c.host) AS node_host, coalesce(m.region, c.region) AS node_region,
                m.zone AS node_zone, m.version AS node_version, m.metadata AS node_metadata, m.updated_at AS node_changed,
                CASE n.standing WHEN 0 THEN 'UP' WHEN 1 THEN 'SUSPECT' WHEN 2 THEN 'KEPT' ELSE 'OUT' END AS standing
            FROM corrosion_members c LEFT JOIN machines m ON m.node_id = c.id
                LEFT JOIN service_nodes n ON n.node_id = c.id
            ORDER BY node_name, node_id""";

    /** Includes the checks, so that they are those from which the standing follows. */
    private static final String INSTANCES =
            "SELECT s.*, " + Columns.RULE + ", (SELECT json_group_array(" + Columns.CHECK + """
                ) FROM checks c WHERE c.instance_id = s.instance_id) AS checks,
                callable AND (service COLLATE BINARY, standing) IN
                    (SELECT service, standing FROM healthy_instances WHERE namespace = :namespace %s) AS best
            FROM service_instances s LEFT JOIN checks c ON c.instance_id = s.instance_id
            WHERE namespace = :namespace %s GROUP BY s.instance_id ORDER BY s.instance_id""";

    /** Ignores case, like the views. */
    private static final String SERVICE_CONDITION = "AND service = :service COLLATE NOCASE";

    private final Corrosion corrosion;

    public CatalogReader(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    public List<Node> nodes() {
        return ModuleSql.query(corrosion, Statement.of(NODES)).stream()
                .map(row -> EntityMapper.node(row, standing(row)))
                .toList();
    }

    public List<Instance> instances(String namespace) {
        return read("", Map.of("namespace", namespace));
    }

    public List<Instance> instances(String namespace, String service) {
        return read(SERVICE_CONDITION, Map.of("namespace", namespace, "service", service));
    }

    private List<Instance> read(String condition, Map<String, String> parameters) {
        List<Row> rows = ModuleSql.query(corrosion, Statement.of(INSTANCES.replace("%s", condition), parameters));
        if (rows.isEmpty()) {
            return List.of();
        }
        Map<String, Node> nodes = new HashMap<>();
        nodes().forEach(node -> nodes.put(node.id(), node));
        Map<String, Shares.Weight> weights = Shares.byKey(rows.stream().filter(row -> row.getBoolean("best")));
        return rows.stream()
                .map(row -> EntityMapper.instance(
                        row,
                        nodes.computeIfAbsent(Columns.text(row, "node_id"), EntityMapper::unknownNode),
                        standing(row),
                        row.getBoolean("best"),
                        weights.get(Columns.text(row, "instance_id"))))
                .toList();
    }

    private static Standing standing(Row row) {
        return Standing.valueOf(Columns.text(row, "standing"));
    }
}
