package dev.corrosion.sql.syntax;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An expression. */
public sealed interface Expr extends Node {

    /** Returns this expression without the parentheses around it. */
    default Expr bare() {
        Expr at = this;
        while (at instanceof Parentheses parentheses && parentheses.items().size() == 1) {
            at = parentheses.items().get(0);
        }
        return at;
    }

    /** Returns the items of a row value, or else this expression. */
    default List<Expr> row() {
        return bare() instanceof Parentheses row ? row.items() : List.of(this);
    }

    /** Returns the conditions that AND joins at the top level of this one. */
    default List<Expr> conjuncts() {
        List<Expr> found = new ArrayList<>();
        Deque<Expr> open = new ArrayDeque<>(List.of(this));
        while (!open.isEmpty()) {
            Expr next = open.pop();
            if (next.bare() instanceof Binary and && and.operator() == Operator.AND) {
                open.push(and.right());
                open.push(and.left());
            } else {
                found.add(next);
            }
        }
        return found;
    }

    /**
     * A constant without a sign.
     *
     * @param text as it is written
     */
    record Literal(Span span, Kind kind, String text) implements Expr {
        public enum Kind {
            NULL,
            NUMBER,
            TEXT,
            BLOB
        }
    }

    /** {@code CURRENT_DATE}, {@code CURRENT_TIME} or {@code CURRENT_TIMESTAMP}, with the keyword in upper case. */
    record CurrentTime(Span span, String keyword) implements Expr {}

    /** A parameter as it is written, such as {@code ?1}, and the number that SQLite gives it. */
    record Parameter(Span span, String text, int number) implements Expr {}

    /** A name. If no column has it, SQLite takes {@code TRUE} and {@code FALSE} for numbers, and a name in double quotes for a text. */
    record Name(
            Span span, @Nullable String schema, @Nullable String table, String column, boolean isQuoted)
            implements Expr {}

    record Unary(Span span, Prefix prefix, Expr operand) implements Expr {
        public enum Prefix {
            MINUS,
            PLUS,
            BIT_NOT,
            NOT
        }

        @Override
        public List<Node> children() {
            return List.of(operand);
        }
    }

    record Binary(Span span, Expr left, Operator operator, Expr right) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(left, right);
        }
    }

    /**
     * A match with a pattern.
     *
     * @param keyword {@code LIKE}, {@code GLOB}, {@code MATCH} or {@code REGEXP}
     */
    record Like(
            Span span,
            Expr value,
            boolean negated,
            String keyword,
            Expr pattern,
            @Nullable Expr escape) implements Expr {

        @Override
        public List<Node> children() {
            return Children.of(value, pattern, escape);
        }
    }

    record Between(Span span, Expr value, boolean negated, Expr low, Expr high) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(value, low, high);
        }
    }

    /**
     * A test for membership.
     *
     * @param members {@link Parentheses}, which may be empty, a {@link Select} or a {@link From.Table}
     */
    record In(Span span, Expr value, boolean negated, Node members) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(value, members);
        }
    }

    /** {@code ISNULL}, {@code NOTNULL} or {@code NOT NULL}. {@code IS NULL} is a {@link Binary}. */
    record NullTest(Span span, Expr value, boolean negated) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(value);
        }
    }

    record Collate(Span span, Expr value, String collation) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(value);
        }
    }

    /**
     * A conversion.
     *
     * @param type as it is written; may be empty
     */
    record Cast(Span span, Expr value, String type) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(value);
        }
    }

    record Case(
            Span span,
            @Nullable Expr subject,
            List<When> branches,
            @Nullable Expr otherwise) implements Expr {

        @Override
        public List<Node> children() {
            return Children.of(subject, branches, otherwise);
        }
    }

    record When(Span span, Expr condition, Expr result) implements Node {

        @Override
        public List<Node> children() {
            return List.of(condition, result);
        }
    }

    /**
     * A call of a function.
     *
     * @param arguments empty for {@code *}
     */
    record Call(
            Span span,
            String name,
            boolean distinct,
            List<Expr> arguments,
            List<Select.SortKey> order,
            @Nullable Expr filter,
            Select.@Nullable Window over)
            implements Expr {

        @Override
        public List<Node> children() {
            boolean isPlain = order.isEmpty() && filter == null && over == null;
            return isPlain ? List.copyOf(arguments) : Children.of(arguments, order, filter, over);
        }
    }

    /** One expression in parentheses, a row value, a row of {@code VALUES}, or the list of an {@link In}. */
    record Parentheses(Span span, List<Expr> items) implements Expr {

        @Override
        public List<Node> children() {
            return List.copyOf(items);
        }
    }

    /** A query whose first row is the value. */
    record Subquery(Span span, Select select) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(select);
        }
    }

    record Exists(Span span, Select select) implements Expr {

        @Override
        public List<Node> children() {
            return List.of(select);
        }
    }

    /**
     * Ends a trigger.
     *
     * @param action {@code IGNORE}, {@code ROLLBACK}, {@code ABORT} or {@code FAIL}
     */
    record Raise(Span span, String action, @Nullable Expr message) implements Expr {

        @Override
        public List<Node> children() {
            return Children.of(message);
        }
    }
}
