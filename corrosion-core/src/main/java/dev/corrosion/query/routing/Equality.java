package dev.corrosion.query.routing;

import dev.corrosion.query.plan.Column;
import dev.corrosion.sql.Affinity;
import dev.corrosion.store.sqlite.rewrite.TimeTexts;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Condition {@code column = constant} or {@code column IN (constants)}. */
record Equality(Column column, List<Constant> constants) {

    private static final Pattern INTEGER = Pattern.compile("[+-]?[0-9]{1,18}");

    /** Includes all texts that SQLite converts to a number. */
    private static final Pattern NUMBER = Pattern.compile("(?s)\\s*+[+-]?[0-9.]++([eE][+-]?[0-9]*+)?\\s*+(\\x00.*)?");

    /**
     * A constant.
     *
     * @param value value as SQLite stores it, unless it is a parameter
     * @param parameter number of the parameter; 0 if it is none
     */
    record Constant(@Nullable Object value, int parameter) {
        @Nullable Object in(List<? extends @Nullable Object> parameters) {
            return parameter == 0 ? value : parameters.get(parameter - 1);
        }
    }

    /**
     * Returns the possible canonical values of the column; empty if SQLite's conversions make them uncertain.
     *
     * @param parameters parameters of the query as SQLite stores them
     */
    public Optional<List<@Nullable Object>> values(List<? extends @Nullable Object> parameters) {
        List<@Nullable Object> values = new ArrayList<>(constants.size());
        if (column.time() != null) {
            List<@Nullable Object> texts = new ArrayList<>();
            constants.forEach(constant -> texts.add(constant.in(parameters)));
            if (!TimeTexts.areStored(texts, column.time(), true)) {
                return Optional.empty(); // they also equal other texts of their times
            }
        }
        for (Constant constant : constants) {
            Object given = constant.in(parameters);
            Object value = converted(given);
            if ((value == null && given != null) || !column.collation().isExact(value)) {
                return Optional.empty();
            }
            values.add(column.collation().canonical(value));
        }
        return Optional.of(values);
    }

    /**
     * Returns the value after the conversions of a comparison, or null if uncertain: "Datatypes in SQLite", section
     * 4.2.
     */
    private @Nullable Object converted(@Nullable Object value) {
        if (value instanceof byte[] || column.affinity() == Affinity.BLOB) {
            return value;
        }
        if (column.affinity() == Affinity.TEXT) {
            // only SQLite knows how it writes a REAL
            return value instanceof Long number ? Long.toString(number) : value instanceof String ? value : null;
        }
        if (value instanceof String text) {
            if (INTEGER.matcher(text).matches()) {
                return Long.parseLong(text);
            }
            return NUMBER.matcher(text).matches() ? null : text;
        }
        return value;
    }
}
