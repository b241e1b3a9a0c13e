package dev.corrosion.query.plan;

import dev.corrosion.sql.CachedSql;
import dev.corrosion.sql.Nesting;
import dev.corrosion.sql.SqlToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A query in which each long list of parameters after IN is shortened to its first and last item. The analysis reads the
 * short text, so its time and memory do not grow with the lists. Plans consist of pieces of that text, which get their
 * lists back before they run.
 *
 * @param lists the full lists by their short forms
 */
public record LongLists(String shortSql, Map<String, String> lists) {

    /** Stands for the items that are left out. */
    private static final String GAP = ",/*corrosion:list*/";

    /** Maximum number of values of an IN that are read one by one. */
    public static final int MAX_VALUES = 1000;

    /** Shortens a query whose parameters have the form {@code ?1}. */
    public static LongLists of(String sql) {
        if (sql.length() < MAX_VALUES || isShortened(sql)) {
            return new LongLists(sql, Map.of());
        }
        List<SqlToken> tokens = CachedSql.of(sql).tokens();
        Map<String, String> lists = new HashMap<>();
        StringBuilder text = new StringBuilder();
        int copied = 0;
        for (int open = 1; open < tokens.size(); open++) {
            int close = tokens.get(open - 1).is("IN") && tokens.get(open).is("(") ? endOfLongList(tokens, open) : 0;
            List<List<SqlToken>> items = close == 0 ? List.of() : Nesting.items(tokens, open);
            if (items.size() > 2 && items.stream().noneMatch(List::isEmpty)) {
                String shortened = "(" + SqlToken.span(sql, items.get(0)) + GAP
                        + SqlToken.span(sql, items.get(items.size() - 1)) + ")";
                lists.put(shortened, SqlToken.span(sql, tokens.subList(open, close + 1)));
                text.append(sql, copied, tokens.get(open).start()).append(shortened);
                copied = tokens.get(close).end();
            }
        }
        return new LongLists(text.append(sql, copied, sql.length()).toString(), Map.copyOf(lists));
    }

    /** Returns the closing parenthesis of a list that has only parameters, many and with consecutive numbers; otherwise 0. */
    private static int endOfLongList(List<SqlToken> tokens, int open) {
        int depth = 0;
        int count = 0;
        int last = 0;
        for (int i = open; i < tokens.size(); i++) {
            SqlToken token = tokens.get(i);
            if (token.kind() == SqlToken.Kind.PARAMETER) {
                int number = Integer.parseInt(token.text().substring(1));
                if (count++ > 0 && number != last + 1) {
                    return 0;
                }
                last = number;
            } else if (token.is("(") || token.is(")")) {
                depth += token.is("(") ? 1 : -1;
                if (depth == 0) {
                    return count > MAX_VALUES ? i : 0;
                }
            } else if (!token.is(",")) {
                return 0;
            }
        }
        return 0;
    }

    public static boolean isShortened(String sql) {
        return sql.contains(GAP);
    }

    /** Returns a statement that was made from the short text, with its full lists. */
    public String restore(String statement) {
        String full = statement;
        for (Map.Entry<String, String> list : lists.entrySet()) {
            full = full.replace(list.getKey(), list.getValue());
        }
        return full;
    }
}
