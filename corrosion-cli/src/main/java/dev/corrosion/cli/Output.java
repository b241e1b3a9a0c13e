package dev.corrosion.cli;

import de.siegmar.fastcsv.writer.CsvWriter;
import dev.corrosion.Row;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints rows as a table for people, or as JSON lines or CSV for programs. */
final class Output {

    /** Widest cell of a table for people. */
    private static final int MAX_WIDTH = 80;

    /** Rows that decide the widths of a table. Further ones are printed as they come. */
    private static final int MEASURED_ROWS = 10_000;

    @Spec(Spec.Target.MIXEE)
    private @Nullable CommandSpec spec;

    @ArgGroup
    private @Nullable Format format;

    /** At most one of these. */
    static final class Format {

        @Option(names = "--json", description = "Print a JSON object per line.")
        private boolean json;

        @Option(names = "--csv", description = "Print CSV with a header.")
        private boolean csv;
    }

    boolean isForPeople() {
        return format == null;
    }

    boolean isJson() {
        return format != null && format.json;
    }

    PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    /** Prints the rows of a query as they arrive. */
    void printResult(Iterator<Row> rows) {
        if (rows.hasNext()) {
            Row first = rows.next();
            Iterator<Row> all = Stream.iterate(
                            Optional.of(first),
                            Optional::isPresent,
                            row -> rows.hasNext() ? Optional.of(rows.next()) : Optional.empty())
                    .map(Optional::orElseThrow)
                    .iterator();
            print(first.columns(), () -> all);
        } else if (isForPeople()) {
            out().println("(0 rows)");
        }
    }

    /** Prints rows with the same columns. */
    void print(List<String> columns, Iterable<Row> rows) {
        if (isJson()) {
            rows.forEach(row -> out().println(JsonRows.object(row)));
        } else if (format != null && format.csv) {
            csv(columns, rows);
        } else {
            table(columns, rows.iterator());
        }
        out().flush();
    }

    /** Prints rows for programs: as CSV unless JSON is wanted. */
    void printData(List<String> columns, Iterable<Row> rows) {
        if (isJson()) {
            rows.forEach(row -> out().println(JsonRows.object(row)));
        } else {
            csv(columns, rows);
        }
        out().flush();
    }

    private void csv(List<String> columns, Iterable<Row> rows) {
        CsvWriter csv = CsvWriter.builder().bufferSize(0).build(out());
        csv.writeRecord(columns);
        rows.forEach(
                row -> csv.writeRecord(row.values().stream().map(Cells::csv).toList()));
    }

    private void table(List<String> columns, Iterator<Row> rows) {
        List<List<String>> lines = new ArrayList<>();
        lines.add(columns.stream().map(Terminal::printable).toList());
        while (lines.size() <= MEASURED_ROWS && rows.hasNext()) {
            lines.add(cells(rows.next()));
        }
        int[] widths = new int[columns.size()];
        for (List<String> line : lines) {
            for (int i = 0; i < widths.length; i++) {
                widths[i] = Math.max(widths[i], Terminal.width(line.get(i)));
            }
        }
        for (int i = 0; i < lines.size(); i++) {
            out().println(line(lines.get(i), widths));
            if (i == 0) {
                out().println(line(Arrays.stream(widths).mapToObj("-"::repeat).toList(), widths));
            }
        }
        long count = lines.size() - 1L;
        for (; rows.hasNext(); count++) {
            out().println(line(cells(rows.next()), widths));
        }
        out().println(count == 1 ? "(1 row)" : "(" + count + " rows)");
    }

    private static List<String> cells(Row row) {
        return row.values().stream().map(Output::cell).toList();
    }

    private static String cell(@Nullable Object value) {
        String text = Terminal.printable(Cells.text(value));
        return text.length() <= MAX_WIDTH ? text : text.substring(0, MAX_WIDTH - 1) + "…";
    }

    private static String line(List<String> cells, int[] widths) {
        StringBuilder line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            String cell = cells.get(i);
            line.append(cell);
            if (i < widths.length - 1) {
                line.append(" ".repeat(Math.max(0, widths[i] - Terminal.width(cell)) + 2));
            }
        }
        return line.toString().stripTrailing();
    }
}
