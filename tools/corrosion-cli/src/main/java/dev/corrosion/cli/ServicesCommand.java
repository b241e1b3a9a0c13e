package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.SyncState;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.client.diagnosis.CallReason;
import java.util.List;
import java.util.Locale;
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

    private static final List<String> COLUMNS =
            List.of("service", "instance", "address", "called", "reason", "zone", "version", "tags", "node");

    private static final String QUERY = String.format(Locale.ROOT, """
            SELECT s.service, s.instance_id AS instance, s.host || ':' || s.port AS address,
                iif(s.callable, s.standing, 'OUT') AS called,
                trim(CASE WHEN s.status = 'UP' THEN '' ELSE s.status || ' ' || s.status_detail END
                    || coalesce((SELECT ' ' || group_concat(iif(check_id = '_traffic_rule', output, check_id || ' ' || lower(status)
                        || iif(output = '', '', ': ' || substr(output, 1, 256))), ', ') FROM checks c
                        WHERE c.instance_id = s.instance_id AND (upper(c.status) <> 'PASSING' OR check_id = '_traffic_rule')), '')) AS reason,
                s.zone, s.version, (SELECT coalesce(group_concat(value, ','), '') FROM json_each(s.tags)) AS tags,
                coalesce((SELECT name FROM machines m WHERE m.node_id = s.node_id), s.node_id) AS node,
                %s
            FROM service_instances s LEFT JOIN corrosion_members n ON n.id = s.node_id
            WHERE s.namespace = ?1 AND (?2 IS NULL OR s.service = ?2)
            ORDER BY s.service, s.standing = 'OUT', s.instance_id""", CallReason.COLUMNS);

    @Parameters(index = "0", arity = "0..1", paramLabel = "SERVICE", description = "Name of a service.")
    private @Nullable String service;

    @Option(names = "--namespace", defaultValue = "default", description = "Namespace. Default: ${DEFAULT-VALUE}")
    private String namespace = "default";

    @Override
    protected List<String> columns() {
        return COLUMNS;
    }

    @Override
    protected int run(CorrosionClient client) {
        SyncState state = client.syncState();
        if (!state.may(SyncState.Permission.WRITE)) {
            output.err().println("The list may be out of date, because " + Terminal.printable(state.reason()));
        }
        return super.run(client);
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        return client.query(Statement.of(QUERY, namespace, service)).stream()
                .map(ServicesCommand::shown)
                .toList();
    }

    /** An instance that reports nothing wrong may still not be called, because of its node or its address. */
    private static Row shown(Row row) {
        return Row.of(
                COLUMNS,
                COLUMNS.stream()
                        .map(column -> column.equals("reason") && "".equals(row.get(column))
                                ? CallReason.text(row)
                                : row.get(column))
                        .toArray());
    }
}
