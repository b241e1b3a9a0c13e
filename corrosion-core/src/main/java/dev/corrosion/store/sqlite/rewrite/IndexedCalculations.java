package dev.corrosion.store.sqlite.rewrite;

import static dev.corrosion.store.sqlite.rewrite.EditedSql.words;

import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Lets a query use an index on a decimal calculation. The index keeps SQLite's arithmetic, since earlier releases could not write to a
 * table whose index calls our functions. So a comparison gets a slightly wider one of the {@link Estimate} before it, for the index.
 */
final class IndexedCalculations {

    private static final Set<String> COMPARISONS = words("< <= > >= = ==");
    private static final Set<String> JUNCTIONS = words("AND OR");

    /** Far more than the relative error of any {@link Formula}. */
    private static final String LESS = "0.999999999999";

    private static final String MORE = "1.000000000001";

    /** With a larger error, a range would have most of the index. */
    private static final double MAX_ERROR = 1e4;

    private final EditedSql sql;

    IndexedCalculations(EditedSql sql) {
        this.sql = sql;
    }

    /** Is called just after an expression, with the operands between its comparisons, ANDs and ORs. */
    void compared(List<Operand> operands) {
        int start = 0;
        for (int i = 0; i < operands.size(); i++) {
            Operand operand = operands.get(i);
            String next = sql.word(operand.last() + 1);
            boolean lowerBound = i > 0 && sql.word(operand.first() - 1).equals("BETWEEN");
            if (i == operands.size() - 1 ? operand.last() == sql.at - 1 : JUNCTIONS.contains(next) && !lowerBound) {
                condition(operands.subList(start, i + 1));
                start = i + 1;
            }
        }
    }

    private void condition(List<Operand> operands) {
        Operand left = operands.get(0);
        Operand right = operands.get(operands.size() - 1);
        String operator = sql.word(left.last() + 1);
        String range = null;
        if (operands.size() == 3 && operator.equals("BETWEEN")) {
            range = range(left, operands.get(1), right);
        } else if (operands.size() == 2 && COMPARISONS.contains(operator) && right.first() == left.last() + 2) {
            boolean less = operator.startsWith("<");
            boolean more = operator.startsWith(">");
            range = range(left, less ? null : right, more ? null : right);
            range = range != null ? range : range(right, more ? null : left, less ? null : left);
        }
        if (range != null && isRepeatable(left.first(), right.last())) {
            sql.replace(left.first(), right.last(), "(" + range + sql.text(left.first(), right.last()) + ")");
        }
    }

    private boolean isRepeatable(int first, int last) {
        return IntStream.rangeClosed(first, last).noneMatch(i -> sql.word(i).startsWith("RANDOM"));
    }

    /** Returns conditions, each with an AND after it, that are true wherever the exact value is within the bounds. */
    private @Nullable String range(Operand value, @Nullable Operand low, @Nullable Operand high) {
        Estimate estimate = indexed(value);
        if (estimate == null || !(estimate.absolute() < MAX_ERROR)) {
            return null;
        }
        double margin = 2 * estimate.absolute();
        return (low == null ? "" : estimate.sql() + " >= min" + around(low, " - " + margin) + " AND ")
                + (high == null ? "" : estimate.sql() + " <= max" + around(high, " + " + margin) + " AND ");
    }

    /** The list has the bound itself, since a text is above all numbers, but counts as one in a product. */
    private String around(Operand bound, String margin) {
        String value = "(" + bound.number(sql) + ")";
        return "(" + value + " * " + LESS + margin + ", " + value + " * " + MORE + margin + ", " + value + ")";
    }

    /**
     * Is called for the last term of an ORDER BY, whose equal values may come in any order.
     *
     * @param value the term, or the column of the result for which it stands
     */
    void sorted(Operand term, Operand value) {
        Estimate estimate = indexed(value);
        if (estimate != null && estimate.sorts()) {
            sql.replace(term.first(), term.last(), estimate.sql());
        }
    }

    private @Nullable Estimate indexed(Operand value) {
        Estimate estimate = value.digits() == null ? null : Estimate.of(value.formula());
        return estimate != null && estimate.indexed() && value.number(sql).contains(DecimalFunctions.PREFIX)
                ? estimate
                : null;
    }
}
