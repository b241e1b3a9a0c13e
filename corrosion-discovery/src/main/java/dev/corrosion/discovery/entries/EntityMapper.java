package dev.corrosion.discovery.entries;

import static dev.corrosion.discovery.catalog.Columns.number;
import static dev.corrosion.discovery.catalog.Columns.putUnlessEmpty;
import static dev.corrosion.discovery.catalog.Columns.text;

import dev.corrosion.Row;
import dev.corrosion.client.traffic.TrafficRule;
import dev.corrosion.discovery.Standing;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.catalog.Maintenance;
import dev.corrosion.discovery.catalog.Shares;
import dev.corrosion.discovery.entries.CatalogEntities.Check;
import dev.corrosion.discovery.entries.CatalogEntities.Instance;
import dev.corrosion.discovery.entries.CatalogEntities.Node;
import dev.corrosion.spring.StandardJsonParser;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Converts rows to the entries of Consul's API and of Prometheus' targets. */
final class EntityMapper {

    private EntityMapper() {}

    /** Converts the columns of a member and its machine, which begin with {@code node_}. */
    static Node node(Row row, Standing standing) {
        Map<String, String> metadata = Columns.map(text(row, "node_metadata"));
        putUnlessEmpty(metadata, "region", text(row, "node_region"));
        putUnlessEmpty(metadata, "zone", text(row, "node_zone"));
        putUnlessEmpty(metadata, "version", text(row, "node_version"));
        return new Node(
                text(row, "node_id"),
                text(row, "node_name"),
                text(row, "node_host"),
                standing,
                metadata,
                number(row, "node_changed"));
    }

    /** Returns the node of an instance that membership does not know. */
    static Node unknownNode(String id) {
        return new Node(id, id, "", Standing.OUT, Map.of(), 0);
    }

    /**
     * Converts the columns of {@code services}, and a column {@code checks} with an array of {@link Columns#CHECK}.
     *
     * @param best whether it is callable, and its service has no instance with a better standing
     * @param weight what follows from the shares of traffic rules, if its service has any
     */
    static Instance instance(Row row, Node node, Standing standing, boolean best, Shares.@Nullable Weight weight) {
        boolean chosen = best && (weight == null || weight.value() > 0);
        List<Check> checks = new ArrayList<>();
        checks.add(Check.standing("Availability of the instance", standing, standing.name()));
        boolean leased = CatalogTables.EUREKA.equals(row.get("source"));
        boolean failed = !leased && node.hasFailed(chosen);
        checks.add(Check.serfHealth(failed));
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
        StandardJsonParser.INSTANCE.parseList(text(row, "checks")).stream()
                .map(check -> check((List<?>) check))
                .sorted(Comparator.comparing(Check::id))
                .filter(check -> !check.id().equals(TrafficRule.CHECK))
                .forEach(checks::add);
        // All clients of Consul respect maintenance, while some are content with one passing check.
        Shares.Share share = Shares.Share.of(row);
        String drained = share != null && share.points() == 0
                ? share.sentence()
                : best && !chosen ? "Traffic rules give all calls to other instances" : null;
        if (drained != null
                && checks.stream().noneMatch(check -> check.id().equals(CatalogEntities.SERVICE_MAINTENANCE + id))) {
            checks.add(Check.maintenance(id, drained));
        }
        // Nothing else explains the standing, which is the first check.
        boolean ofEarlierRun = standing == Standing.OUT
                && checks.stream().skip(1).noneMatch(check -> check.status().equals("critical"));
        Map<String, String> metadata = Columns.metadata(row);
        metadata.putAll(weight == null ? Map.of() : weight.metadata());
        return new Instance(
                node,
                id,
                text(row, "service"),
                text(row, "namespace"),
                Columns.tags(text(row, "tags")),
                text(row, "host"),
                number(row, "port"),
                metadata,
                Math.max(1, weight == null ? number(row, "weight") : weight.value()),
                chosen,
                (failed && !chosen) || ofEarlierRun,
                List.copyOf(checks),
                number(row, "registered_at"),
                number(row, "updated_at"));
    }

    private static Check check(List<?> columns) {
        IntFunction<String> text = index -> Objects.toString(columns.get(index), "");
        String id = text.apply(0);
        Map<String, String> definition = Columns.map(text.apply(4));
        return new Check(
                id,
                definition.getOrDefault("name", id),
                definition.getOrDefault("notes", ""),
                text.apply(2),
                text.apply(3),
                text.apply(1),
                false);
    }
}
