package dev.corrosion.sql;

import dev.corrosion.sql.Operands.Span;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Keeps the names of result columns that have parameters and no alias, since SQLite names them after their bound SQL. */
final class ResultLabels {

    private static final Set<String> BEGINNINGS = Operands.words("SELECT RETURNING");
    private static final Set<String> ENDS =
            Operands.words("FROM WHERE GROUP HAVING ORDER LIMIT UNION INTERSECT EXCEPT");
    private static final Set<String> BEFORE_OPERAND = Operands.words("AND OR NOT IS LIKE GLOB ESCAPE COLLATE");

    private ResultLabels() {}

    /** Returns the alias that must follow the last token of each such column. */
    static Map<Integer, String> of(String sql, ParameterUses uses) {
        Operands tokens = uses.tokens();
        Map<Integer, String> labels = new HashMap<>(0);
        for (int i = 0; i < tokens.size(); i = tokens.skip(i)) {
            if (!BEGINNINGS.contains(tokens.word(i))) {
                continue;
            }
            int first = tokens.is(i + 1, "DISTINCT") || tokens.is(i + 1, "ALL") ? i + 2 : i + 1;
            int end = first;
            while (end < tokens.size()
                    && tokens.token(end).kind() != SqlToken.Kind.SEMICOLON
                    && (!ENDS.contains(tokens.word(end)) || tokens.is(end - 1, "DISTINCT"))) {
                end = tokens.skip(end);
            }
            for (Span item : tokens.split(first, end)) {
                if (IntStream.rangeClosed(item.first(), item.last()).anyMatch(token -> uses.number(token) > 0)
                        && !hasAlias(tokens, item.last())) {
                    String label = sql.substring(
                            tokens.token(item.first()).start(),
                            tokens.token(item.last()).end());
                    labels.put(item.last(), " AS " + SqlNames.quote(label) + " ");
                }
            }
        }
        return labels;
    }

    private static boolean hasAlias(Operands tokens, int last) {
        SqlToken.Kind kind = tokens.token(last).kind();
        boolean name = kind == SqlToken.Kind.WORD || kind == SqlToken.Kind.QUOTED || kind == SqlToken.Kind.LITERAL;
        boolean operand = BEFORE_OPERAND.contains(tokens.word(last - 1))
                || (tokens.token(last - 1).kind() == SqlToken.Kind.SYMBOL
                        && !tokens.is(last - 1, ")")
                        && !tokens.is(last - 1, "."));
        boolean qualified = tokens.is(last - 1, ".") && tokens.token(last - 2).kind() != SqlToken.Kind.NUMBER;
        boolean endOfCase = tokens.is(last, "END") && tokens.partner(last) >= 0;
        return name && !operand && !qualified && !endOfCase;
    }
}
