package dev.corrosion.store.sqlite.rewrite;

import java.math.BigDecimal;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A short calculation of nothing but columns of tables and literals, which SQLite may therefore repeat. {@link Estimate} and
 * {@link Units} derive SQL from it that needs no call into Java.
 */
sealed interface Formula {

    /** Bounds the length of the derived SQL, and the rounding errors. */
    int MAX_TOKENS = 100;

    /**
     * The name of a column.
     *
     * @param column is looked up only for a decimal calculation; it gives null for a column of a view or a subquery
     */
    record Name(String sql, ValueType type, Supplier<@Nullable Declared> column) implements Formula {}

    /** The declared type of a column, and whether its table has an index on any expression. */
    record Declared(String type, boolean indexed) {}

    record Literal(String sql, BigDecimal value) implements Formula {}

    record Operation(Formula left, String operator, Formula right, ValueType type) implements Formula {}

    record Negation(Formula value) implements Formula {}

    /** A cast to a decimal type without a precision. */
    record Cast(Formula value, String type) implements Formula {}

    /** A call of {@code round}, {@code abs}, {@code coalesce} or {@code ifnull}. */
    record Call(String name, Formula value, @Nullable Literal second) implements Formula {}

    /**
     * A generated column, which SQLite has computed in its own way.
     *
     * @param scale to which its exact value is rounded; negative if it is not
     */
    record Generated(String sql, Formula expression, int scale, boolean indexed) implements Formula {}
}
