package dev.corrosion.crdt.replica;

import dev.corrosion.crdt.ReplicatedTable;
import dev.corrosion.crdt.Sql;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.UnicodeText;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps text that is not valid UTF-8 out of replicated tables. SQLite stores any bytes as text, for example those of
 * {@code CAST(x'ff' AS TEXT)} or of half an emoji from a JSON text, but other nodes receive characters: they would get
 * a different text, and two keys could become one.
 *
 * <p>The triggers pass all texts of a row joined together, since a call from SQLite into Java costs more than joining
 * them.
 */
final class WrittenText {

    /** Separates the texts of columns, so that two invalid ones cannot form a valid one. */
    private static final char SEPARATOR = '\u001F';

    /** Used instead of a column number for all columns. */
    static final int ALL = -1;

    /** Used instead of a column number for the key columns. */
    static final int KEY = -2;

    /** Below SQLite's limit of function arguments. */
    private static final int MAX_ARGUMENTS = 50;

    private WrittenText() {}

    /** Returns all columns that may contain text, key columns first. */
    static List<String> columns(ReplicatedTable table) {
        List<String> columns = new ArrayList<>(table.key());
        columns.addAll(table.columns());
        return columns;
    }

    /**
     * Returns an SQL expression for the joined texts of these columns.
     *
     * @param prefix prefix of the columns, such as {@code NEW.}
     */
    static String sql(String prefix, List<String> columns) {
        List<String> values =
                columns.stream().map(column -> prefix + SqlNames.quote(column)).toList();
        String separator = "char(" + (int) SEPARATOR + ")";
        if (values.size() == 1) {
            return text(values.get(0));
        }
        if (values.size() <= MAX_ARGUMENTS) {
            return "concat_ws(" + separator + ", " + Sql.list(values, WrittenText::text) + ")";
        }
        // Without the plus, the column would get the name of the first value.
        return "(SELECT group_concat(" + text("column1") + ", " + separator + ") FROM (VALUES "
                + Sql.list(values, value -> "(+" + value + ")") + "))";
    }

    private static String text(String value) {
        return "iif(typeof(" + value + ") = 'text', " + value + ", '')";
    }

    /**
     * Returns the error message for invalid text.
     *
     * @param column number of a single column, {@link #ALL} or {@link #KEY}
     */
    static String problem(byte[] texts, ReplicatedTable table, int column) {
        return "the text for " + name(texts, table, column) + " of the replicated table " + table.name()
                + " is not valid UTF-8, so other nodes could not store the same text. A BLOB was converted to text by CAST, || or a"
                + " function, or a text was cut inside a character: write it as a BLOB, or correct the expression";
    }

    private static String name(byte[] texts, ReplicatedTable table, int column) {
        if (column >= 0) {
            return "the column " + table.columns().get(table.columnIds().indexOf(column));
        }
        List<String> columns = column == KEY ? table.key() : columns(table);
        int invalid = UnicodeText.invalidAt(texts);
        int all = 0;
        int before = 0;
        for (int i = 0; i < texts.length; i++) {
            if (texts[i] == SEPARATOR) {
                all++;
                before += i < invalid ? 1 : 0;
            }
        }
        // The texts may contain the separator themselves.
        return all == columns.size() - 1 ? "the column " + columns.get(before) : "a column";
    }
}
