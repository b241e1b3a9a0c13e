package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.Select;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a query use an index on a decimal calculation. The index keeps SQLite's arithmetic, since earlier releases could not write to a
 * table whose index calls our functions. So a comparison gets a slightly wider one of the {@link Estimate} before it, for the index.
 */
final class IndexedCalculations {

    /** Far more than the relative error of any {@link Estimate}. */
    private static final String LESS = "0.999999999999";

    private static final String MORE = "1.000000000001";

    /** With a larger error, a range would have most of the index. */
    private static final double MAX_ERROR = 1e4;

    private final TypedSql sql;
    private final Edits edits;
    private final GeneratedColumns generated;

    IndexedCalculations(TypedSql sql, Edits edits, GeneratedColumns generated) {
        this.sql = sql;
        this.edits = edits;
        this.generated = generated;
    }

    void visit(Node node) {
        String range = null;
        if (node instanceof Expr.Between between && !between.negated()) {
            range = range(between.value(), between.low(), between.high());
        } else if (node instanceof Expr.Binary binary
                && (binary.operator().isRange() || binary.operator() == Operator.EQUAL)) {
            range = range(binary.left(), binary.operator(), binary.right());
            range = range != null
                    ? range
                    : range(binary.right(), binary.operator().mirrored(), binary.left());
        } else if (node instanceof Select select
                && select.compounds().isEmpty()
                && !select.order().isEmpty()) {
            // Only in the last term may equal values come in any order.
            Expr term = select.order().get(select.order().size() - 1).value();
            Estimate estimate = indexed(sql.aliased(term));
            if (estimate != null && estimate.sorts()) {
                edits.replace(term, estimate.sql());
            }
        }
        if (range != null) {
            edits.replace(node, "(" + range + edits.text(node) + ")");
        }
    }

    private @Nullable String range(Expr value, Operator operator, Expr bound) {
        char first = operator.sql().charAt(0);
        return range(value, first == '<' ? null : bound, first == '>' ? null : bound);
    }

    /** Returns conditions, each with an AND after it, that are true wherever the exact value is within the bounds. */
    private @Nullable String range(Expr value, @Nullable Expr low, @Nullable Expr high) {
        Estimate estimate = indexed(value);
        if (estimate == null
                || !(estimate.absolute() < MAX_ERROR)
                || !Stream.of(low, high).allMatch(bound -> bound == null || edits.isRepeatable(bound))) {
            return null;
        }
        double margin = 2 * estimate.absolute();
        return (low == null ? "" : estimate.sql() + " >= min" + around(low, " - " + margin) + " AND ")
                + (high == null ? "" : estimate.sql() + " <= max" + around(high, " + " + margin) + " AND ");
    }

    /** The list has the bound itself, since a text is above all numbers, but counts as one in a product. */
    private String around(Expr bound, String margin) {
        String value = edits.operand(bound);
        return "(" + value + " * " + LESS + margin + ", " + value + " * " + MORE + margin + ", " + value + ")";
    }

    private @Nullable Estimate indexed(Expr value) {
        boolean isCalculated = edits.hasAny(value)
                && Units.isShort(sql, value)
                && edits.text(value).contains(DecimalFunctions.PREFIX);
        Estimate estimate = isCalculated ? estimate(value) : null;
        return estimate != null && estimate.indexed() ? estimate : null;
    }

    @Nullable Estimate estimate(Expr value) {
        return Units.isShort(sql, value) ? Estimate.of(sql, value, generated::estimate) : null;
    }
}
