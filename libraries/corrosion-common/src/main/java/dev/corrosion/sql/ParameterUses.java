package dev.corrosion.sql;

import static dev.corrosion.sql.Operands.NONE;

import dev.corrosion.sql.Operands.Span;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** What a statement does with each of its parameters, as far as the tokens around it show. Immutable. */
final class ParameterUses {

    private static final RecentTexts<ParameterUses> RECENT = new RecentTexts<>(ParameterUses::new);

    /** Levels of parentheses through which a value is followed. */
    private static final int MAX_DEPTH = 64;

    /** Functions that return one of their arguments. */
    private static final Set<String> CHOICES = Set.of("COALESCE", "IFNULL", "IIF");

    private static final Set<String> AFTER_VALUE = Set.of("", ",", "AS", "FROM", "WHERE", "ON", "RETURNING", "UNION");

    enum Use {
        /** The value goes into a column unchanged. */
        STORED,
        /** Operand of {@code =}, {@code <>}, IS or IN. */
        EQUALITY,
        /** Operand of {@code <}, {@code <=}, {@code >}, {@code >=} or BETWEEN. */
        RANGE,
        /** Somewhere else within the parentheses of an IN, but no argument of a JSON function. */
        WITHIN_IN,
        OTHER
    }

    record Comparison(Span left, String operator, Span right) {

        Comparison reversed() {
            String mirrored = operator.startsWith("<") ? operator.replace('<', '>') : operator.replace('>', '<');
            return new Comparison(right, Operands.RANGES.contains(operator) ? mirrored : operator, left);
        }
    }

    /** One comparison, or the two of a BETWEEN, which end with the token {@code last}. */
    record Condition(List<Comparison> comparisons, boolean negated, int last) {}

    /** @param width number of columns before the IN */
    record InList(List<Span> items, int width) {}

    private final Operands tokens;
    private final ParameterNumbers numbers;
    private final Use[] uses;
    private final Map<Integer, Condition> conditions = new HashMap<>();
    private final Map<Integer, InList> lists = new HashMap<>();

    static ParameterUses of(String sql) {
        return RECENT.get(sql);
    }

    private ParameterUses(String sql) {
        tokens = new Operands(sql);
        numbers = ParameterNumbers.ofSqlite(tokens.all());
        uses = new Use[tokens.size()];
        boolean inserts = false;
        for (int i = 0; i < tokens.size(); i++) {
            String word = tokens.word(i);
            inserts |= word.equals("INTO");
            if (numbers.at(i) > 0) {
                uses[i] = findUse(i, inserts);
            } else if (word.equals("IN")) {
                addList(i);
            } else if (word.equals("BETWEEN")) {
                addBetween(i);
            } else if (Operands.RANGES.contains(word) || isEquality(i)) {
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
        int first = expression.first();
        int last = expression.last();
        while (tokens.is(first, "(") && tokens.partner(first) == last) {
            first++;
            last--;
        }
        return first == last ? numbers.at(first) : 0;
    }

    Use use(int token) {
        return uses[token];
    }

    /** Returns the condition that begins with a token. */
    @Nullable Condition condition(int token) {
        return conditions.get(token);
    }

    /** Returns the list of an IN by its opening parenthesis. */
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
            int left = tokens.termStart(tokens.is(in - 1, "NOT") ? in - 2 : in - 1);
            lists.put(in + 1, new InList(items, Math.max(1, tokens.items(left).size())));
        }
    }

    private Use findUse(int parameter, boolean inserts) {
        Span at = new Span(parameter, parameter);
        for (int depth = 0; at != null && depth < MAX_DEPTH; depth++, at = enclosing(at)) {
            int before = at.first() - 1;
            int after = at.last() + 1;
            int parent = tokens.parent(at.first());
            if (Operands.TIGHTER.contains(tokens.word(before)) || Operands.TIGHTER.contains(tokens.word(after))) {
                break;
            }
            int next = tokens.is(after, "NOT") ? after + 1 : after;
            if (isRange(before) || isRange(next)) {
                return Use.RANGE;
            }
            if (isEquality(before)
                    || isEquality(after)
                    || endsIs(before)
                    || (lists.containsKey(parent) && isItem(at))) {
                return Use.EQUALITY;
            }
            String clause = tokens.clause(at.first());
            boolean inserted = inserts
                    && parent == NONE
                    && (clause.equals("VALUES") || clause.equals("SELECT"))
                    && (tokens.is(before, clause) || tokens.is(before, ","));
            if ((inserted || tokens.isAssignment(before)) && AFTER_VALUE.contains(tokens.word(after))) {
                return Use.STORED;
            }
        }
        return isWithinIn(parameter) ? Use.WITHIN_IN : Use.OTHER;
    }

    private boolean isWithinIn(int parameter) {
        int at = parameter;
        for (int depth = 0;
                at != NONE && depth < MAX_DEPTH && !tokens.word(parameter + 1).startsWith("->");
                depth++) {
            boolean isResult = Set.of("", "SELECT", "VALUES").contains(tokens.clause(at));
            at = tokens.parent(at);
            if (!isResult || tokens.word(at - 1).startsWith("JSON")) {
                return false;
            }
            if (tokens.is(at - 1, "IN")) {
                return true;
            }
        }
        return false;
    }

    /** Returns the parenthesis, choice or CASE that passes the value of this expression on. */
    private @Nullable Span enclosing(Span inner) {
        int open = tokens.parent(inner.first());
        int close = tokens.partner(open);
        if (close == NONE) {
            return null;
        }
        if (tokens.is(open, "CASE")) {
            boolean result = tokens.is(inner.first() - 1, "THEN") || tokens.is(inner.first() - 1, "ELSE");
            return result ? new Span(open, close) : null;
        }
        int first = tokens.termStart(close);
        return isItem(inner) && (first == open || CHOICES.contains(tokens.word(first))) ? new Span(first, close) : null;
    }

    private boolean isItem(Span span) {
        return (tokens.is(span.first() - 1, "(") || tokens.is(span.first() - 1, ","))
                && (tokens.is(span.last() + 1, ")") || tokens.is(span.last() + 1, ","))
                && tokens.clause(span.first()).isEmpty();
    }

    private boolean isRange(int token) {
        return Operands.RANGES.contains(tokens.word(token))
                || tokens.is(token, "BETWEEN")
                || tokens.isAndOfBetween(token);
    }

    private boolean isEquality(int token) {
        return Operands.EQUALITIES.contains(tokens.word(token)) && !tokens.isAssignment(token);
    }

    /** Returns whether the token is the last of {@code IS [NOT] [DISTINCT FROM]}. */
    private boolean endsIs(int token) {
        return tokens.is(tokens.is(token, "NOT") ? token - 1 : token, "IS")
                || (tokens.is(token, "FROM") && tokens.is(token - 1, "DISTINCT"));
    }
}
