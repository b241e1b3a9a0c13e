package dev.corrosion.sql.binding;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Span;
import java.util.EnumSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Where the value of an expression is used, after all the expressions that pass it on.
 *
 * @param operand the largest expression that has the value, such as a {@code coalesce} around a parameter; null until that is known
 * @param traits what happens to the value on its way
 */
record Place(Use use, @Nullable Span operand, Set<Trait> traits) {

    enum Use {
        /** The value goes into a column of a table. */
        STORED,
        /** Operand of {@code =}, {@code <>}, IS or a CASE that compares, or the left one of IN. */
        EQUALITY,
        /** Operand of {@code <}, {@code <=}, {@code >}, {@code >=} or BETWEEN. */
        RANGE,
        /** Item of the list, or result of the subquery, of an IN. */
        LISTED,
        /** Result of a subquery in FROM or WITH. */
        COLUMN,
        OTHER
    }

    enum Trait {
        /** An operator or a function needs a number. */
        CALCULATED,
        /** It is an operand of an arithmetic operator. */
        ARITHMETIC,
        /** It is an argument of {@code min} or {@code max}. */
        ORDERED,
        /** The operand may take another value instead, although this one is not NULL. */
        OPTIONAL,
        /** It stands somewhere in the parentheses of an IN, uncompared and outside of JSON functions. */
        WITHIN_IN,
        /** It is the JSON that {@code json_each} or {@code json_tree} takes apart. */
        JSON_TABLE,
        /** It is the JSON of {@code IN (SELECT value FROM json_each(?))}. */
        JSON_LIST
    }

    static Place of(Use use) {
        return new Place(use, null, Set.of());
    }

    /** Returns this place for an expression, which is the operand unless a larger one is. */
    Place at(Expr expression) {
        return operand == null ? new Place(use, expression.span(), traits) : this;
    }

    /** Returns this place for parts that are operands of their own, such as the items of a row. */
    Place forParts() {
        return new Place(use, null, traits);
    }

    Place withIf(boolean condition, Trait trait) {
        if (!condition) {
            return this;
        }
        Set<Trait> more = EnumSet.of(trait);
        more.addAll(traits);
        return new Place(use, operand, more);
    }

    boolean is(Trait trait) {
        return traits.contains(trait);
    }

    /** Returns whether an operator compares the value with one other. */
    boolean isCompared() {
        return use == Use.EQUALITY || use == Use.RANGE;
    }
}
