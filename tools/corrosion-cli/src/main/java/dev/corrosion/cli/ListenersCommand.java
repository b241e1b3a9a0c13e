package dev.corrosion.cli;

import dev.corrosion.CorrosionException;
import dev.corrosion.NodeStatus;
import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import dev.corrosion.delivery.DeliveryTables;
import dev.corrosion.delivery.ListenerQueries;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;

/** {@code corrosion listeners}: listeners whose changes are handled by one instance of an application. */
@Command(
        name = "listeners",
        description = "Lists the listeners whose changes are handled by one instance of an application.",
        footer = {
            "Column 'handled': rows that are remembered, with those that were given up.",
            "Column 'failed': changes that were given up; 'corrosion listeners failed' lists them."
        },
        subcommands = {FailedDeliveries.ListFailed.class, FailedDeliveries.Retry.class, FailedDeliveries.Forget.class})
final class ListenersCommand extends ListCommand {

    ListenersCommand() {
        super("listener", "instances", "failed", "handled", "nodes");
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        List<Row> listeners = query(client, Statement.of(ListenerQueries.LISTENERS));
        Map<Object, List<Row>> instances = client.query(Statement.of(ListenerQueries.INSTANCES)).stream()
                .collect(Collectors.groupingBy(row -> String.valueOf(row.get("listener"))));
        return listeners.stream()
                .map(row -> row(row, instances.getOrDefault(String.valueOf(row.get("listener")), List.of())))
                .toList();
    }

    private Row row(Row listener, List<Row> instances) {
        String nodes = instances.stream()
                .map(instance -> instance.get("node") + " ("
                        + Durations.since(Instant.ofEpochMilli(instance.getLong("since"))) + ")")
                .collect(Collectors.joining(", "));
        return Row.of(
                columns,
                listener.get("listener"),
                (long) instances.size(),
                listener.get("failed"),
                listener.get("handled"),
                nodes);
    }

    /** @throws CorrosionException if the node has no tables of such listeners */
    static List<Row> query(CorrosionClient client, Statement statement) {
        NodeStatus status = client.status();
        if (!status.tables().contains(DeliveryTables.FAILED)) {
            throw new CorrosionException(
                    "node " + status.name() + " knows no listeners whose changes one instance"
                            + " handles. Ask an application that has them: --agent with the address of its corrosion.http.port");
        }
        return client.query(statement);
    }
}
