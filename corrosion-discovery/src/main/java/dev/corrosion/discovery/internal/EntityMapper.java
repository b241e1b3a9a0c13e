package dev.corrosion.discovery.internal;

import static dev.corrosion.discovery.internal.CatalogRow.text;

import dev.corrosion.Row;
import dev.corrosion.discovery.CatalogTables;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.consul.CatalogEntities.Check;
import dev.corrosion.discovery.consul.CatalogEntities.Instance;
import dev.corrosion.discovery.consul.CatalogEntities.Node;
import dev.corrosion.discovery.foreign.Maintenance;
import dev.corrosion.spring.StandardJsonParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.springframework.boot.json.JsonParseException;
import org.springframework.boot.json.JsonParser;

/**
 * Converts rows to the entries of Consul's API and of Prometheus' targets. Any program may write to the tables, so invalid values
 * are ignored.
 */
public final class EntityMapper {

    /** The columns of a node, from {@code corrosion_members c} and {@code machines m}. */
    public static final String NODE = """
            c.id AS node_id, coalesce(nullif(m.name, ''), nullif(c.name, ''), c.id) AS node_name,
            coalesce(nullif(m.host, ''), c.host) AS node_host, coalesce(m.region, c.region) AS node_region,
            m.zone AS node_zone, m.version AS node_version, m.metadata AS node_metadata, m.updated_at AS node_changed""";

    /** An element of the column {@code checks} of an instance, from {@code checks c}. JSON cannot hold a BLOB. */
    public static final String CHECK = "json_array(CAST(c.check_id AS TEXT), CAST(c.kind AS TEXT), iif("
            + CatalogTables.CRITICAL
            + ", 'critical', lower(c.status)), CAST(c.output AS TEXT), CAST(c.definition AS TEXT))";

    private static final JsonParser JSON = StandardJsonParser.INSTANCE;

    private EntityMapper() {}

    /** Converts the columns {@link #NODE}. */
    public static Node node(Row row, Standing standing) {
        Map<String, String> metadata = map(text(row, "node_metadata"));
        putUnlessEmpty(metadata, "region", text(row, "node_region"));
        putUnlessEmpty(metadata, "zone", text(row, "node_zone"));
        putUnlessEmpty(metadata, "version", text(row, "node_version"));
        return new Node(
                text(row, "node_id"),
                text(row, "node_name"),
                text(row, "node_host"),
                status(standing),
                metadata,
                number(row, "node_changed"));
    }

    /** Returns the node of an instance that membership does not know. */
    public static Node unknownNode(String id) {
        return new Node(id, id, "", "critical", Map.of(), 0);
    }

    private static String status(Standing standing) {
        return switch (standing) {
            case UP -> "passing";
            case SUSPECT, KEPT -> "warning";
            case OUT -> "critical";
        };
    }

    /** Converts the columns of {@code services}, and a column {@code checks} with an array of {@link #CHECK}. */
    public static Instance instance(Row row, Node node, Standing standing, boolean chosen) {
        List<Check> checks = new ArrayList<>();
        checks.add(
                new Check("standing", "Availability of the instance", "", status(standing), standing.name(), "", true));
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
        JSON.parseList(text(row, "checks")).stream()
                .map(check -> check((List<?>) check))
                .sorted(Comparator.comparing(Check::id))
                .forEach(checks::add);
        return new Instance(
                node,
                id,
                text(row, "service"),
                text(row, "namespace"),
                tags(text(row, "tags")),
                text(row, "host"),
                number(row, "port"),
                metadata(row),
                Math.max(1, number(row, "weight")),
                chosen,
                List.copyOf(checks),
                number(row, "registered_at"),
                number(row, "updated_at"));
    }

    /** Returns the metadata of an instance, with the columns that clients read from it. */
    public static Map<String, String> metadata(Row row) {
        Map<String, String> metadata = map(text(row, "metadata"));
        putUnlessEmpty(metadata, "zone", text(row, "zone"));
        putUnlessEmpty(metadata, "group", text(row, "service_group"));
        putUnlessEmpty(metadata, "version", text(row, "version"));
        metadata.put("secure", String.valueOf(number(row, "secure") != 0));
        return metadata;
    }

    private static Check check(List<?> columns) {
        IntFunction<String> text = index -> Objects.toString(columns.get(index), "");
        String id = text.apply(0);
        Map<String, String> definition = map(text.apply(4));
        return new Check(
                id,
                definition.getOrDefault("name", id),
                definition.getOrDefault("notes", ""),
                text.apply(2),
                text.apply(3),
                text.apply(1),
                false);
    }

    /** Values of columns take precedence over metadata, as in the discovery clients. */
    private static void putUnlessEmpty(Map<String, String> metadata, String key, String value) {
        if (!value.isEmpty()) {
            metadata.put(key, value);
        }
    }

    /** Returns the tags in a JSON array. */
    public static List<String> tags(String json) {
        try {
            return JSON.parseList(json).stream().map(String::valueOf).toList();
        } catch (JsonParseException e) {
            return List.of();
        }
    }

    /** Returns the members of a JSON object as texts. */
    public static Map<String, String> map(String json) {
        try {
            return json.isEmpty() ? new TreeMap<>() : StandardJsonParser.parseTexts(json);
        } catch (JsonParseException e) {
            return new TreeMap<>();
        }
    }

    public static long number(Row row, String column) {
        return row.get(column) instanceof Long number ? number : 0;
    }
}
