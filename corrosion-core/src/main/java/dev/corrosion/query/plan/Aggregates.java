package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import java.util.List;

/** Detects aggregate functions. */
public final class Aggregates {

    private Aggregates() {}

    public static boolean is(Expr.Call call, DatabaseSchema catalog) {
        return catalog.isAggregate(
                Expressions.functionName(call), call.arguments().size());
    }

    /**
     * Returns whether a call has the form {@code json_group_array(json_array(...) ORDER BY json_array(...))} with the same
     * expression twice. Elements that sort as equal are then the same text, so the order of reading has no effect.
     */
    static boolean isSortedJsonList(ParsedSelect parsed, Expr.Call call) {
        return Expressions.functionName(call).equals("json_group_array")
                && call.order().size() == 1
                && call.arguments().size() == 1
                && call.arguments().get(0).bare() instanceof Expr.Call array
                && Expressions.functionName(array).equals("json_array")
                && !array.has(Expr.Collate.class)
                && tokens(parsed, call.arguments().get(0))
                        .equals(tokens(parsed, call.order().get(0)));
    }

    private static List<String> tokens(ParsedSelect parsed, Node part) {
        return parsed.sql().tokens(part).stream().map(SqlToken::text).toList();
    }

    public static boolean isIn(Node part, DatabaseSchema catalog) {
        return part.all(Expr.Call.class).stream().anyMatch(call -> is(call, catalog));
    }
}
