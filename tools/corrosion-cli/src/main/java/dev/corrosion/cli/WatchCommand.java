package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.SubscriptionEvent;
import dev.corrosion.SubscriptionEvent.RowChange;
import dev.corrosion.SubscriptionEvent.RowSnapshot;
import dev.corrosion.SubscriptionOptions;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.Cells;
import dev.corrosion.cli.support.CsvRecords.Field;
import dev.corrosion.cli.support.Formulas;
import dev.corrosion.cli.support.JsonRows;
import dev.corrosion.cli.support.Terminal;
import dev.corrosion.client.CorrosionClient;
import java.util.Locale;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code corrosion watch}. */
@Command(
        name = "watch",
        description = "Prints the rows of a query, then each change, until Ctrl-C.",
        footer = "Rows are marked + for new, ~ for changed, - for deleted.")
final class WatchCommand extends AgentCommand {

    @Option(names = "--changes-only", description = "Omit the present rows.")
    private boolean changesOnly;

    @Mixin
    private final SqlArguments sql = new SqlArguments();

    @Override
    protected int run(CorrosionClient client) throws Exception {
        client.subscribe(sql.statement(), SubscriptionOptions.DEFAULT.coalescing())
                .doOnNext(this::print)
                .then()
                .block();
        return SUCCESS;
    }

    private void print(SubscriptionEvent event) {
        if (event instanceof RowChange change) {
            print(change.type(), change.row());
        } else if (event instanceof RowSnapshot snapshot && !changesOnly) {
            print(SubscriptionEvent.Type.INSERT, snapshot.row());
        }
    }

    private void print(SubscriptionEvent.Type type, Row row) {
        if (output.isForPeople()) {
            String mark =
                    switch (type) {
                        case INSERT -> "+";
                        case UPDATE -> "~";
                        case DELETE -> "-";
                    };
            output.out().println(mark + " " + text(row));
        } else if (output.isJson()) {
            output.out()
                    .println("{\"change\":\"" + type.name().toLowerCase(Locale.ROOT) + "\",\"row\":"
                            + JsonRows.object(row) + "}");
        } else {
            output.out()
                    .println(type.name().toLowerCase(Locale.ROOT) + ","
                            + row.values().stream()
                                    .map(value -> Formulas.guard(new Field(Cells.csv(value), value != null))
                                            .written())
                                    .collect(Collectors.joining(",")));
        }
        output.out().flush();
    }

    private static String text(Row row) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < row.columns().size(); i++) {
            text.append(i == 0 ? "" : "  ")
                    .append(Terminal.printable(row.columns().get(i)))
                    .append('=')
                    .append(Terminal.printable(Cells.text(row.get(i))));
        }
        return text.toString();
    }
}
