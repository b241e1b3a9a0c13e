package dev.corrosion.sql;

import dev.corrosion.sql.SqlToken.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The tokens of a statement with their nesting, by which the operands of an operator are found. Immutable. */
final class Operands {

    /** Index that stands for no token. */
    static final int NONE = -1;

    static final Set<String> RANGES = Set.of("<", "<=", ">", ">=");
    static final Set<String> EQUALITIES = Set.of("=", "==", "<>", "!=");

    /** Operators that bind more tightly than a comparison, and so continue its operand. */
    static final Set<String> TIGHTER = Set.of(".", "+", "-", "*", "/", "%", "&", "|", "||", "<<", ">>", "->", "->>");

    /** Tokens after which a whole expression begins. */
    private static final Set<String> STARTS =
            words("( , AND OR NOT WHERE ON HAVING CASE WHEN THEN ELSE SELECT DISTINCT ALL BY RETURNING SET VALUES");

    /** Words that continue an expression in a way that this class does not follow. */
    private static final Set<String> CONTINUATIONS =
            words("COLLATE OVER FILTER IS ISNULL NOTNULL NOT IN LIKE GLOB REGEXP MATCH BETWEEN");

    private static final Set<String> CLAUSES = words("SELECT SET VALUES FROM WHERE HAVING BY ON RETURNING");
    private static final Set<String> ARITHMETIC = words("+ - * / %");
    private static final Set<String> BEFORE_TABLE = words("FROM JOIN AS MATERIALIZED");
    private static final Set<String> AFTER_RESULTS = words("FROM WHERE GROUP UNION INTERSECT EXCEPT ORDER LIMIT");

    /** The tokens from {@code first} to {@code last}, both included. */
    record Span(int first, int last) {}

    private final List<SqlToken> tokens = new ArrayList<>();
    private final List<String> words = new ArrayList<>();
    private final String[] clauses;

    /** Links "(" with ")", CASE with END, and BETWEEN with its AND, in both directions. */
    private final int[] partners;

    private final int[] parents;

    Operands(String sql) {
        SqlTokenizer.tokenize(sql).forEach(this::add);
        clauses = new String[tokens.size()];
        partners = new int[tokens.size()];
        parents = new int[tokens.size()];
        Arrays.fill(partners, NONE);
        link();
    }

    static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    /** Joins the characters of an operator, which the tokenizer returns one by one. */
    private void add(SqlToken token) {
        int last = tokens.size() - 1;
        if (token.kind() == Kind.SYMBOL && last >= 0 && tokens.get(last).end() == token.start()) {
            String joined = word(last) + token.text();
            if (isOperator(joined)) {
                tokens.set(
                        last, new SqlToken(Kind.SYMBOL, joined, tokens.get(last).start()));
                words.set(last, joined);
                return;
            }
        }
        tokens.add(token);
        words.add(token.kind() == Kind.WORD ? token.text().toUpperCase(Locale.ROOT) : token.text());
    }

    private void link() {
        int open = NONE;
        String clause = "";
        for (int i = 0; i < tokens.size(); i++) {
            if (closes(i, open)) {
                partners[open] = i;
                partners[i] = open;
                clause = clauses[open];
                open = parents[open];
            } else if (CLAUSES.contains(word(i)) && !is(i - 1, "DISTINCT")) {
                clause = word(i);
            }
            parents[i] = open;
            clauses[i] = clause;
            if (is(i, "(") || is(i, "CASE") || is(i, "BETWEEN")) {
                open = i;
                clause = "";
            }
        }
    }

    private boolean closes(int index, int open) {
        return switch (word(open)) {
            case "(" -> is(index, ")");
            case "BETWEEN" -> is(index, "AND");
            // Where an operand is due, END is the name of a column.
            case "CASE" -> is(index, "END") && (isAtom(index - 1) || is(index - 1, ")"));
            default -> false;
        };
    }

    int size() {
        return tokens.size();
    }

    List<SqlToken> all() {
        return Collections.unmodifiableList(tokens);
    }

    SqlToken token(int index) {
        return tokens.get(index);
    }

    /** Returns the text of a token, in upper case if it is a word; empty outside the statement. */
    String word(int index) {
        return index < 0 || index >= words.size() ? "" : words.get(index);
    }

    boolean is(int index, String word) {
        return word(index).equals(word);
    }

    /** Returns the other end of a parenthesis, a CASE or a BETWEEN. */
    int partner(int index) {
        return index < 0 || index >= partners.length ? NONE : partners[index];
    }

    /** Returns the "(", CASE or BETWEEN within which a token stands. */
    int parent(int index) {
        return parents[index];
    }

    /** Returns the keyword of the token's clause; empty if no clause has begun within its parentheses. */
    String clause(int index) {
        return clauses[index];
    }

    boolean isAndOfBetween(int index) {
        return is(index, "AND") && partner(index) != NONE;
    }

    /** Returns whether the token is the "=" after a column of SET. */
    boolean isAssignment(int index) {
        if (!is(index, "=") || !clause(index).equals("SET")) {
            return false;
        }
        int before = termStart(index - 1) - 1;
        return is(before, "SET") || is(before, ",");
    }

    boolean isEquality(int index) {
        return EQUALITIES.contains(word(index)) && !isAssignment(index);
    }

    /** Returns whether the subquery with this opening parenthesis is a table of FROM or WITH. */
    boolean isTable(int open) {
        return (BEFORE_TABLE.contains(word(open - 1)) && !is(open - 2, "DISTINCT"))
                || (is(open - 1, ",") && clause(open).equals("FROM"));
    }

    /** Returns whether the token is a name, a literal or a parameter. */
    boolean isAtom(int index) {
        String word = word(index);
        return !word.isEmpty()
                && token(index).kind() != Kind.SYMBOL
                && !STARTS.contains(word)
                && !CONTINUATIONS.contains(word);
    }

    /** Returns the operand before a comparison; null if its start is not certain. */
    @Nullable Span before(int operator) {
        int first = operandStart(termStart(operator - 1));
        boolean whole = STARTS.contains(word(first - 1)) && !isAndOfBetween(first - 1) && !is(first - 2, "IS");
        return whole || isAssignment(first - 1) ? new Span(first, operator - 1) : null;
    }

    /** Returns the operand after a comparison; null if its end is not certain. */
    @Nullable Span after(int operator) {
        int last = operandEnd(termEnd(operator + 1));
        boolean whole = last != NONE && !isOperator(word(last + 1)) && !CONTINUATIONS.contains(word(last + 1));
        return whole ? new Span(operator + 1, last) : null;
    }

    /** Returns the whole operand of which a term is a part; null unless its operators yield a number. */
    @Nullable Span arithmetic(Span term) {
        Span whole = new Span(operandStart(term.first()), operandEnd(term.last()));
        if (whole.first() == NONE || whole.last() == NONE) {
            return null;
        }
        for (int i = whole.first(); i <= whole.last(); i = skip(i)) {
            if (TIGHTER.contains(word(i)) && !ARITHMETIC.contains(word(i)) && !is(i, ".")) {
                return null;
            }
        }
        return whole;
    }

    private int operandStart(int term) {
        int first = term;
        while (TIGHTER.contains(word(first - 1))) {
            int previous = termStart(first - 2);
            first = previous == NONE && isSign(first - 1) ? first - 1 : previous;
        }
        return first;
    }

    private int operandEnd(int term) {
        int last = term;
        while (last != NONE && TIGHTER.contains(word(last + 1))) {
            last = termEnd(last + 2);
        }
        return last;
    }

    private boolean isSign(int index) {
        return is(index, "-") || is(index, "+");
    }

    /** Returns the start of the atom, call, parenthesis or CASE that ends with this token. */
    int termStart(int last) {
        int open = partner(last);
        if (open != NONE && (is(last, ")") || is(last, "END"))) {
            return is(open, "(") && isAtom(open - 1) ? open - 1 : open;
        }
        return isAtom(last) ? last : NONE;
    }

    private int termEnd(int start) {
        int first = isSign(start) ? start + 1 : start;
        if (is(first, "(") || is(first, "CASE")) {
            return partner(first);
        }
        return !isAtom(first) ? NONE : is(first + 1, "(") ? partner(first + 1) : first;
    }

    /** Returns an expression without the parentheses around it. */
    Span bare(Span expression) {
        Span bare = expression;
        while (is(bare.first(), "(") && partner(bare.first()) == bare.last()) {
            bare = new Span(bare.first() + 1, bare.last() - 1);
        }
        return bare;
    }

    /** Divides the content of a parenthesis at its commas. Empty for a subquery, and if the syntax is wrong. */
    List<Span> items(int open) {
        int close = is(open, "(") ? partner(open) : NONE;
        return close == NONE || !clause(close - 1).isEmpty() ? List.of() : split(open + 1, close);
    }

    /** Returns the items of a row value, or else the expression itself. */
    List<Span> columns(Span expression) {
        List<Span> items = partner(expression.first()) == expression.last() ? items(expression.first()) : List.of();
        return items.size() > 1 ? items : List.of(expression);
    }

    /** Returns the result columns of the SELECT that begins with a token or contains it; empty if there is none. */
    List<Span> results(int token) {
        int select = previous(token, Set.of("SELECT"));
        int first = is(select + 1, "DISTINCT") || is(select + 1, "ALL") ? select + 2 : select + 1;
        return select == NONE ? List.of() : split(first, next(select, AFTER_RESULTS));
    }

    /** Divides the tokens before {@code end} at their commas. Empty if a part is. */
    List<Span> split(int start, int end) {
        return split(start, end, Set.of(","));
    }

    List<Span> split(int start, int end, Set<String> separators) {
        List<Span> items = new ArrayList<>();
        int first = start;
        for (int i = first; i <= end; i = skip(i)) {
            if (i == end || separators.contains(word(i))) {
                if (i == first) {
                    return List.of();
                }
                items.add(new Span(first, i - 1));
                first = i + 1;
            }
        }
        return items;
    }

    /** Returns the first of these words from a token on, within its parentheses; otherwise the index at which they end. */
    int next(int token, Set<String> wanted) {
        int i = token;
        while (i < size() && !is(i, ")") && !wanted.contains(word(i))) {
            i = skip(i);
        }
        return i;
    }

    /** Returns the last of these words up to a token, within its parentheses; otherwise NONE. */
    int previous(int token, Set<String> wanted) {
        for (int i = token; i > parent(token); i--) {
            if (parent(i) == parent(token) && wanted.contains(word(i))) {
                return i;
            }
        }
        return NONE;
    }

    /** Returns the index after a token, or after all that it opens. */
    int skip(int index) {
        return Math.max(index, partner(index)) + 1;
    }

    private static boolean isOperator(String word) {
        return RANGES.contains(word) || EQUALITIES.contains(word) || TIGHTER.contains(word);
    }
}
