package dev.corrosion.query.plan;

import dev.corrosion.query.grammar.SQLiteParser.Function_callContext;
import dev.corrosion.query.grammar.SQLiteParser.Order_by_stmtContext;
import dev.corrosion.shaded.antlr.tree.ParseTree;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Detects aggregate functions. */
public final class Aggregates {

    private Aggregates() {}

    public static boolean is(Function_callContext call, DatabaseSchema catalog) {
        return catalog.isAggregate(Expressions.functionName(call), call.expr().size());
    }

    /**
     * Returns whether a call has the form {@code json_group_array(json_array(...) ORDER BY json_array(...))} with the same
     * expression twice. Elements that sort as equal are then the same text, so the order of reading has no effect.
     */
    static boolean isSortedJsonList(Function_callContext call) {
        Order_by_stmtContext order = call.order_by_stmt();
        if (order == null
                || order.ordering_term().size() != 1
                || call.expr().size() != 1
                || !Expressions.functionName(call).equals("json_group_array")) {
            return false;
        }
        List<String> element = tokens(call.expr(0)).toList();
        return Expressions.unwrap(call.expr(0)).getChild(0) instanceof Function_callContext array
                && Expressions.functionName(array).equals("json_array")
                && element.equals(tokens(order.ordering_term(0)).toList())
                && element.stream().noneMatch(token -> token.equalsIgnoreCase("COLLATE") || token.equals("?"));
    }

    private static Stream<String> tokens(ParseTree part) {
        return part.getChildCount() == 0
                ? Stream.of(part.getText())
                : IntStream.range(0, part.getChildCount())
                        .mapToObj(part::getChild)
                        .flatMap(Aggregates::tokens);
    }

    public static boolean isIn(ParseTree part, DatabaseSchema catalog) {
        return ParsedSelect.all(part, Function_callContext.class).stream().anyMatch(call -> is(call, catalog));
    }

    /** Returns whether a text contains the name of a function that is an aggregate with some number of arguments. */
    public static boolean isIn(String text, DatabaseSchema catalog) {
        List<SqlToken> tokens = SqlTokenizer.tokenize(text);
        for (int i = 0; i + 1 < tokens.size(); i++) {
            String name = SqlNames.lower(tokens.get(i).name());
            if (tokens.get(i + 1).is("(") && (catalog.isAggregate(name, 0) || catalog.isAggregate(name, 1))) {
                return true;
            }
        }
        return false;
    }
}
