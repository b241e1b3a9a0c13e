package dev.corrosion.query.plan;

import dev.corrosion.query.plan.SelectParts.Output;
import dev.corrosion.query.plan.SortOrder.Term;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Select;
import dev.corrosion.store.sqlite.rewrite.Rewrite;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Order of a query.
 *
 * @param order compares the values of the expressions
 * @param columns what to select in addition to the result columns
 */
record Ordering(SortOrder order, List<String> columns) {

    private static final Ordering NONE = new Ordering(SortOrder.NONE, List.of());

    /** @throws NotFollowed if the order cannot be computed outside of SQLite */
    static Ordering of(Connection connection, DatabaseSchema catalog, SelectParts parts) throws SQLException {
        if (parts.order().isEmpty()) {
            return NONE;
        }
        if (!catalog.utf8()) {
            throw new NotFollowed("it orders texts of a database that is not in UTF-8");
        }
        List<Term> terms = new ArrayList<>();
        List<String> expressions = new ArrayList<>();
        for (Select.SortKey key : parts.order()) {
            BareTerm bare = BareTerm.of(key.value());
            Output output = output(parts, bare.core());
            if (output == null) {
                parts.requireNoAlias(key.value(), "it orders by an expression of ");
            }
            String expression = output == null ? parts.parsed().text(key.value()) : bare.collated(output.expression());
            Expr tree = output == null ? key.value() : output.tree();
            terms.add(
                    tree != null && Aggregates.isIn(tree, catalog)
                            ? ofAggregate(key, tree)
                            : ofRows(connection, parts, key, expression));
            expressions.add("(" + expression + ") AS " + Rewrite.SORT_KEY);
        }
        return new Ordering(new SortOrder(List.copyOf(terms)), List.copyOf(expressions));
    }

    /** Returns the column of the result that a term gives by its number or name, if any. */
    private static @Nullable Output output(SelectParts parts, Expr term) {
        if (term instanceof Expr.Literal literal && literal.kind() == Expr.Literal.Kind.NUMBER) {
            int position = Expressions.position(term);
            if (position == 0 || position > parts.outputs().size()) {
                throw new NotFollowed("it orders by a constant");
            }
            return parts.outputs().get(position - 1);
        }
        if (term instanceof Expr.Name name && name.table() == null) {
            for (Output output : parts.outputs()) {
                if (SqlNames.same(name.column(), output.alias())) {
                    return output;
                }
            }
        }
        return null;
    }

    private static Term ofRows(Connection connection, SelectParts parts, Select.SortKey key, String expression)
            throws SQLException {
        String direction = parts.parsed()
                .sql()
                .text()
                .substring(key.value().span().end(), key.span().end());
        return SortOrder.of(connection, parts.from(), List.of(expression), List.of(direction))
                .map(order -> order.terms().get(0))
                .orElseThrow(() -> new NotFollowed("it orders by " + expression));
    }

    /** The result of a function has no collation unless one is written. */
    private static Term ofAggregate(Select.SortKey key, Expr aggregate) {
        if (key.has(Expr.Collate.class) || aggregate.has(Expr.Collate.class)) {
            throw new NotFollowed("it orders by an aggregate with a collation");
        }
        return new Term(Collation.BINARY, key.descending(), key.nullsLast() != key.descending());
    }
}
