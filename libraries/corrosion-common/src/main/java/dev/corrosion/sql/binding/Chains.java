package dev.corrosion.sql.binding;

import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Predicate;

/** Takes apart the sequences of operators that have no parentheses between them. */
final class Chains {

    private Chains() {}

    /** Returns whether an expression is a sign, or an operator that binds more tightly than a comparison. */
    static boolean isCalculation(Expr expression) {
        return expression instanceof Expr.Unary unary
                ? unary.prefix() == Expr.Unary.Prefix.MINUS || unary.prefix() == Expr.Unary.Prefix.PLUS
                : expression instanceof Expr.Binary binary && binary.operator().compareTo(Operator.BIT_AND) >= 0;
    }

    /** Returns the operations of a calculation and their terms, which are in the order of the text. */
    static List<Expr> calculation(Expr expression) {
        return parts(expression, Chains::isCalculation);
    }

    /** Returns the expressions that an operator joins, or else the expression itself. */
    static List<Expr> operands(Expr expression, Operator operator) {
        Predicate<Expr> joins = part -> part instanceof Expr.Binary binary && binary.operator() == operator;
        return parts(expression, joins).stream().filter(joins.negate()).toList();
    }

    private static List<Expr> parts(Expr expression, Predicate<Expr> isOperation) {
        if (!isOperation.test(expression)) {
            return List.of(expression);
        }
        List<Expr> parts = new ArrayList<>();
        Deque<Expr> open = new ArrayDeque<>(List.of(expression));
        while (!open.isEmpty()) {
            Expr part = open.pop();
            parts.add(part);
            List<Node> operands = isOperation.test(part) ? part.children() : List.of();
            for (int i = operands.size() - 1; i >= 0; i--) {
                open.push((Expr) operands.get(i));
            }
        }
        return parts;
    }

    /**
     * Returns whether the binding may repeat an operand, or take it as a whole. Outside of parentheses, it then has no condition,
     * collation, window, filter, or number such as {@code .5}. To allow more would change the texts of durable subscriptions.
     */
    static boolean isPlain(Expr operand) {
        return isCalculation(operand)
                ? calculation(operand).stream().allMatch(part -> isCalculation(part) || isPlainTerm(part))
                : isPlainTerm(operand);
    }

    private static boolean isPlainTerm(Expr term) {
        if (term instanceof Expr.Call call) {
            return call.filter() == null && call.over() == null;
        } else if (term instanceof Expr.Literal literal) {
            return !literal.text().startsWith(".") && !literal.text().endsWith(".");
        }
        return !(term instanceof Expr.Collate || term instanceof Expr.Unary || isTest(term));
    }

    /** Returns whether an operator follows the first operand of an expression, other than that of a calculation or a collation. */
    static boolean isTest(Expr expression) {
        return (expression instanceof Expr.Binary && !isCalculation(expression))
                || expression instanceof Expr.Between
                || expression instanceof Expr.In
                || expression instanceof Expr.Like
                || expression instanceof Expr.NullTest;
    }
}
