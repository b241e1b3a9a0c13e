package dev.corrosion.store.sqlite.rewrite;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Operator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Keeps searches that ignore case fast. Our {@code upper} and {@code lower} are calls into Java, which take ten times as long as
 * SQLite's. So {@code upper(name) = ?} and {@code upper(name) LIKE ?} get a condition before them with which SQLite alone rules out the
 * rows that have only ASCII. The comparison itself stays, for its index.
 */
final class CaseFilters {

    private static final Set<String> CASES = Set.of("upper", "lower");
    private static final Set<String> OF_TEXTS = Set.of("upper", "lower", "concat", "replace", "trim");

    private CaseFilters() {}

    static void visit(TypedSql sql, Edits edits, Node node) {
        boolean isLike = node instanceof Expr.Like like
                && !like.negated()
                && like.keyword().equals("LIKE");
        if (!isLike && !(node instanceof Expr.Binary equal && equal.operator() == Operator.EQUAL)) {
            return;
        }
        List<Node> operands = node.children();
        if (operands.get(0) instanceof Expr.Call call
                && CASES.contains(SqlNames.lower(call.name()))
                && call.arguments().size() == 1
                && sql.column(call.arguments().get(0)) != null
                && operands.stream().skip(1).allMatch(other -> isConstant(other) && edits.isRepeatable((Expr) other))) {
            String column = edits.text(call.arguments().get(0));
            String ascii = edits.text(
                    node, Map.of(call.span(), "CAST(" + column + " AS TEXT)" + (isLike ? "" : " COLLATE NOCASE ")));
            edits.replace(
                    node,
                    "((length(" + column + ") <> octet_length(" + column + ") OR " + ascii + ") AND " + edits.text(node)
                            + ")");
        }
    }

    /** Returns whether a text is the same for all rows, and each time. */
    private static boolean isConstant(Node text) {
        return text.all(Node.class).stream()
                .allMatch(part -> part instanceof Expr.Parameter
                        || part instanceof Expr.Literal
                        || part instanceof Expr.Parentheses
                        || (part instanceof Expr.Binary both && both.operator() == Operator.CONCATENATE)
                        || (part instanceof Expr.Call call && OF_TEXTS.contains(SqlNames.lower(call.name()))));
    }
}
