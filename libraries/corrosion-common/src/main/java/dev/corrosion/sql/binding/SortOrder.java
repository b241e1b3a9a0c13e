package dev.corrosion.sql.binding;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.binding.ParameterUses.Filter;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.ParsedSql;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.sql.syntax.Select.SortKey;
import dev.corrosion.sql.syntax.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The terms of the ORDER BY that sorts the rows of a filter. Immutable. */
final class SortOrder {

    /** Index that stands for no term. */
    static final int NONE = -1;

    private final ParsedSql sql;
    private final List<SortKey> keys;

    /** Each term as it is written, then the expression and the alias of the result that it stands for. */
    private final List<List<Expr>> spellings;

    SortOrder(ParsedSql sql, Filter filter) {
        this.sql = sql;
        this.keys = filter.order();
        this.spellings = keys.stream()
                .map(key -> spellings(key.value(), filter.select().results()))
                .toList();
    }

    private List<Expr> spellings(Expr term, List<Select.Result> results) {
        List<Expr> found = new ArrayList<>(List.of(term));
        for (int i = 0; i < results.size(); i++) {
            if (results.get(i) instanceof Select.ResultColumn result) {
                Expr name = name(result);
                if (sql.text(term).equals(Integer.toString(i + 1)) || same(term, name) || same(term, result.value())) {
                    found.addAll(List.of(result.value(), name));
                }
            }
        }
        return found;
    }

    private Expr name(Select.ResultColumn result) {
        if (result.alias() == null) {
            return result.value();
        }
        List<SqlToken> tokens = sql.tokens(result);
        Span alias =
                new Span(tokens.get(tokens.size() - 1).start(), result.span().end());
        return new Expr.Name(alias, null, null, result.alias(), false);
    }

    /** Returns the expression by which a term sorts, without an alias or a position. */
    Expr expression(int term) {
        return spellings.get(term).get(Math.min(1, spellings.get(term).size() - 1));
    }

    /** Returns the index of the term that sorts by this expression, or NONE. */
    int term(Expr expression) {
        return IntStream.range(0, keys.size())
                .filter(i -> spellings.get(i).stream().anyMatch(spelling -> same(spelling, expression)))
                .findFirst()
                .orElse(NONE);
    }

    /** Returns whether a term after this one has a column of an expression, as {@code lower(id)} has of {@code id > ?}. */
    boolean sortsLaterBy(int term, Expr expression) {
        Set<String> columns = columns(expression).collect(Collectors.toSet());
        return spellings.stream()
                .skip(term + 1L)
                .flatMap(List::stream)
                .flatMap(SortOrder::columns)
                .anyMatch(columns::contains);
    }

    private static Stream<String> columns(Expr expression) {
        return expression.all(Expr.Name.class).stream().map(name -> SqlNames.lower(name.column()));
    }

    /** Returns the operator by which later rows compare with earlier ones in this term. */
    String forward(int term) {
        return keys.get(term).descending() ? "<" : ">";
    }

    private boolean same(Expr first, Expr second) {
        List<SqlToken> one = sql.tokens(first.bare());
        List<SqlToken> other = sql.tokens(second.bare());
        int i = 0;
        int j = 0;
        for (; i < one.size() && j < other.size(); i++, j++) {
            // A column may have its table on one side only.
            boolean qualified = SqlToken.isAt(one, i + 1, ".");
            if (qualified != SqlToken.isAt(other, j + 1, ".")) {
                i += qualified ? 2 : 0;
                j += qualified ? 0 : 2;
            }
            if (i >= one.size() || j >= other.size() || !same(one.get(i), other.get(j))) {
                return false;
            }
        }
        return i == one.size() && j == other.size();
    }

    private static boolean same(SqlToken one, SqlToken other) {
        return (one.kind() == SqlToken.Kind.PARAMETER && other.kind() == SqlToken.Kind.PARAMETER)
                || SqlNames.same(one.name(), other.name());
    }
}
