package dev.corrosion.store.sqlite.rewrite;

import org.jspecify.annotations.Nullable;

/**
 * An expression that has been read, from its first to its last token.
 *
 * @param digits SQL that may return the value as a text with all its digits; null if the expression itself has them
 * @param calculated whether a result should have {@code digits} too
 * @param formula null if it is no such calculation
 */
record Operand(
        int first,
        int last,
        ValueType type,
        @Nullable String digits,
        boolean calculated,
        @Nullable Formula formula) {

    Operand(int first, int last, ValueType type, @Nullable String digits, boolean calculated) {
        this(first, last, type, digits, calculated, null);
    }

    Operand(int first, int last, ValueType type) {
        this(first, last, type, null, false);
    }

    Operand with(@Nullable Formula calculation) {
        return new Operand(
                first, last, type, digits, calculated, last - first < Formula.MAX_TOKENS ? calculation : null);
    }

    String exact(EditedSql sql) {
        return digits == null ? number(sql) : digits;
    }

    /** Like {@link #exact}, but faster for most rows, and too long to become a part of further calculations. */
    String exactOnce(EditedSql sql) {
        Units units = Units.of(this);
        return units == null ? exact(sql) : units.orElse(exact(sql));
    }

    String number(EditedSql sql) {
        return sql.text(first, last);
    }
}
