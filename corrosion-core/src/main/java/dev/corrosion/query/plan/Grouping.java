package dev.corrosion.query.plan;

import dev.corrosion.query.plan.Expressions.ResolvedColumn;
import dev.corrosion.query.plan.SelectParts.Output;
import dev.corrosion.sql.Affinity;
import dev.corrosion.sql.SqlNames;
import dev.corrosion.sql.syntax.Expr;
import dev.corrosion.sql.syntax.Node;
import dev.corrosion.sql.syntax.Select;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads the GROUP BY clause, and checks whether the groups alone determine the result. */
final class Grouping {

    private static final Set<String> ANY_ARGUMENT = Set.of("count", "sum", "total", "avg");
    private static final Set<String> ONE_OF_THE_VALUES = Set.of("min", "max");

    private final Connection connection;
    private final DatabaseSchema catalog;
    private final SelectParts parts;
    private final List<Expr> groups = new ArrayList<>();
    private final Set<String> normal = new HashSet<>();
    private final Set<ResolvedColumn> columns = new HashSet<>();

    /** @throws NotFollowed if the query shows all columns, or groups by something else than expressions of its rows */
    Grouping(Connection connection, DatabaseSchema catalog, SelectParts parts) {
        this.connection = connection;
        this.catalog = catalog;
        this.parts = parts;
        if (parts.core().has(Select.AllColumns.class)) {
            throw new NotFollowed("it groups, but shows all columns");
        }
        for (Expr term : parts.core().groupBy()) {
            Expr group = expression(term);
            groups.add(group);
            normal.add(parts.parsed().normal(group.bare()));
            Expressions.resolve(group, parts.sources()).ifPresent(columns::add);
        }
    }

    List<String> expressions() {
        return groups.stream().map(parts.parsed()::text).toList();
    }

    /** Returns GROUP BY and HAVING. */
    String clause() {
        String terms = parts.core().groupBy().stream().map(parts.parsed()::text).collect(Collectors.joining(", "));
        Expr having = parts.core().having();
        return " GROUP BY " + terms
                + (having == null ? "" : " HAVING " + parts.parsed().text(having));
    }

    /**
     * Checks that the result does not depend on the order in which the rows of a group are read.
     *
     * @throws NotFollowed if it does
     */
    void requireDetermined() throws SQLException {
        for (Select.Result item : parts.core().results()) {
            require(item);
        }
        if (parts.core().having() != null) {
            require(parts.core().having());
        }
        for (Select.SortKey term : parts.order()) {
            require(term);
        }
    }

    /** Returns the expression for which a term of GROUP BY stands: a column number, an alias, or the term itself. */
    private Expr expression(Expr term) {
        BareTerm bare = BareTerm.of(term);
        List<Output> outputs = parts.outputs();
        if (bare.core() instanceof Expr.Literal) {
            int position = bare.collations().isEmpty() ? Expressions.position(bare.core()) : 0;
            if (position == 0 || position > outputs.size()) {
                throw new NotFollowed("it groups by a constant");
            }
            return Objects.requireNonNull(outputs.get(position - 1).tree());
        }
        if (bare.core() instanceof Expr.Name name && bare.collations().isEmpty() && parts.isAlias(name)) {
            for (Output output : outputs) {
                if (SqlNames.same(name.column(), output.alias())) {
                    return Objects.requireNonNull(output.tree());
                }
            }
        }
        parts.requireNoAlias(term, "it groups by an expression of ");
        return term;
    }

    private void require(Node part) throws SQLException {
        if (part instanceof Expr expression && isGroup(expression)) {
            return;
        }
        if (part instanceof Expr.Call call && Aggregates.is(call, catalog)) {
            requireOrderless(call);
            return;
        }
        if (part instanceof Expr.Name name && !parts.isAlias(name)) {
            throw new NotFollowed(
                    "it shows " + parts.parsed().text(name) + ", of which a group may have several values");
        }
        for (Node child : part.children()) {
            require(child);
        }
    }

    private boolean isGroup(Expr part) {
        return Expressions.resolve(part, parts.sources())
                .map(columns::contains)
                .orElseGet(() -> normal.contains(parts.parsed().normal(part.bare())));
    }

    private void requireOrderless(Expr.Call call) throws SQLException {
        String name = Expressions.functionName(call);
        if ((ANY_ARGUMENT.contains(name) && (!call.distinct() || name.equals("count")))
                || Aggregates.isSortedJsonList(parts.parsed(), call)) {
            return;
        }
        if (ONE_OF_THE_VALUES.contains(name)) {
            Expr argument = call.arguments().get(0);
            Optional<ResolvedColumn> resolved = Expressions.resolve(argument, parts.sources());
            if (resolved.isPresent()
                    && resolved.get().column().affinity() != Affinity.BLOB
                    && SortOrder.collations(
                                    connection,
                                    parts.from(),
                                    List.of(parts.parsed().text(argument)))
                            .equals(Optional.of(List.of(Collation.BINARY)))) {
                return;
            }
        }
        throw new NotFollowed(name + " may depend on the order in which rows are read");
    }
}
