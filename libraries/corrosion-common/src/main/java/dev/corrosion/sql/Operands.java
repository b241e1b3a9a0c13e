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

    private static final Set<String> CLAUSES = words("SELECT SET VALUES FROM WHERE ON RETURNING");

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

    private static Set<String> words(String text) {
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
        int first = termStart(operator - 1);
        while (TIGHTER.contains(word(first - 1))) {
            first = termStart(first - 2);
        }
        boolean whole = STARTS.contains(word(first - 1)) && !isAndOfBetween(first - 1) && !is(first - 2, "IS");
        return whole || isAssignment(first - 1) ? new Span(first, operator - 1) : null;
    }

    /** Returns the operand after a comparison; null if its end is not certain. */
    @Nullable Span after(int operator) {
        int last = termEnd(operator + 1);
        while (last != NONE && TIGHTER.contains(word(last + 1))) {
            last = termEnd(last + 2);
        }
        boolean whole = last != NONE && !isOperator(word(last + 1)) && !CONTINUATIONS.contains(word(last + 1));
        return whole ? new Span(operator + 1, last) : null;
    }

    /** Returns the start of the atom, call, parenthesis or CASE that ends with this token. */
    int termStart(int last) {
        int open = partner(last);
        if (open != NONE && (is(last, ")") || is(last, "END"))) {
            return is(open, "(") && isAtom(open - 1) ? open - 1 : open;
        }
        return isAtom(last) ? last : NONE;
    }

    private int termEnd(int first) {
        if (is(first, "(") || is(first, "CASE")) {
            return partner(first);
        }
        return !isAtom(first) ? NONE : is(first + 1, "(") ? partner(first + 1) : first;
    }

    /** Divides the content of a parenthesis at its commas. Empty for a subquery, and if the syntax is wrong. */
    List<Span> items(int open) {
        int close = is(open, "(") ? partner(open) : NONE;
        List<Span> items = new ArrayList<>();
        int first = open + 1;
        for (int i = first; i <= close; i = Math.max(i, partner(i)) + 1) {
            if (i == close || is(i, ",")) {
                if (i == first || !clause(close - 1).isEmpty()) {
                    return List.of();
                }
                items.add(new Span(first, i - 1));
                first = i + 1;
            }
        }
        return items;
    }

    private static boolean isOperator(String word) {
        return RANGES.contains(word) || EQUALITIES.contains(word) || TIGHTER.contains(word);
    }
}
