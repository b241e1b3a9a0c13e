package dev.corrosion.cli.support;

import dev.corrosion.Row;
import dev.corrosion.cli.support.CsvRecords.Field;
import java.io.PrintWriter;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Prints rows as a table for people, or as JSON lines or CSV for programs. */
public final class Output {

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

    public boolean isForPeople() {
        return format == null;
    }

    public boolean isJson() {
        return format != null && format.json;
    }

    public PrintWriter out() {
        return Objects.requireNonNull(spec).commandLine().getOut();
    }

    public PrintWriter err() {
        return Objects.requireNonNull(spec).commandLine().getErr();
    }

    /** Prints a remark to the standard error, without control characters. */
    public void note(String text) {
        err().println(Terminal.printable(text));
    }

    /** Prints the rows of a query as the source hands them over. */
    public void printResult(Consumer<Consumer<Row>> source) {
        Printer printer = new Printer(false);
        source.accept(printer::add);
        printer.finish();
    }

    /** Prints a list, whose CSV is not imported. So an empty text needs no quotes, and a sign alone, which marks a row, no guard. */
    public void print(List<String> columns, Iterable<Row> rows) {
        Printer printer = new Printer(true);
        printer.begin(columns);
        rows.forEach(printer::add);
        printer.finish();
    }

    /** Prints the outcome of a command as a row if --json or --csv is given. People read it in a sentence, or need none. */
    public void printForPrograms(List<String> columns, @Nullable Object... values) {
        if (!isForPeople()) {
            print(columns, List.of(Row.of(columns, values)));
        }
    }

    /** Prints rows with the same columns. */
    private final class Printer {

        private final boolean isList;
        private final List<List<String>> measured = new ArrayList<>();
        private int[] widths = {};
        private long count;

        Printer(boolean isList) {
            this.isList = isList;
        }

        void begin(List<String> columns) {
            widths = new int[columns.size()];
            if (isForPeople()) {
                measure(columns.stream().map(Terminal::printable).toList());
            } else if (format != null && format.csv) {
                out().print(CsvRecords.format(columns.stream().map(Field::of).toList()));
            }
        }

        void add(Row row) {
            if (widths.length == 0) {
                begin(row.columns());
            }
            count++;
            if (isJson()) {
                out().print(JsonRows.object(row) + "\n");
            } else if (!isForPeople()) {
                out().print(CsvRecords.formatVerbatim(
                        row.values().stream().map(this::field).toList()));
            } else if (count <= MEASURED_ROWS) {
                measure(cells(row));
            } else {
                printMeasured();
                out().print(line(cells(row), widths) + "\n");
            }
        }

        void finish() {
            if (isForPeople()) {
                printMeasured();
                out().println(count == 1 ? "(1 row)" : "(" + count + " rows)");
            }
            out().flush();
        }

        private Field field(@Nullable Object value) {
            if (value == null || (isList && value.equals(""))) {
                return Field.EMPTY;
            }
            Field field = Field.of(Cells.csv(value));
            return isList && field.text().length() == 1 ? field : Formulas.guard(field);
        }

        private void measure(List<String> cells) {
            measured.add(cells);
            Arrays.setAll(widths, i -> Math.max(widths[i], Terminal.width(cells.get(i))));
        }

        private void printMeasured() {
            if (!measured.isEmpty()) {
                measured.add(1, Arrays.stream(widths).mapToObj("-"::repeat).toList());
                measured.forEach(cells -> out().print(line(cells, widths) + "\n"));
                measured.clear();
            }
        }
    }

    private static List<String> cells(Row row) {
        List<String> cells = new ArrayList<>();
        for (int i = 0; i < row.columns().size(); i++) {
            BigDecimal decimal = row.decimal(i);
            cells.add(cell(decimal == null ? row.get(i) : decimal.toPlainString()));
        }
        return cells;
    }

    private static String cell(@Nullable Object value) {
        String text = Terminal.printable(Cells.text(value));
        return text.codePointCount(0, text.length()) <= MAX_WIDTH
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_WIDTH - 1)) + "…";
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
