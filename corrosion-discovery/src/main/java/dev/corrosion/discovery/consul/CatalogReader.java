package dev.corrosion.discovery.consul;

import dev.corrosion.Corrosion;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.consul.CatalogEntities.Check;
import dev.corrosion.discovery.consul.CatalogEntities.Instance;
import dev.corrosion.discovery.consul.CatalogEntities.Node;
import dev.corrosion.discovery.foreign.Maintenance;
import dev.corrosion.spring.StandardJsonParser;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;

/** Reads the catalogue from the database. Any program may write to the tables, so invalid values are ignored. */
public final class CatalogReader implements CatalogSource {

    /** Maps the standings of the view {@code service_nodes} to statuses. */
    private static final String NODES = """
            SELECT c.id AS node_id, coalesce(nullif(m.name, ''), nullif(c.name, ''), c.id) AS node_name,
                coalesce(nullif(m.host, ''), c.host) AS node_host, coalesce(m.region, c.region) AS node_region,
                m.zone AS node_zone, m.version AS node_version, m.metadata AS node_metadata, m.updated_at AS node_changed,
                CASE n.standing WHEN 0 THEN 'passing' WHEN 3 THEN 'critical' ELSE 'warning' END AS node_status
            FROM corrosion_members c LEFT JOIN machines m ON m.node_id = c.id
                LEFT JOIN service_nodes n ON n.node_id = c.id
            ORDER BY node_name, node_id""";

    /** Includes the checks, so that they are those from which the standing follows. JSON cannot hold a BLOB. */
    private static final String INSTANCES = """
            SELECT *, instance_id IN (SELECT instance_id FROM healthy_instances WHERE namespace = :namespace %s) AS chosen,
              (SELECT json_group_array(json_object(
                         'id', CAST(c.check_id AS TEXT), 'kind', CAST(c.kind AS TEXT), 'status', CAST(c.status AS TEXT),
                         'output', CAST(c.output AS TEXT), 'definition', CAST(c.definition AS TEXT)) ORDER BY c.check_id)
               FROM checks c WHERE c.instance_id = s.instance_id) AS checks
            FROM service_instances s WHERE namespace = :namespace %s ORDER BY instance_id""";

    /** Ignores case, like the views. */
    private static final String SERVICE_CONDITION = "AND service = :service COLLATE NOCASE";

    private static final JsonParser JSON = StandardJsonParser.INSTANCE;

    private final Corrosion corrosion;

    public CatalogReader(Corrosion corrosion) {
        this.corrosion = corrosion;
    }

    @Override
    public List<Node> nodes() {
        return corrosion.query(Statement.of(NODES)).stream()
                .map(CatalogReader::node)
                .toList();
    }

    @Override
    public List<Instance> instances(String namespace) {
        return read("", Map.of("namespace", namespace));
    }

    @Override
    public List<Instance> instances(String namespace, String service) {
        return read(SERVICE_CONDITION, Map.of("namespace", namespace, "service", service));
    }

    private List<Instance> read(String condition, Map<String, String> parameters) {
        List<Row> rows = corrosion.query(Statement.of(INSTANCES.replace("%s", condition), parameters));
        if (rows.isEmpty()) {
            return List.of();
        }
        Map<String, Node> nodes = new HashMap<>();
        nodes().forEach(node -> nodes.put(node.id(), node));
        return rows.stream()
                .map(row -> {
                    String id = text(row, "node_id");
                    Node node = nodes.getOrDefault(id, new Node(id, id, "", "critical", Map.of(), 0));
                    return instance(
                            row,
                            node,
                            JSON.parseList(text(row, "checks")).stream()
                                    .map(check -> check((Map<?, ?>) check))
                                    .toList());
                })
                .toList();
    }

    private static Node node(Row row) {
        Map<String, String> metadata = map(text(row, "node_metadata"));
        putUnlessEmpty(metadata, "region", text(row, "node_region"));
        putUnlessEmpty(metadata, "zone", text(row, "node_zone"));
        putUnlessEmpty(metadata, "version", text(row, "node_version"));
        return new Node(
                text(row, "node_id"),
                text(row, "node_name"),
                text(row, "node_host"),
                text(row, "node_status"),
                metadata,
                number(row, "node_changed"));
    }

    private static Instance instance(Row row, Node node, List<Check> instanceChecks) {
        String standing = text(row, "standing");
        List<Check> checks = new ArrayList<>();
        String status =
                switch (standing) {
                    case "UP" -> "passing";
                    case "OUT" -> "critical";
                    default -> "warning";
                };
        checks.add(new Check("standing", "Availability of the instance", "", status, standing, "", true));
        String state = text(row, "status");
        String id = text(row, "instance_id");
        if (state.equals("OUT_OF_SERVICE")) {
            Maintenance maintenance = Maintenance.parse(text(row, "status_detail"));
            if (maintenance.node() != null) {
                checks.add(Check.nodeMaintenance(maintenance.node()));
            }
            if (maintenance.service() != null) {
                checks.add(Check.maintenance(id, maintenance.service()));
            }
        } else if (text(row, "source").isEmpty() || !state.equals("UP")) {
            checks.add(new Check(
                    "service:" + id,
                    "Service '" + text(row, "service") + "' check",
                    "",
                    state.equals("UP") ? "passing" : "critical",
                    text(row, "status_detail"),
                    "",
                    false));
        }
        checks.addAll(instanceChecks);
        Map<String, String> metadata = map(text(row, "metadata"));
        putUnlessEmpty(metadata, "zone", text(row, "zone"));
        putUnlessEmpty(metadata, "group", text(row, "service_group"));
        putUnlessEmpty(metadata, "version", text(row, "version"));
        metadata.put("secure", String.valueOf(number(row, "secure") != 0));
        return new Instance(
                node,
                id,
                text(row, "service"),
                text(row, "namespace"),
                list(text(row, "tags")),
                text(row, "host"),
                number(row, "port"),
                metadata,
                Math.max(1, number(row, "weight")),
                number(row, "chosen") != 0,
                List.copyOf(checks),
                number(row, "registered_at"),
                number(row, "updated_at"));
    }

    private static Check check(Map<?, ?> columns) {
        UnaryOperator<String> text = name -> Objects.toString(columns.get(name), "");
        Map<String, String> definition = map(text.apply("definition"));
        return new Check(
                text.apply("id"),
                definition.getOrDefault("name", text.apply("id")),
                definition.getOrDefault("notes", ""),
                text.apply("status").toLowerCase(Locale.ROOT),
                text.apply("output"),
                text.apply("kind"),
                false);
    }

    /** Values of columns take precedence over metadata, as in the discovery clients. */
    private static void putUnlessEmpty(Map<String, String> metadata, String key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    private static List<String> list(String json) {
        try {
            return JSON.parseList(json).stream().map(String::valueOf).toList();
        } catch (JsonParseException e) {
            return List.of();
        }
    }

    private static Map<String, String> map(String json) {
        Map<String, String> map = new TreeMap<>();
        if (!json.isEmpty()) {
            try {
                JSON.parseMap(json).forEach((key, value) -> map.put(key, String.valueOf(value)));
            } catch (JsonParseException e) {
                map.clear();
            }
        }
        return map;
    }

    private static String text(Row row, String column) {
        Object value = row.get(column);
        return value == null ? "" : String.valueOf(value);
    }

    private static long number(Row row, String column) {
        return row.get(column) instanceof Long number ? number : 0;
    }
}
