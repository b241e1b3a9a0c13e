package dev.corrosion.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Searches tokens on one level of parentheses. A comma or keyword inside a subquery or a function call belongs to that
 * part, and must not be taken for one of the statement around it. A search that finds nothing returns the number of tokens.
 */
public final class Nesting {

    private Nesting() {}

    /** Returns the first index, starting at {@code from}, that passes the test. What follows a "(" is skipped, up to and including its ")". */
    public static int find(List<SqlToken> tokens, int from, IntPredicate test) {
        int depth = 0;
        for (int i = from; i < tokens.size(); i++) {
            if (depth == 0 && test.test(i)) {
                return i;
            }
            depth += tokens.get(i).is("(") ? 1 : tokens.get(i).is(")") ? -1 : 0;
        }
        return tokens.size();
    }

    /** Returns the index of the next such keyword or symbol on the level of {@code from}. */
    public static int find(List<SqlToken> tokens, int from, String word) {
        return find(tokens, from, i -> tokens.get(i).is(word));
    }

    /** Returns the index of the parenthesis that closes the one at {@code open}. */
    public static int closing(List<SqlToken> tokens, int open) {
        return find(tokens, open + 1, ")");
    }

    /** Divides the content of the parenthesis at {@code open} at its commas. An empty last item is left out. */
    public static List<List<SqlToken>> items(List<SqlToken> tokens, int open) {
        List<SqlToken> upToClosing = tokens.subList(0, closing(tokens, open));
        List<List<SqlToken>> items = new ArrayList<>();
        int from = open + 1;
        while (from < upToClosing.size()) {
            int comma = find(upToClosing, from, ",");
            items.add(tokens.subList(from, comma));
            from = comma + 1;
        }
        return items;
    }
}
