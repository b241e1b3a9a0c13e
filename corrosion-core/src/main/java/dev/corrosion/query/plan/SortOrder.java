package dev.corrosion.query.plan;

import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.rewrite.Rewrite;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Order in which SQLite sorts the rows of a query, given the values of its terms. */
public record SortOrder(List<Term> terms) implements Comparator<@Nullable Object[]> {

    static final SortOrder NONE = new SortOrder(List.of());

    /** @param expression the term of ORDER BY, or the result column for which it stands */
    record Term(String expression, Collation collation, boolean descending, boolean nullsLast) {

        int compare(@Nullable Object one, @Nullable Object other) {
            int ascending = collation.compare(one, other);
            boolean isReversed = (one == null || other == null) ? nullsLast : descending;
            return isReversed ? -ascending : ascending;
        }
    }

    /** @throws NotFollowed if the order cannot be computed outside of SQLite */
    static SortOrder of(Connection connection, DatabaseSchema catalog, SelectParts parts) throws SQLException {
        List<Term> terms = new ArrayList<>();
        for (Select.SortKey key : parts.order()) {
            terms.add(term(connection, catalog, parts, key));
        }
        return new SortOrder(List.copyOf(terms));
    }

    private static Term term(Connection connection, DatabaseSchema catalog, SelectParts parts, Select.SortKey key)
            throws SQLException {
        Expr bare = SelectParts.bareTerm(key.value());
        SelectParts.Output output = parts.output(bare);
        String expression;
        if (output != null) {
            expression = key.value().bare() instanceof Expr.Collate collate
                    ? "(" + output.expression() + ") COLLATE " + SqlNames.quote(collate.collation())
                    : output.expression();
        } else if (bare instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NUMBER) {
            throw new NotFollowed("it orders by a constant");
        } else {
            parts.from().requireNoAlias(key.value(), "it orders by an expression of ");
            expression = parts.text(key.value());
        }
        Expr tree = output == null ? key.value() : output.tree();
        Collation collation = tree != null && catalog.hasAggregate(tree)
                ? ofAggregate(key, tree)
                : Collation.of(connection, parts.from().text(), List.of(expression))
                        .get(0);
        if (collation == Collation.UNKNOWN) {
            throw new NotFollowed("it orders by " + expression);
        }
        return new Term(expression, collation, key.descending(), key.nullsLast());
    }

    /** The result of a function has no collation unless one is written. */
    private static Collation ofAggregate(Select.SortKey key, Expr aggregate) {
        if (key.has(Expr.Collate.class) || aggregate.has(Expr.Collate.class)) {
            throw new NotFollowed("it orders by an aggregate with a collation");
        }
        return Collation.BINARY;
    }

    /** Returns what a plan selects after all other columns. */
    List<String> columns() {
        return terms.stream()
                .map(term -> "(" + term.expression() + ") AS " + Rewrite.SORT_KEY)
                .toList();
    }

    @Override
    public int compare(@Nullable Object[] one, @Nullable Object[] other) {
        for (int i = 0; i < terms.size(); i++) {
            int byTerm = terms.get(i).compare(one[i], other[i]);
            if (byTerm != 0) {
                return byTerm;
            }
        }
        return 0;
    }
}
