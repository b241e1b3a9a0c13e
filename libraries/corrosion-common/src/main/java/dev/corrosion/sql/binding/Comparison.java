package dev.corrosion.sql.binding;

import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.binding.ParameterUses.Filter;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Operator;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Span;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A comparison that the binding may write anew.
 *
 * @param operator as it is written
 * @param filter the condition of a sorted query that it is a part of
 */
record Comparison(
        Expr left, String operator, Expr right, @Nullable Filter filter) {

    /** Returns the comparison that an expression is, or the two of a BETWEEN; none unless all operands are plain. */
    static List<Comparison> of(ParsedSql sql, Expr condition, @Nullable Filter filter) {
        List<Comparison> found = List.of();
        if (condition instanceof Expr.Between range) {
            found = List.of(
                    new Comparison(range.value(), ">=", range.low(), filter),
                    new Comparison(range.value(), "<=", range.high(), filter));
        } else if (condition instanceof Expr.Binary binary && isRewritable(binary.operator())) {
            int start = binary.left().span().end();
            int end = binary.right().span().start();
            String written = SqlToken.span(sql.text(), sql.tokens(new Span(start, end)));
            found = List.of(new Comparison(binary.left(), written, binary.right(), filter));
        }
        return found.stream().allMatch(one -> Chains.isPlain(one.left) && Chains.isPlain(one.right))
                ? found
                : List.of();
    }

    private static boolean isRewritable(Operator operator) {
        return operator.isRange() || operator == Operator.EQUAL || operator == Operator.NOT_EQUAL;
    }

    static boolean isRange(String operator) {
        return operator.startsWith(">") || (operator.startsWith("<") && !operator.equals("<>"));
    }

    boolean isRange() {
        return isRange(operator);
    }

    Comparison reversed() {
        String mirrored = operator.startsWith("<") ? operator.replace('<', '>') : operator.replace('>', '<');
        return new Comparison(right, isRange() ? mirrored : operator, left, filter);
    }

    /** Returns a comparison of the items at an index of both rows. */
    Comparison ofItems(int index, String other) {
        return new Comparison(left.row().get(index), other, right.row().get(index), filter);
    }
}
