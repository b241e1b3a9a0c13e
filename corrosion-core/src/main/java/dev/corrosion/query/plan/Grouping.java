package dev.corrosion.query.plan;

import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlToken;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the GROUP BY clause, and checks whether the groups alone determine the result. */
final class Grouping {

    private static final Set<String> ANY_ARGUMENT = Set.of("count", "sum", "total", "avg");
    private static final Set<String> ONE_OF_THE_VALUES = Set.of("min", "max");

    private final DatabaseSchema catalog;
    private final SelectParts parts;
    private final List<Expr> groups;
    private final Set<String> normalGroups;

    /** @throws NotFollowed if the query shows all columns, or groups by something else than expressions of its rows */
    Grouping(DatabaseSchema catalog, SelectParts parts) {
        if (parts.core().has(Select.AllColumns.class)) {
            throw new NotFollowed("it groups, but shows all columns");
        }
        this.catalog = catalog;
        this.parts = parts;
        this.groups = parts.core().groupBy().stream().map(this::expression).toList();
        this.normalGroups = groups.stream().map(this::normal).collect(Collectors.toSet());
    }

    /** Returns the expressions in parentheses. */
    List<String> expressions() {
        return groups.stream().map(group -> "(" + parts.text(group) + ")").toList();
    }

    /** Returns GROUP BY and HAVING. */
    String clause() {
        Expr having = parts.core().having();
        return " GROUP BY " + String.join(", ", parts.texts(parts.core().groupBy()))
                + (having == null ? "" : " HAVING " + parts.text(having));
    }

    /**
     * Checks that the result does not depend on the order in which the rows of a group are read.
     *
     * @throws NotFollowed if it does
     */
    void requireDetermined() {
        parts.core().results().forEach(this::require);
        if (parts.core().having() != null) {
            require(parts.core().having());
        }
        parts.order().forEach(this::require);
    }

    /** Returns the expression for which a term of GROUP BY stands: a column number, an alias, or the term itself. */
    private Expr expression(Expr term) {
        Expr bare = SelectParts.bareTerm(term);
        // Unlike in ORDER BY, a column of a table hides an alias.
        SelectParts.Output output =
                bare instanceof Expr.Name name && !parts.from().isAlias(name) ? null : parts.output(term.bare());
        if (output != null) {
            return Objects.requireNonNull(output.tree());
        }
        if (bare instanceof Expr.Literal) {
            throw new NotFollowed("it groups by a constant");
        }
        parts.from().requireNoAlias(term, "it groups by an expression of ");
        return term;
    }

    /** Returns a text by which expressions are compared. */
    private String normal(Expr expression) {
        return parts.from()
                .resolve(expression)
                .map(FromClause.Reference::sql)
                .orElseGet(() -> SqlToken.normalize(parts.parsed().sql().tokens(expression.bare())));
    }

    private void require(Node part) {
        if (part instanceof Expr expression && normalGroups.contains(normal(expression))) {
            return;
        }
        if (part instanceof Expr.Call call && catalog.isAggregate(call)) {
            requireOrderless(call);
            return;
        }
        if (part instanceof Expr.Name name && !parts.from().isAlias(name)) {
            throw new NotFollowed("it shows " + parts.text(name) + ", of which a group may have several values");
        }
        for (Node child : part.children()) {
            require(child);
        }
    }

    private void requireOrderless(Expr.Call call) {
        String name = Expressions.functionName(call);
        boolean isOrderless = (ANY_ARGUMENT.contains(name) && (!call.distinct() || name.equals("count")))
                || (ONE_OF_THE_VALUES.contains(name)
                        && hasNoTies(call.arguments().get(0)))
                || !call.order().isEmpty(); // SelectParts accepts only an order without ties
        if (!isOrderless) {
            throw new NotFollowed(name + " may depend on the order in which rows are read");
        }
    }

    /** Returns whether equal values of an expression are the same, unlike 1 and 1.0. */
    private boolean hasNoTies(Expr argument) {
        return parts.from()
                .resolve(argument)
                .map(FromClause.Reference::column)
                .filter(column -> column.affinity() != Affinity.BLOB && column.collation() == Collation.BINARY)
                .isPresent();
    }
}
