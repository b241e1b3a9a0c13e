package dev.corrosion.protocol;

import dev.corrosion.crdt.Change;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlNames;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What a node must know of a table to keep its rows. It comes from peers, so each part is checked here, or quoted where it
 * becomes SQL.
 *
 * @param columns in the order of the table, without generated ones
 */
public record TableShape(String name, List<Column> columns, boolean withoutRowid) {

    public static final int MAX_COLUMNS = 1000;

    /** Longest name, type, default or description. */
    public static final int MAX_TEXT = 4096;

    private static final int MAX_KEY_COLUMNS = 64;

    private static final Pattern LITERAL = Pattern.compile(
            "(?i)NULL|TRUE|FALSE|[+-]?(\\d++\\.?\\d*+|\\.\\d++)(E[+-]?\\d++)?|('[^']*+')++|X'([0-9A-F]{2})*+'");

    /**
     * A column.
     *
     * @param key position in the primary key, from 1; 0 if it does not belong to it
     * @param defaultValue literal; empty if the column has no constant default
     * @param collation NOCASE, RTRIM or empty
     * @param constraints what may refuse a value; compared and shown, never executed
     */
    public record Column(String name, String type, int key, String defaultValue, String collation, String constraints) {

        public Column {
            List.of(name, type, defaultValue, constraints).forEach(TableShape::requireText);
            require(!name.equals(Change.SENTINEL), "a reserved column name");
            require(defaultValue.isEmpty() || isLiteral(defaultValue), "a default that is no literal");
            require(
                    collation.isEmpty()
                            || (key == 0 && Set.of("NOCASE", "RTRIM").contains(collation)),
                    "an unknown collation");
        }

        public String affinity() {
            return Affinity.of(type, false).name();
        }
    }

    public TableShape {
        columns = List.copyOf(columns);
        requireText(name);
        require(columns.size() <= MAX_COLUMNS, "more than " + MAX_COLUMNS + " columns");
        require(
                columns.stream()
                                .map(column -> SqlNames.lower(column.name()))
                                .distinct()
                                .count()
                        == columns.size(),
                "a column twice");
        int[] places = columns.stream()
                .mapToInt(Column::key)
                .filter(key -> key != 0)
                .sorted()
                .toArray();
        require(
                places.length > 0
                        && places.length <= MAX_KEY_COLUMNS
                        && Arrays.equals(
                                places, IntStream.rangeClosed(1, places.length).toArray()),
                "no usable key");
    }

    public static boolean isLiteral(String sql) {
        return LITERAL.matcher(sql).matches();
    }

    static void requireText(String text) {
        require(
                text.length() <= MAX_TEXT && text.indexOf(0) < 0,
                "a text with NUL or more than " + MAX_TEXT + " characters");
    }

    private static void require(boolean condition, String fault) {
        if (!condition) {
            throw new IllegalArgumentException("the declaration of a table has " + fault);
        }
    }

    /** Returns the column with exactly this name. */
    public Optional<Column> column(String column) {
        return columns.stream().filter(one -> one.name().equals(column)).findFirst();
    }

    /** Returns the columns of the primary key, in its order. */
    public List<Column> key() {
        return columns.stream()
                .filter(column -> column.key() > 0)
                .sorted(Comparator.comparingInt(Column::key))
                .toList();
    }

    /** Returns names and affinities of the key columns. */
    public String describeKey() {
        return key().stream()
                .map(column -> column.name() + " " + column.affinity())
                .collect(Collectors.joining(", "));
    }

    /** Returns whether both have the same rows: their names and keys are equal. */
    public boolean hasRowsOf(TableShape other) {
        return name.equals(other.name)
                && key().size() == other.key().size()
                && describeKey().equals(other.describeKey());
    }
}
