package dev.corrosion.sql;

import dev.corrosion.sql.Operands.Span;
import dev.corrosion.sql.ValuePath.Place;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What a statement does with each of its parameters, as far as the tokens around it show. Immutable. */
final class ParameterUses {

    private static final RecentTexts<ParameterUses, RuntimeException> RECENT = new RecentTexts<>(ParameterUses::new);

    record Comparison(Span left, String operator, Span right) {

        boolean isRange() {
            return Operands.RANGES.contains(operator);
        }

        Comparison reversed() {
            String mirrored = operator.startsWith("<") ? operator.replace('<', '>') : operator.replace('>', '<');
            return new Comparison(right, isRange() ? mirrored : operator, left);
        }
    }

    /** One comparison, or the two of a BETWEEN, which end with the token {@code last}. */
    record Condition(List<Comparison> comparisons, boolean negated, int last) {}

    /**
     * @param left the operand before the IN; null if its start is not certain
     * @param open the opening parenthesis
     * @param width number of columns before the IN
     */
    record InList(@Nullable Span left, boolean negated, int open, List<Span> items, int width) {}

    private final Operands tokens;
    private final ParameterNumbers numbers;
    private final Place[] places;

    /** The tokens of parameters by the first token of their operand. */
    private final Map<Integer, List<Integer>> operands = new HashMap<>();

    private final Map<Integer, Condition> conditions = new HashMap<>();
    private final Map<Integer, InList> lists = new HashMap<>();

    static ParameterUses of(String sql) {
        return RECENT.get(sql);
    }

    private ParameterUses(String sql) {
        tokens = new Operands(sql);
        numbers = ParameterNumbers.ofSqlite(tokens.all());
        places = new Place[tokens.size()];
        boolean inserts = false;
        for (int i = 0; i < tokens.size(); i++) {
            String word = tokens.word(i);
            inserts |= word.equals("INTO");
            if (numbers.at(i) > 0) {
                places[i] = ValuePath.follow(tokens, i, inserts);
                operands.computeIfAbsent(places[i].operand().first(), first -> new ArrayList<>())
                        .add(i);
            } else if (word.equals("IN")) {
                addList(i);
            } else if (word.equals("BETWEEN")) {
                addBetween(i);
            } else if (Operands.RANGES.contains(word) || tokens.isEquality(i)) {
                addComparison(i);
            }
        }
    }

    Operands tokens() {
        return tokens;
    }

    /** Returns the highest number of a parameter. */
    int count() {
        return numbers.count();
    }

    /** Returns the number that SQLite gives to the parameter at a token; 0 for other tokens. */
    int number(int token) {
        return numbers.at(token);
    }

    /** Returns the number of the parameter that is the whole expression, possibly in parentheses; otherwise 0. */
    int number(Span expression) {
        Span bare = tokens.bare(expression);
        return bare.first() == bare.last() ? numbers.at(bare.first()) : 0;
    }

    /** @param token a parameter */
    Place place(int token) {
        return places[token];
    }

    /** Returns the tokens of the parameters whose {@link Place#operand} begins with a token. */
    List<Integer> parameters(int token) {
        return operands.getOrDefault(token, List.of());
    }

    /** Returns the condition that begins with a token. */
    @Nullable Condition condition(int token) {
        return conditions.get(token);
    }

    /** Returns the list of an IN by the first token of its left operand, or else by its opening parenthesis. */
    @Nullable InList list(int token) {
        return lists.get(token);
    }

    private void addComparison(int operator) {
        Span left = tokens.before(operator);
        Span right = tokens.after(operator);
        if (left != null && right != null) {
            Comparison comparison = new Comparison(left, tokens.word(operator), right);
            conditions.put(left.first(), new Condition(List.of(comparison), false, right.last()));
        }
    }

    private void addBetween(int between) {
        boolean negated = tokens.is(between - 1, "NOT");
        int and = tokens.partner(between);
        Span value = tokens.before(negated ? between - 1 : between);
        Span low = tokens.after(between);
        Span high = tokens.after(and);
        if (value != null && low != null && high != null && low.last() + 1 == and) {
            List<Comparison> both = List.of(new Comparison(value, ">=", low), new Comparison(value, "<=", high));
            conditions.put(value.first(), new Condition(both, negated, high.last()));
        }
    }

    private void addList(int in) {
        List<Span> items = tokens.items(in + 1);
        if (!items.isEmpty()) {
            boolean negated = tokens.is(in - 1, "NOT");
            int operator = negated ? in - 1 : in;
            Span left = tokens.before(operator);
            int width = Math.max(1, tokens.items(tokens.termStart(operator - 1)).size());
            lists.put(left == null ? in + 1 : left.first(), new InList(left, negated, in + 1, items, width));
        }
    }
}
