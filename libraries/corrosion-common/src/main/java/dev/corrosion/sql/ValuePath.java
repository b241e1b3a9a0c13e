package dev.corrosion.sql;

import static dev.corrosion.sql.Operands.NONE;

import dev.corrosion.sql.Operands.Span;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Follows the value of one parameter outwards, through the expressions that pass it on, to the place that uses it. */
final class ValuePath {

    enum Use {
        /** The value goes into a column of a table. */
        STORED,
        /** Operand of {@code =}, {@code <>}, IS or a CASE that compares, or the left one of IN. */
        EQUALITY,
        /** Operand of {@code <}, {@code <=}, {@code >}, {@code >=} or BETWEEN. */
        RANGE,
        /** Item of the list, or result of the subquery, of an IN. */
        LISTED,
        /** Result of a subquery in FROM or WITH. */
        COLUMN,
        OTHER
    }

    /**
     * @param operand the largest expression that has the value: the parameter, or a {@code coalesce} around it, for example
     * @param calculated whether an operator or a function on the way needs a number
     * @param optional whether the operand may take another value instead, although the parameter is not NULL
     * @param withinIn whether it stands somewhere in the parentheses of an IN, uncompared and outside of JSON functions
     * @param arithmetic whether it is an operand of an arithmetic operator
     */
    record Place(Use use, Span operand, boolean calculated, boolean optional, boolean withinIn, boolean arithmetic) {}

    /** Levels of parentheses through which a value is followed. */
    private static final int MAX_DEPTH = 64;

    /** Functions that return one of their arguments, whatever its value is. */
    private static final Set<String> CHOICES = Set.of("COALESCE", "IFNULL", "IIF", "IF");

    /** Functions that compare their arguments or calculate with them, and return a number for numbers. */
    private static final Set<String> CALCULATIONS = Set.of("NULLIF", "MIN", "MAX", "ABS", "ROUND");

    private static final Set<String> NUMERIC_WORDS =
            Operands.words("( ) , . + - * / % CASE WHEN THEN ELSE END IS NOT NULL AND OR");

    /** Words beside which a name or a parenthesis is no expression of its own. */
    private static final Set<String> BEFORE_PART = Set.of("COLLATE", "OVER", "FILTER", "IN");

    private static final Set<String> AFTER_PART = Set.of("OVER", "FILTER");

    private static final Set<String> AFTER_VALUE = Set.of("", ",", "AS", "FROM", "WHERE", "ON", "RETURNING", "UNION");
    private static final Set<String> BEFORE_RESULT = Set.of("SELECT", "VALUES", "DISTINCT", "ALL", ",");

    private final Operands tokens;
    private final int parameter;
    private final boolean inserts;

    /** How far the value has been followed. */
    private Span at;

    private Span operand;

    /** Whether the value has become part of a row, so that {@link #at} is more than its operand. */
    private boolean inRow;

    private boolean calculated;
    private boolean optional;
    private boolean arithmetic;

    private ValuePath(Operands tokens, int parameter, boolean inserts) {
        this.tokens = tokens;
        this.parameter = parameter;
        this.inserts = inserts;
        this.at = new Span(parameter, parameter);
        this.operand = at;
    }

    /** @param inserts whether the parameter follows the INTO of an INSERT */
    static Place follow(Operands tokens, int parameter, boolean inserts) {
        ValuePath path = new ValuePath(tokens, parameter, inserts);
        Use use = null;
        for (int depth = 0; use == null; depth++) {
            use = depth < MAX_DEPTH ? path.step() : Use.OTHER;
        }
        boolean compared = use == Use.EQUALITY || use == Use.RANGE;
        return new Place(
                use,
                path.operand,
                path.calculated,
                path.optional,
                (!compared || path.calculated) && path.isWithinIn(),
                path.arithmetic);
    }

    /** Returns whether a token that is no parameter cannot bring a text into its expression. */
    static boolean isNumeric(Operands tokens, int token) {
        String word = tokens.word(token);
        return NUMERIC_WORDS.contains(word)
                || Operands.RANGES.contains(word)
                || Operands.EQUALITIES.contains(word)
                || Character.isDigit(word.charAt(0))
                || (tokens.is(token + 1, "(") && (CHOICES.contains(word) || CALCULATIONS.contains(word)));
    }

    /** Returns the use, or null after it has moved on to an enclosing expression. */
    private @Nullable Use step() {
        int before = at.first() - 1;
        int after = at.last() + 1;
        if (Operands.TIGHTER.contains(tokens.word(before)) || Operands.TIGHTER.contains(tokens.word(after))) {
            Span sum = tokens.arithmetic(at);
            calculated = true;
            arithmetic |= sum != null && !tokens.is(before, ".") && !tokens.is(after, ".");
            return sum == null ? Use.OTHER : pass(sum);
        }
        int next = tokens.is(after, "NOT") ? after + 1 : after;
        if (isRange(before) || isRange(next)) {
            return Use.RANGE;
        }
        if (tokens.isEquality(before)
                || tokens.isEquality(after)
                || endsIs(before)
                || tokens.is(next, "IN")
                || isComparedByIs(after)) {
            return Use.EQUALITY;
        }
        int parent = tokens.parent(at.first());
        String clause = tokens.clause(at.first());
        boolean result =
                (clause.equals("VALUES") || clause.equals("SELECT")) && BEFORE_RESULT.contains(tokens.word(before));
        boolean inserted = inserts && parent == NONE && result;
        if ((inserted || tokens.isAssignment(before)) && AFTER_VALUE.contains(tokens.word(after))) {
            return Use.STORED;
        }
        if (tokens.partner(parent) == NONE) {
            return Use.OTHER;
        }
        if (tokens.is(parent, "CASE")) {
            return inCase(parent);
        }
        if (result) {
            return inSubquery(parent);
        }
        return clause.isEmpty() && tokens.is(parent, "(") ? inParentheses(parent) : Use.OTHER;
    }

    private @Nullable Use pass(Span enclosing) {
        if (BEFORE_PART.contains(tokens.word(enclosing.first() - 1))
                || AFTER_PART.contains(tokens.word(enclosing.last() + 1))
                || tokens.is(enclosing.first(), "FROM")) {
            return Use.OTHER;
        }
        at = enclosing;
        operand = inRow ? operand : enclosing;
        return null;
    }

    private @Nullable Use inCase(int start) {
        int before = at.first() - 1;
        if (tokens.is(before, "THEN") || tokens.is(before, "ELSE")) {
            optional = true;
            return isEnd("WHEN", "ELSE", "END") ? pass(new Span(start, tokens.partner(start))) : Use.OTHER;
        }
        boolean compares = before == start ? isEnd("WHEN") : tokens.is(before, "WHEN") && isEnd("THEN");
        return compares && !tokens.is(start + 1, "WHEN") ? Use.EQUALITY : Use.OTHER;
    }

    private @Nullable Use inSubquery(int open) {
        int after = at.last() + 1;
        if (!isEnd(")") && !AFTER_VALUE.contains(tokens.word(after)) && !tokens.isAtom(after)) {
            return Use.OTHER;
        }
        if (tokens.is(open - 1, "IN")) {
            return Use.LISTED;
        }
        if (tokens.isTable(open)) {
            return Use.COLUMN;
        }
        inRow |= tokens.results(at.first()).size() != 1;
        return tokens.is(open - 1, "EXISTS") ? Use.OTHER : pass(new Span(open, tokens.partner(open)));
    }

    private @Nullable Use inParentheses(int open) {
        int close = tokens.partner(open);
        Span whole = new Span(tokens.termStart(close), close);
        String function = tokens.word(whole.first());
        if (function.equals("CAST") && at.first() == open + 1 && isEnd("AS")) {
            calculated |= Affinity.of(tokens.word(at.last() + 2), false) != Affinity.TEXT;
            return pass(whole);
        }
        if (!isEnd(",", ")") || !(at.first() == open + 1 || tokens.is(at.first() - 1, ","))) {
            return Use.OTHER;
        }
        if (tokens.is(open - 1, "IN")) {
            return Use.LISTED;
        }
        if (whole.first() == open) {
            inRow |= at.first() != open + 1
                    || at.last() != close - 1
                    || tokens.clause(open).equals("VALUES");
            return pass(whole);
        }
        calculated |= CALCULATIONS.contains(function);
        optional |= at.first() != open + 1 || !Set.of("COALESCE", "IFNULL").contains(function);
        return CHOICES.contains(function) || CALCULATIONS.contains(function) ? pass(whole) : Use.OTHER;
    }

    private boolean isEnd(String... words) {
        return Set.of(words).contains(tokens.word(at.last() + 1));
    }

    private boolean isWithinIn() {
        int token = parameter;
        for (int depth = 0;
                token != NONE
                        && depth < MAX_DEPTH
                        && !tokens.word(parameter + 1).startsWith("->");
                depth++) {
            boolean isResult = Set.of("", "SELECT", "VALUES").contains(tokens.clause(token));
            token = tokens.parent(token);
            if (!isResult || tokens.word(token - 1).startsWith("JSON")) {
                return false;
            }
            if (tokens.is(token - 1, "IN")) {
                return true;
            }
        }
        return false;
    }

    private boolean isRange(int token) {
        return Operands.RANGES.contains(tokens.word(token))
                || tokens.is(token, "BETWEEN")
                || tokens.isAndOfBetween(token);
    }

    /** Returns whether the token begins an IS that is no test for NULL. */
    private boolean isComparedByIs(int token) {
        return tokens.is(token, "IS") && !tokens.is(tokens.is(token + 1, "NOT") ? token + 2 : token + 1, "NULL");
    }

    /** Returns whether the token is the last of {@code IS [NOT] [DISTINCT FROM]}. */
    private boolean endsIs(int token) {
        return tokens.is(tokens.is(token, "NOT") ? token - 1 : token, "IS")
                || (tokens.is(token, "FROM") && tokens.is(token - 1, "DISTINCT"));
    }
}
