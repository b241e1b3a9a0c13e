package dev.corrosion.sql;

import static dev.corrosion.sql.Operands.NONE;

import dev.corrosion.sql.Operands.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The WHERE or HAVING of a SELECT, with the ORDER BY that sorts the rows which pass it. Immutable. */
final class SortedSelect {

    private static final Set<String> COMPOUNDS = Set.of("UNION", "INTERSECT", "EXCEPT");
    private static final Set<String> FILTERS = Set.of("WHERE", "HAVING");
    private static final Set<String> AFTER_FILTER = Set.of("GROUP", "HAVING", "WINDOW");
    private static final Set<String> AFTER_SELECT = Set.of("UNION", "INTERSECT", "EXCEPT", "ORDER", "LIMIT", ";");

    /** Words before the name of a collation or a type. */
    private static final Set<String> BEFORE_NAMES = Set.of("COLLATE", "AS");

    /** @param spellings the term as it is written, and the expression and name of the result that it stands for */
    private record Term(List<Span> spellings, boolean descending) {}

    private final Operands tokens;
    private final Span select;
    private final Span filter;
    private final List<Term> terms = new ArrayList<>();

    /** Returns the SELECT in whose filter a token stands; null if there is none, or its rows are not sorted. */
    static @Nullable SortedSelect around(Operands tokens, int token) {
        int at = token;
        while (at != NONE && tokens.clause(at).isEmpty()) {
            at = tokens.parent(at);
        }
        if (at == NONE || !FILTERS.contains(tokens.clause(at))) {
            return null;
        }
        int select = tokens.previous(at, Set.of("SELECT"));
        int order = select == NONE ? NONE : order(tokens, at);
        return order == NONE ? null : new SortedSelect(tokens, select, tokens.previous(at, FILTERS), order);
    }

    /** Returns the ORDER of this SELECT, or else that of a SELECT which reads it as a table. */
    private static int order(Operands tokens, int token) {
        for (int at = token; ; at = tokens.parent(at)) {
            int open = tokens.parent(at);
            boolean inWith = tokens.is(open - 1, "AS") || tokens.is(open - 1, "MATERIALIZED");
            if (inWith && COMPOUNDS.contains(tokens.word(tokens.next(open + 1, COMPOUNDS)))) {
                return NONE; // It may be recursive, and SQLite allows no subquery to repeat such a SELECT.
            }
            int order = tokens.next(at, Set.of("ORDER"));
            if (tokens.is(order, "ORDER")) {
                return order;
            }
            if (open == NONE || !tokens.isTable(open)) {
                return NONE;
            }
        }
    }

    private SortedSelect(Operands tokens, int start, int keyword, int order) {
        this.tokens = tokens;
        select = new Span(start, tokens.next(keyword, AFTER_SELECT) - 1);
        filter = new Span(keyword + 1, Math.min(tokens.next(keyword + 1, AFTER_FILTER) - 1, select.last()));
        int end = tokens.next(order, Set.of("LIMIT", ";"));
        List<Span> results = tokens.results(start);
        for (Span term : tokens.split(order + 2, end)) {
            int last = tokens.is(term.last() - 1, "NULLS") ? term.last() - 2 : term.last();
            boolean descending = tokens.is(last, "DESC");
            Span written = new Span(term.first(), descending || tokens.is(last, "ASC") ? last - 1 : last);
            terms.add(new Term(spellings(written, results), descending));
        }
    }

    private List<Span> spellings(Span term, List<Span> results) {
        List<Span> spellings = new ArrayList<>(List.of(term));
        for (int i = 0; i < results.size(); i++) {
            Span result = results.get(i);
            int last = result.last();
            boolean named = last > result.first()
                    && tokens.isAtom(last)
                    && tokens.partner(last) == NONE
                    && (tokens.isAtom(last - 1) || tokens.is(last - 1, ")"));
            Span name = named ? new Span(last, last) : result;
            Span expression = named ? new Span(result.first(), last - (tokens.is(last - 1, "AS") ? 2 : 1)) : result;
            boolean numbered = term.first() == term.last() && tokens.is(term.first(), Integer.toString(i + 1));
            if (numbered || same(term, name) || same(term, expression)) {
                spellings.addAll(List.of(expression, name));
            }
        }
        return spellings;
    }

    /** Returns the SELECT without its ORDER BY and LIMIT. */
    Span select() {
        return select;
    }

    /** Returns the condition of the WHERE or HAVING. */
    Span filter() {
        return filter;
    }

    /** Returns the expression by which a term sorts, without an alias or a position. */
    Span expression(int term) {
        List<Span> spellings = terms.get(term).spellings();
        return spellings.get(Math.min(1, spellings.size() - 1));
    }

    /** Returns the index of the term of ORDER BY that sorts by this expression, or NONE. */
    int term(Span expression) {
        return IntStream.range(0, terms.size())
                .filter(i -> terms.get(i).spellings().stream().anyMatch(spelling -> same(spelling, expression)))
                .findFirst()
                .orElse(NONE);
    }

    /** Returns whether a term of ORDER BY after this one has a column of an expression, as {@code lower(id)} has of {@code id > ?}. */
    boolean sortsLaterBy(int term, Span expression) {
        Set<String> columns = columns(expression).collect(Collectors.toSet());
        return terms.stream()
                .skip(term + 1L)
                .flatMap(later -> later.spellings().stream())
                .flatMap(this::columns)
                .anyMatch(columns::contains);
    }

    private Stream<String> columns(Span expression) {
        return IntStream.rangeClosed(expression.first(), expression.last())
                .filter(i -> !tokens.is(i + 1, "(") && !tokens.is(i + 1, "."))
                .filter(i -> !BEFORE_NAMES.contains(tokens.word(i)) && !BEFORE_NAMES.contains(tokens.word(i - 1)))
                .mapToObj(tokens::token)
                .filter(SqlToken::isName)
                .map(token -> SqlNames.lower(token.name()));
    }

    /** Returns the operator by which later rows compare with earlier ones in this term. */
    String forward(int term) {
        return terms.get(term).descending() ? "<" : ">";
    }

    private boolean same(Span first, Span second) {
        Span one = tokens.bare(first);
        Span other = tokens.bare(second);
        int i = one.first();
        int j = other.first();
        for (; i <= one.last() && j <= other.last(); i++, j++) {
            // A column may have its table on one side only.
            boolean qualified = tokens.is(i + 1, ".");
            if (qualified != tokens.is(j + 1, ".")) {
                i += qualified ? 2 : 0;
                j += qualified ? 0 : 2;
            }
            if (i > one.last() || j > other.last() || !same(tokens.token(i), tokens.token(j))) {
                return false;
            }
        }
        return i > one.last() && j > other.last();
    }

    private static boolean same(SqlToken one, SqlToken other) {
        return (one.kind() == SqlToken.Kind.PARAMETER && other.kind() == SqlToken.Kind.PARAMETER)
                || SqlNames.same(one.name(), other.name());
    }
}
