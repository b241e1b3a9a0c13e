package dev.corrosion.cli.data;

import dev.corrosion.Row;
import dev.corrosion.cli.data.TableShape.Column;
import dev.corrosion.cli.support.AgentCommand;
import dev.corrosion.cli.support.CsvRecords;
import dev.corrosion.cli.support.CsvRecords.Field;
import dev.corrosion.cli.support.JsonRows;
import dev.corrosion.client.CorrosionClient;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code corrosion export}. */
@Command(
        name = "export",
        description =
                "Prints all rows of a table as CSV, or with --json as a JSON object per line, in the order of the key.",
        footer = "Example: corrosion export todo > todo.csv")
public final class ExportCommand extends AgentCommand {

    @Parameters(paramLabel = "TABLE", description = "Table or view to read.")
    private String table = "";

    @Override
    protected int run(CorrosionClient client) {
        TableShape shape = TableShape.read(client, table);
        List<Column> columns = shape.all();
        List<String> names = columns.stream().map(Column::name).toList();
        PrintWriter out = output.out();
        if (!output.isJson()) {
            out.print(CsvRecords.format(names.stream().map(Field::of).toList()));
        }
        TableScan scan = new TableScan(
                shape,
                (query, receiver) ->
                        client.rows(query).doOnNext(receiver).then().block(),
                () -> client.connection().agent().isPresent());
        if (!scan.read(row -> out.print(output.isJson() ? json(names, columns, row) : csv(columns, row)))) {
            output.err()
                    .println(
                            "Note: " + table
                                    + " was read in parts, since one query failed or was too large. Transactions that ran meanwhile may be included in part; 'corrosion backup' keeps one moment.");
        }
        long hidden =
                Objects.requireNonNull(HiddenKeys.of(client, table).count().block());
        if (hidden > 0) {
            output.err()
                    .println(
                            "corrosion: the export lacks " + hidden + (hidden == 1 ? " row" : " rows") + " of " + table
                                    + " that this node hides; 'corrosion status' says why. Export on a node that shows all rows, or use 'corrosion backup', which keeps them.");
            return FAILURE;
        }
        if (scan.count() == 0) {
            output.err()
                    .println(
                            "Note: " + table
                                    + " has no rows on this node. If you expect some, check with 'corrosion status' that it has joined its cluster.");
        }
        return SUCCESS;
    }

    private static String csv(List<Column> columns, Row row) {
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < columns.size(); i++) {
            Object value = row.get(i);
            fields.add(
                    value == null
                            ? Field.EMPTY
                            : ColumnValues.write(value, columns.get(i).kind(), false));
        }
        return CsvRecords.format(fields);
    }

    private static String json(List<String> names, List<Column> columns, Row row) {
        @Nullable Object[] values = row.values().toArray();
        for (int i = 0; i < values.length; i++) {
            Object value = values[i];
            boolean number = value instanceof Long || (value instanceof Double real && Double.isFinite(real));
            if (value != null && !number) {
                values[i] =
                        ColumnValues.write(value, columns.get(i).kind(), true).text();
            }
        }
        return JsonRows.object(Row.of(names, values)) + "\n";
    }
}
