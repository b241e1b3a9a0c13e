package dev.corrosion.postgres.catalog;

import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.SqlTokenizer;
import java.util.List;

/** Removes the parentheses that definitions have, unless a client asks for the short form. */
final class Parentheses {

    private static final String CHECK = "CHECK ";
    private static final String WHERE = " WHERE ";

    private Parentheses() {}

    /** Returns an expression without a pair around all of it. */
    static String remove(String expression) {
        List<SqlToken> tokens = SqlTokenizer.tokenizeStored(expression);
        boolean enclosed =
                !tokens.isEmpty() && tokens.get(0).is("(") && Nesting.closing(tokens, 0) == tokens.size() - 1;
        return enclosed ? expression.substring(1, expression.length() - 1) : expression;
    }

    /** Returns the short form of the definition of an index or constraint. */
    static String removeIn(String definition) {
        if (definition.startsWith(CHECK)) {
            return CHECK + remove(definition.substring(CHECK.length()));
        }
        int where = definition.startsWith("CREATE ") ? definition.indexOf(WHERE) : -1;
        return where < 0
                ? definition
                : definition.substring(0, where + WHERE.length())
                        + remove(definition.substring(where + WHERE.length()));
    }
}
