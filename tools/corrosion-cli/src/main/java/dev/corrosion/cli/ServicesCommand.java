package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.catalog.CatalogViews;
import dev.corrosion.client.diagnosis.CallReason;
import dev.corrosion.client.protocol.Operation;
import dev.corrosion.internal.RefusedPort;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code corrosion services}. */
@Command(
        name = "services",
        description = "Lists the registered instances of all services, or of one.",
        footer = {
            "Column 'called': the state. Callers use instances that are UP, else SUSPECT, else KEPT; never OUT.",
            "Column 'reason': status reported by the instance, and checks that are not passing with their output; else why it is not UP."
        },
        subcommands = {TrafficCommand.Drain.class, TrafficCommand.Weight.class, TrafficCommand.Resume.class})
final class ServicesCommand extends ListCommand {

    private static final String QUERY = String.format(Locale.ROOT, """
            SELECT s.service, s.instance_id AS instance, s.host || ':' || s.port AS address,
                iif(s.callable, s.standing, 'OUT') AS called,
                trim(CASE WHEN s.status = 'UP' THEN '' ELSE s.status || ' ' || s.status_detail END
                    || coalesce((SELECT ' ' || group_concat(iif(check_id = '_traffic_rule', output, check_id || ' ' || lower(status)
                        || iif(output = '', '', ': ' || substr(output, 1, 256))), ', ') FROM checks c
                        WHERE c.instance_id = s.instance_id AND (upper(c.status) <> 'PASSING' OR check_id = '_traffic_rule')), '')) AS reason,
                s.zone, s.version, (SELECT coalesce(group_concat(value, ','), '') FROM json_each(s.tags)) AS tags,
                coalesce((SELECT name FROM machines m WHERE m.node_id = s.node_id), s.node_id) AS node,
                s.node_id, s.host, s.port, %s
            FROM service_instances s LEFT JOIN corrosion_members n ON n.id = s.node_id
            WHERE s.namespace = ?1 AND (?2 IS NULL OR s.service = ?2)
            ORDER BY s.service, s.standing = 'OUT', s.instance_id""", CallReason.COLUMNS);

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "Name of a service.")
    private @Nullable String service;

    @Option(names = "--namespace", defaultValue = "default", description = "Namespace. Default: ${DEFAULT-VALUE}")
    private String namespace = "default";

    ServicesCommand() {
        super("service", "instance", "address", "called", "reason", "zone", "version", "tags", "node");
    }

    @Override
    protected int run(CorrosionClient client) {
        SyncState state = client.syncState();
        if (!state.may(SyncState.Permission.WRITE)) {
            output.note("The list may be out of date, because " + state.reason());
        }
        return super.run(client);
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        Operation.PortList refused = client.refusedPorts();
        Set<RefusedPort> ports = Set.copyOf(refused.ports());
        return client.query(CatalogViews.withRefusals(Statement.of(QUERY, namespace, service), () -> refused)).stream()
                .map(row -> Row.of(
                        columns,
                        columns.stream()
                                .map(column -> column.equals("reason") ? reason(row, ports) : row.get(column))
                                .toArray()))
                .toList();
    }

    /** An instance that reports nothing wrong may still not be called, because of its node, its address or its port. */
    private static @Nullable Object reason(Row row, Set<RefusedPort> refused) {
        Object reason = "".equals(row.get("reason")) ? CallReason.text(row) : row.get("reason");
        boolean hasRefused = "OUT".equals(row.get("standing"))
                && row.get("node_id") instanceof String node
                && row.get("host") instanceof String host
                && row.get("port") instanceof Long port
                && refused.contains(new RefusedPort(node, host, port.intValue()));
        return hasRefused ? reason + ". Its port has refused a connection" : reason;
    }
}
