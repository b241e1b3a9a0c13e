package dev.corrosion.cli;

import dev.corrosion.Row;
import dev.corrosion.Statement;
import dev.corrosion.client.CorrosionClient;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code corrosion export}. */
@Command(
        name = "export",
        description =
                "Prints all rows of a table as CSV, or with --json as a JSON object per line, in the order of the key.",
        footer = "Example: corrosion export todo > todo.csv")
final class ExportCommand extends AgentCommand {

    @Parameters(paramLabel = "TABLE", description = "Table or view to read.")
    private String table = "";

    @Override
    int run(CorrosionClient client) {
        TableShape shape = TableShape.read(client, table);
        String key = shape.columns().stream()
                .filter(TableShape.Column::isKey)
                .map(column -> TableShape.quote(column.name()))
                .collect(Collectors.joining(", "));
        Iterable<Row> rows = client.rows(Statement.of(
                        "SELECT * FROM " + TableShape.quote(table) + (key.isEmpty() ? "" : " ORDER BY " + key)))
                .toIterable();
        output.printData(shape.columns().stream().map(TableShape.Column::name).toList(), rows);
        return SUCCESS;
    }
}
