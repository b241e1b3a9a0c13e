package dev.corrosion.discovery.eureka;

import dev.corrosion.Corrosion;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.discovery.catalog.Catalog;
import dev.corrosion.discovery.catalog.CatalogTables;
import dev.corrosion.discovery.catalog.Columns;
import dev.corrosion.discovery.writer.CatalogWrite;
import dev.corrosion.discovery.writer.Table;
import dev.corrosion.discovery.writer.WantedRow;
import dev.corrosion.internal.ModuleSql;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;

/**
 * The nodes to which Eureka's clients send requests. Each announces itself by a row in {@code checks} that belongs to no instance.
 * The row outlasts its node, so that the others know that clients may be waiting for it, also after a restart of their own.
 */
final class Agents {

    /** Time after its last announcement until an agent is forgotten, as membership does by default. */
    private static final Duration RETENTION = Duration.ofHours(24);

    private static final Duration ANNOUNCEMENT_INTERVAL = Duration.ofHours(1);

    /** Condition for the rows of forgotten agents, and of those whose address this node has, or whose name on another host. */
    private static final String REPLACED = """
            instance_id = ? AND (updated_at < ?
                OR node_id NOT IN (SELECT id FROM corrosion_members WHERE state IN ('ALIVE', 'SUSPECT'))
                    AND json_valid(definition) AND iif(definition ->> 'host' = ?,
                        definition ->> 'port' = ?, definition ->> 'name' = ?))""";

    private final Corrosion corrosion;
    private final String key;
    private final InstantSource clock;

    /**
     * The agents at one moment.
     *
     * @param others IDs of the other agents
     * @param announced whether this node has announced itself recently
     */
    record View(List<String> others, boolean announced) {

        static final View NONE = new View(List.of(), true);

        List<String> absent(Catalog catalog) {
            return others.stream()
                    .filter(id -> !LeaseMonitor.isPresent(catalog, id))
                    .toList();
        }
    }

    /** @param clock the wall clock, since nodes compare its times */
    Agents(Corrosion corrosion, String namespace, InstantSource clock) {
        this.corrosion = corrosion;
        this.key = "eureka-api:" + namespace;
        this.clock = clock;
    }

    View read() {
        String self = corrosion.actorId().toString();
        long now = clock.millis();
        List<Row> rows = ModuleSql.query(
                corrosion,
                Statement.of(
                        "SELECT node_id, updated_at FROM checks WHERE instance_id = ? AND updated_at >= ?",
                        key,
                        now - RETENTION.toMillis()));
        return new View(
                rows.stream()
                        .map(row -> Columns.text(row, "node_id"))
                        .filter(id -> !id.equals(self))
                        .toList(),
                rows.stream()
                        .anyMatch(row -> self.equals(row.get("node_id"))
                                && now - Columns.number(row, "updated_at") < ANNOUNCEMENT_INTERVAL.toMillis()));
    }

    /** Returns whether a row was written before the current run of this node began. */
    boolean isOfEarlierRun(Registration row) {
        return row.updated() < corrosion.status().startedAt().toEpochMilli();
    }

    void announce() {
        NodeStatus node = corrosion.status();
        String self = node.actorId().toString();
        String host = node.address().getHostString();
        int port = node.address().getPort();
        long now = clock.millis();
        WantedRow announcement = WantedRow.check(key, self)
                .set("node_id", self)
                .set("kind", CatalogTables.EUREKA_AGENT)
                .set("status", "PASSING")
                .set("updated_at", now)
                .setOnWrite(
                        "definition",
                        Statement.of("json_object('name', ?, 'host', ?, 'port', ?)", node.name(), host, port));
        new CatalogWrite()
                .delete(Table.CHECKS, REPLACED, key, now - RETENTION.toMillis(), host, port, node.name())
                .put(announcement)
                .commit(corrosion);
    }
}
