package dev.corrosion.cli.data;

import dev.corrosion.CorrosionException;
import dev.corrosion.TextFile;
import dev.corrosion.cli.data.TableShape.Column;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.Reader;
import java.nio.CharBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** File with rows for a table, and the rules that its formats share. */
final class DataFile {

    /** Characters in which the format and the header are looked for. */
    private static final int BEGINNING = 256 << 10;

    private static final Pattern JSON = Pattern.compile("\\s*(\\[\\s*)?\\{");

    /**
     * Row of the file.
     *
     * @param line its line, from 1
     * @param columns the columns that it names
     * @param values a value for each of them
     */
    record Line(long line, List<Column> columns, List<@Nullable Object> values) {

        Line(long line) {
            this(line, new ArrayList<>(), new ArrayList<>());
        }
    }

    final String name;
    final TableShape table;
    final List<Column> key;
    final boolean lenient;
    private final Numbers.@Nullable Mark decimal;

    /** Each remark with the first line to which it applies. */
    private final Map<String, Long> notes = new LinkedHashMap<>();

    /** Kept from the check to the writing, since the last row may tell how to read the first. */
    private final Map<String, DateOrder> dateOrders = new LinkedHashMap<>();

    private boolean checking;
    private boolean mayBeEmpty;
    private @Nullable Boolean mustBeJson;

    DataFile(String name, TableShape table, Numbers.@Nullable Mark decimal, boolean lenient) {
        this.name = name;
        this.table = table;
        this.key = table.key();
        this.decimal = decimal;
        this.lenient = lenient;
    }

    /**
     * Reads one row at a time: JSON if the text begins with a brace, otherwise CSV.
     *
     * @throws CorrosionException if the columns cannot be found or a row is malformed, with the line
     */
    void read(Reader text, Consumer<Line> receiver) throws IOException {
        BufferedReader in = new BufferedReader(text);
        in.mark(BEGINNING + 1);
        CharBuffer buffer = CharBuffer.allocate(BEGINNING);
        int count = 0;
        while (count >= 0 && buffer.hasRemaining()) {
            count = in.read(buffer);
        }
        in.reset();
        String beginning = buffer.flip().toString();
        TextFile.requireNoNul(beginning.substring(0, Math.min(2, beginning.length())), name); // a value may have NUL
        if (count < 0 && beginning.isBlank()) {
            if (!mayBeEmpty) {
                throw new CorrosionException(
                        name + " is empty: check what has written it, or add --json if it is JSON without rows");
            }
        } else if (mustBeJson != null && mustBeJson != JSON.matcher(beginning).lookingAt()) {
            throw new CorrosionException(
                    name + (mustBeJson ? " is not JSON: leave out --json" : " is JSON: leave out --csv"));
        } else if (JSON.matcher(beginning).lookingAt()) {
            new JsonFile(this).read(in, receiver);
        } else {
            new CsvFile(this, beginning).read(in, receiver);
        }
    }

    /** Reads all rows before any is written, and returns their number. */
    long check(Reader text) throws IOException {
        long[] rows = {0};
        checking = true;
        read(text, row -> rows[0]++);
        checking = false;
        if (!lenient) {
            dateOrders.values().forEach(order -> order.requireDecided(true));
        }
        return rows[0];
    }

    /** Refuses a file in the other format. */
    void requireFormat(boolean json) {
        mustBeJson = json;
    }

    /** Accepts an empty file, which is the JSON of an empty table. CSV would have a header. */
    void permitEmpty() {
        mayBeEmpty = true;
    }

    ColumnValues values(char separator) {
        return new ColumnValues(new Numbers(decimal, separator), lenient);
    }

    /** Finds a column that is not among those that were named before it. */
    Column column(long line, String column, List<? extends @Nullable Column> before) {
        Column found = table.find(column)
                .orElseThrow(() -> invalid(
                        line,
                        "the table " + table.name() + " has no column " + column + "; it has " + table.describe()));
        if (before.contains(found)) {
            throw invalid(line, "the column " + found.name() + " is named twice: remove one");
        }
        return found;
    }

    void requireKey(long line, List<? extends @Nullable Column> named) {
        for (Column column : key) {
            if (!named.contains(column)) {
                throw invalid(line, "the column " + column.name() + " is missing: each row needs its primary key");
            }
        }
    }

    /** Adds a value to a row, unless the table computes it. */
    void add(Line row, Column column, Supplier<@Nullable Object> conversion) {
        if (column.isGenerated()) {
            note(row.line(), "values of generated columns are computed, not imported");
            return;
        }
        Object value;
        try {
            value = conversion.get();
        } catch (IllegalArgumentException e) {
            throw invalid(row.line(), "column " + column.name() + ": " + e.getMessage());
        }
        if (value == null && !column.isNullable()) {
            throw invalid(
                    row.line(),
                    "column " + column.name() + " needs a value, since it is "
                            + (column.isKey() ? "in the primary key" : "NOT NULL"));
        }
        row.columns().add(column);
        row.values().add(value instanceof WrittenDate date ? date(row.line(), column, date) : value);
    }

    private Object date(long line, Column column, WrittenDate date) {
        DateOrder order = dateOrders.computeIfAbsent(column.name(), named -> new DateOrder(this, named));
        String value = order.read(line, date);
        if (!checking && !lenient) {
            order.requireDecided(false); // a long pipe is written without a check
        }
        return WrittenDate.value(value, column.kind());
    }

    /** Tells the user once of something that may not be intended. The remark must be a constant. */
    void note(long line, String remark) {
        notes.putIfAbsent(remark, line);
    }

    void printNotes(PrintWriter out) {
        notes.forEach((remark, line) -> out.println("Note: " + remark + " (first in line " + line + ")"));
    }

    CorrosionException invalid(long line, String problem) {
        return new CorrosionException(name + ", line " + line + ": " + problem);
    }
}
