package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.cli.support.ListCommand;
import dev.corrosion.client.CorrosionClient;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code corrosion subscriptions}. */
@Command(
        name = "subscriptions",
        description = "Lists the queries that the node keeps up to date for subscribers.",
        footer = "Column 'tier': 1 is cheap, 4 runs the whole query after each change of its tables.")
final class SubscriptionsCommand extends ListCommand {

    SubscriptionsCommand() {
        super("subscribers", "rows", "tier", "evaluations", "time", "query");
    }

    @Override
    protected List<Row> rows(CorrosionClient client) {
        // Refuses another user of the machine, whose status has no subscriptions.
        client.operations().table("");
        return client.status().subscriptions().stream()
                .map(query -> Row.of(
                        columns,
                        (long) query.subscribers(),
                        (long) query.rows(),
                        (long) query.tier(),
                        query.evaluations(),
                        Durations.text(query.evaluationTime()),
                        query.sql().strip().replaceAll("\\s+", " ")))
                .toList();
    }
}
